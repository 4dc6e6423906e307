package link

import (
	"encoding/hex"
	"math/bits"

	"scrutineer/clients/redis/store"
	"scrutineer/program"
	"scrutineer/random"
	"scrutineer/sched"
)

// A Session is the one connection that go-redis's Watch keeps.
type Session struct {
	Result error // Result keeps the result of the user's function during the last UNWATCH.

	slot   int    // The slot is 0 before the session's first call.
	watch  string // This token is empty while the session watches nothing.
	broken error
}

var sessions = &program.Site{Where: "go-redis's Watch", Names: []string{"session", "held"}}

// InSession runs `body`, and keeps `held` in the state meanwhile.
func InSession(held any, body func(*Session) error) error {
	s, n, frame := &Session{}, node(), sched.Enter()
	defer frame.Leave()
	defer func() { n.slots &^= 1 << s.slot }()
	frame.At(sessions, s, &held)
	return body(s)
}

func (s *Session) hasConnection() bool { return s != nil && s.slot > 0 }

// mark tells the store which watch the call begins, extends or ends.
func (s *Session) mark(call *store.Call) {
	if n := node(); s.slot == 0 {
		s.slot = bits.TrailingZeros64(^(n.slots | 1))
		n.slots |= 1 << s.slot
	}
	switch {
	case call.Name == "WATCH":
		if call.Extends = s.watch != ""; !call.Extends {
			token := make([]byte, 4)
			_, _ = random.Draw{}.Fill(token) // Fill never fails.
			s.watch = hex.EncodeToString(token)
		}
		call.Slot, call.Watch = s.slot, s.watch
	case s.watch != "" && (call.Name == "EXEC" || call.Name == "UNWATCH"):
		call.Slot, call.Watch, s.watch = s.slot, s.watch, ""
	}
}
