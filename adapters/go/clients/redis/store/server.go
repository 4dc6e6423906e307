// Package store simulates one database of one Redis server. It keeps the keys, their ttls and the
// watches. An Engine runs the commands.
package store

import (
	"fmt"
	"reflect"
	"strings"

	"scrutineer/datastore"
	"scrutineer/lists"
	"scrutineer/sim"
)

// A watch exists only until one of its keys changes. Version numbers on the keys would make the
// states endless.
type watch struct {
	Token string          `json:"token"`
	Keys  map[string]bool `json:"keys"`
}

type server struct {
	Name    string           `json:"name"` // The first call has used this address.
	Keys    map[string]entry `json:"keys"` // An outcome shares this map.
	Watches map[string]watch `json:"watches,omitempty"`
}

// New returns an empty server.
func New() datastore.Backend {
	return &server{Keys: map[string]entry{}, Watches: map[string]watch{}}
}

func (s *server) State() any { return s }

// Tick removes a key as soon as its ttl ends. Redis keeps it for one more millisecond, but one more
// tick would be far too long.
func (s *server) Tick() {
	tick, kept := datastore.Tick().Milliseconds(), map[string]entry{}
	for key, one := range s.Keys {
		if one.Left == tick {
			s.breakWatches(key)
			continue
		} else if one.Left > 0 {
			one.Left -= tick
		}
		if most := inSeconds(one.Left + 500); one.Ceiling > most { // A higher ceiling has no effect.
			one.Ceiling = most
		}
		kept[key] = one
	}
	s.Keys = kept
}

func (s *server) breakWatches(key string) {
	for slot, one := range s.Watches {
		if one.Keys[key] {
			delete(s.Watches, slot)
		}
	}
}

func replyWith(value any) Reply { return Reply{"Reply", encoded(value)} }

func (s *server) Serve(src string, body []byte) (reply any, renews bool) {
	call := decoded[Call](body)
	if s.Name != "" && s.Name != call.Server {
		return datastore.Unsupported{Why: fmt.Sprintf("this calls Redis at %s, and an earlier call "+
			"went to %s; the store is one database of one server, so give all clients the same",
			call.Server, s.Name)}, false
	}
	s.Name = call.Server
	slot := fmt.Sprint(src, " ", call.Slot)
	isGood := s.Watches[slot].Token == call.Watch
	if isGood && call.Name != "WATCH" {
		delete(s.Watches, slot)
	}
	switch {
	case call.Name == "WATCH":
		if !call.Extends {
			s.Watches[slot], isGood = watch{call.Watch, map[string]bool{}}, true
		}
		for i := 0; isGood && i < len(call.Args); i++ {
			s.Watches[slot].Keys[call.Args[i]] = true
		}
		return replyWith("OK"), false
	case call.Name == "UNWATCH":
		return replyWith("OK"), false
	case call.Name == "SCRIPT":
		return replyWith(Digest(call.Script)), false
	case !isGood:
		return replyWith(nil), false
	}
	return s.run(call)
}

func (s *server) run(call Call) (reply any, renews bool) {
	watched := map[string]bool{}
	for _, one := range s.Watches {
		for key := range one.Keys {
			watched[key] = true
		}
	}
	done := execute(s.Keys, call, lists.SortedKeys(watched))
	if done.refusal != "" {
		return datastore.Unsupported{Why: done.refusal}, false
	}
	for key, isTouched := range done.touched {
		if isTouched {
			s.breakWatches(key)
		}
	}
	// Any key with a ttl may be the lease. A write of another value is a takeover, not a renewal.
	for key, before := range s.Keys {
		after := done.keys[key]
		renews = renews ||
			0 < before.Left && before.Left < after.Left && reflect.DeepEqual(before.Parts, after.Parts)
	}
	if s.Keys = done.keys; call.Name == "EXEC" {
		return replyWith(done.values), renews
	}
	return replyWith(done.values[0]), renews
}

func (s *server) View() sim.Object {
	view := sim.Object{}
	for _, key := range lists.SortedKeys(s.Keys) {
		one := s.Keys[key]
		ticksLeft := one.Left / datastore.Tick().Milliseconds()
		datastore.ShowKey(view, key, strings.Join(one.Parts, " "), ticksLeft)
	}
	return view
}
