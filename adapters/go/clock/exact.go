package clock

import (
	"time"

	"scrutineer/choice"
	"scrutineer/state"
)

// exact fires timers in their real order. The state shows the time that each timer has left, and
// the age of each timestamp up to exactMemory.
type exact struct{ local }

const exactMemory = time.Minute

// UseExact selects the exact clock for a program that gets no hello.
func UseExact() { use(exact{}) }

func (exact) Assumptions() (general, ofTimeouts []string) { return choice.Assumptions(), nil }

func (exact) PassTime(n Node) { passRounds(n, 10*time.Second, passExactly) }

// passExactly lets time pass up to the last awaited timer. The state lacks the timers that the code
// has dropped, so these must not decide how far time goes.
func passExactly(r round) (hasEnded bool) {
	const firingsMax = 50000
	end := now
	for _, t := range r.timers {
		if t.IsAwaited() && t.when > end {
			end = t.when
		}
	}
	if end == now {
		end += exactMemory
	}
	for k := 0; k < firingsMax; k++ {
		t := earliest()
		if t == nil || t.when > end {
			break
		}
		if now = t.when; r.fire(t) {
			return true
		}
	}
	now = end
	return false
}

// AfterExpiry waits for the deadline. This clock never offers the input `expire`, but gets it when
// WithoutPauses repeats a step of the clock jump.
func (e exact) AfterExpiry(n func() Node) { e.PassTime(n()) }

func (exact) WithoutPauses(func()) bool                    { return false }
func (exact) CallEnd(done <-chan struct{}) <-chan struct{} { return done }

func (exact) showsAge(t time.Duration) bool   { return t >= now || now-t < exactMemory }
func (exact) timeLeft(t *Timer) time.Duration { return t.when - now }
func (exact) areTied(_, _ *Timer) bool        { return true }

func (exact) appendTimer(text []byte, _ *state.Dumper, t *Timer) []byte {
	return state.AppendDuration(append(t.appendLength(text), ", due in "...), t.when-now)
}
