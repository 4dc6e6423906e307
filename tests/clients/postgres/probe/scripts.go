package probe

import (
	"fmt"
	"sync/atomic"
	"time"
)

// A Step comes from postgres_scripts.py, which explains the members.
type Step struct {
	Session  int    `json:"session"`
	Verb     string `json:"verb"`
	SQL      string `json:"sql"`
	Args     []any  `json:"args"`
	MayBlock bool   `json:"may_block"`
}

type session struct {
	pool, connection, transaction Client
	result                        atomic.Pointer[string]
	isBusy                        bool
}

func argumentsOf(given []any) (all []any) {
	for _, one := range given {
		switch value := one.(type) {
		case float64:
			one = int64(value)
		case map[string]any:
			one = time.Now().Add(time.Duration(value["hours"].(float64)) * time.Hour)
		case []any:
			one = []byte(value[0].(string))
		}
		all = append(all, one)
	}
	return all
}

func (s *session) close() {
	for _, one := range []Client{s.transaction, s.connection, s.pool} {
		if one != nil {
			one.End(false)
		}
	}
	s.pool, s.connection, s.transaction = nil, nil, nil
}

func (s *session) take(step Step, open func() Client) (result string) {
	if s.pool == nil {
		s.pool = open()
		s.connection = s.pool.Pin()
	}
	on, ended := s.connection, s.transaction
	if s.transaction != nil {
		on = s.transaction
	}
	switch step.Verb {
	case "exec":
		return on.Exec(step.SQL, argumentsOf(step.Args)...)
	case "query":
		return on.Query(step.SQL, argumentsOf(step.Args)...)
	case "prepared":
		return on.Prepared(step.SQL, argumentsOf(step.Args)...)
	case "forget":
		if connection, ok := s.connection.(native); ok {
			return connection.forget()
		}
	case "close":
		s.close()
	case "begin":
		if s.transaction == nil {
			s.transaction, result = on.Begin(step.SQL)
		}
	default:
		if s.transaction = nil; ended != nil {
			result = ended.End(step.Verb == "commit")
		}
	}
	return result
}

// Play takes steps from `next` until that returns nil, and tells `see` the results of each.
// `settle` returns once each unfinished step waits for a lock. Its arguments count these steps, and
// the open connections.
func Play(next func() *Step, open func() Client, settle func(unfinished, open func() int),
	see func(string)) {
	var sessions [3]session
	count := func(fits func(*session) bool) func() int {
		return func() (sum int) {
			for i := range sessions {
				if fits(&sessions[i]) {
					sum++
				}
			}
			return sum
		}
	}
	unfinished := count(func(s *session) bool { return s.isBusy && s.result.Load() == nil })
	for step := next(); step != nil; step = next() {
		s := &sessions[step.Session]
		if s.isBusy || step.MayBlock && unfinished() > 0 {
			see("skipped")
			continue
		}
		s.isBusy = true
		go func(step Step) {
			result := s.take(step, open)
			s.result.Store(&result)
		}(*step)
		settle(unfinished, count(func(s *session) bool { return s.pool != nil }))
		text := ""
		for i := range sessions {
			if result := sessions[i].result.Swap(nil); result != nil {
				sessions[i].isBusy = false
				text += fmt.Sprintf("%d: %s. ", i, *result)
			}
		}
		see(text)
	}
}
