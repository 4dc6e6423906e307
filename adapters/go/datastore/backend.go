// This file has the store's end of the wire, which runs none of the user's code.

package datastore

import (
	"regexp"
	"strings"

	"scrutineer/jsonbuf"
)

// A Backend simulates a store.
type Backend interface {
	// Serve handles one call of the node `src`, such as "n1". It reports whether the call has given
	// a lease more time.
	Serve(src string, call []byte) (reply any, renews bool)
	Tick()
	// State returns all that later replies depend on, in a form that encoding/json can marshal.
	State() any
	View() jsonbuf.Object
}

// NewBackend returns an empty store of the kind that the adapter has chosen.
func NewBackend() Backend {
	if active.NewBackend == nil {
		return absentStore{}
	}
	return active.NewBackend()
}

// An absentStore lets all calls fail. If Scrutineer plays the store, only the trial of a build asks
// this process for it.
type absentStore struct{}

func (absentStore) Serve(string, []byte) (any, bool) { return nil, false }
func (absentStore) Tick()                            {}
func (absentStore) State() any                       { return nil }
func (absentStore) View() jsonbuf.Object             { return nil }

var notInNames = regexp.MustCompile(`^[^A-Za-z]+|[^A-Za-z0-9]+`)

// ShowKey adds a key to a Backend's view, under a name that an expression can use: /locks/leader
// becomes locks_leader. Call it in the order of the keys.
func ShowKey(view jsonbuf.Object, key string, value any, ticksLeft int64) {
	name := strings.Trim(notInNames.ReplaceAllString(key, "_"), "_")
	for name == "" || name == "term" || name == "write_term" || view[name] != nil {
		name = "key_" + name
	}
	if view[name] = value; ticksLeft > 0 {
		view[name+"_ttl"] = ticksLeft
	}
}
