// The store's side, which is the service of the wire. It runs none of the user's code.

package sim

import (
	"encoding/json"
	"regexp"
	"strings"
)

const (
	storeName = "store"
	theStore  = -1 // in the place of a node's number
)

// A Backend plays a store.
type Backend interface {
	// Serve takes one call of the node `src`, such as "n1". `renews`: it gave a lease more time.
	Serve(src string, call []byte) (reply any, renews bool)
	Tick()
	// State returns all that later replies depend on, for encoding/json.
	State() any
	View() Object
}

// Unplayable is the reply to a call that a Backend cannot imitate. The caller is then refused, so
// the message has the user's line.
type Unplayable struct {
	Why string `json:"unplayable"`
}

func answerAsStore(s Backend, r *request) []byte {
	answer := Object{}
	switch r.Type {
	case "start":
		answer["renews"] = false
	case "tick":
		s.Tick()
	case "deliver":
		reply, renews := s.Serve(r.Src, r.Body)
		if answer["send"] = []Object{{"dest": r.Src, "body": reply}}; renews {
			answer["renews"] = true
		}
	}
	if r.Replay {
		return []byte("{}")
	}
	answer["state"], answer["view"] = s.State(), s.View()
	text, err := json.Marshal(answer)
	if err != nil {
		panic(err)
	}
	return text
}

var notInNames = regexp.MustCompile(`^[^A-Za-z]+|[^A-Za-z0-9]+`)

// ShowKey adds a key to a Backend's view, under a name that a question can read: /locks/leader
// becomes locks_leader. Call it in the order of the keys.
func ShowKey(view Object, key string, value any, ticksLeft int64) {
	name := strings.Trim(notInNames.ReplaceAllString(key, "_"), "_")
	for name == "" || name == "term" || name == "write_term" || view[name] != nil {
		name = "key_" + name
	}
	if view[name] = value; ticksLeft > 0 {
		view[name+"_ttl"] = ticksLeft
	}
}
