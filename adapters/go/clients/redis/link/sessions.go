package link

import (
	"fmt"
	"math/bits"

	"scrutineer/program"
	"scrutineer/random"
	"scrutineer/sched"
)

// A Session is the one connection that go-redis's Watch keeps.
type Session struct {
	Result error // Result keeps the result of the user's function during the last UNWATCH.

	slot   int    // The slot is 0 before the session's first call.
	watch  string // This name is empty while the session watches nothing.
	broken error
}

var sessions = &program.Site{Where: "go-redis's Watch", Names: []string{"session", "held"}}

// InSession runs `body`, and keeps `held` in the state meanwhile.
func InSession(held any, body func(*Session) error) error {
	s, n, frame := &Session{}, own(), sched.Enter()
	defer frame.Leave()
	defer func() { n.slots &^= 1 << s.slot }()
	frame.At(sessions, s, &held)
	return body(s)
}

func (s *Session) hasConnection() bool { return s != nil && s.slot > 0 }

// mark tells the store which watch the call begins, extends or ends.
func (s *Session) mark(c *call) {
	if n := own(); s.slot == 0 {
		s.slot = bits.TrailingZeros64(^(n.slots | 1))
		n.slots |= 1 << s.slot
	}
	switch {
	case c.Name == "WATCH":
		if c.Extends = s.watch != ""; !c.Extends {
			token := make([]byte, 4)
			_, _ = random.Draw{}.Fill(token) // Fill never fails.
			s.watch = fmt.Sprintf("%d %x", s.slot, token)
		}
		c.Watch = s.watch
	case s.watch != "" && (c.Name == "EXEC" || c.Name == "UNWATCH"):
		c.Watch, s.watch = s.watch, ""
	}
}
