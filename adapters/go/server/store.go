// This file answers the requests to the store.

package server

import (
	"bytes"
	"encoding/json"

	"scrutineer/datastore"
	"scrutineer/jsonbuf"
)

// stepOfStore returns the members of the answer that say what the step has done.
func stepOfStore(store datastore.Backend, r *request) jsonbuf.Object {
	answer := jsonbuf.Object{}
	switch r.Type {
	case "start":
		answer["renews"] = false
	case "tick":
		store.Tick()
	case "deliver":
		reply, renews := store.Serve(r.Src, r.Body)
		if answer["send"] = []jsonbuf.Object{{"dest": r.Src, "body": reply}}; renews {
			answer["renews"] = true
		}
	}
	return answer
}

func marshal(members jsonbuf.Object) json.RawMessage {
	text, err := json.Marshal(members)
	if err != nil {
		panic(err)
	}
	return text
}

type searchedStore struct{ datastore.Backend }

func (s searchedStore) answer(r *request) []byte {
	answer := stepOfStore(s.Backend, r)
	if r.Replay {
		return []byte("{}")
	}
	answer["state"], answer["view"] = s.State(), s.View()
	return marshal(answer)
}

type simulatedStore struct {
	datastore.Backend
	view []byte // Scrutineer has last received this view.
}

func (s *simulatedStore) answer(r *request) []byte {
	if r.Type == "resume" {
		return []byte(skipped)
	}
	answer := stepOfStore(s.Backend, r)
	if view := marshal(s.View()); !bytes.Equal(view, s.view) {
		answer["view"], s.view = view, view
	}
	return marshal(answer)
}
