package clock

import (
	"errors"
	"fmt"
	"time"

	"scrutineer/choice"
	"scrutineer/jsonbuf"
	"scrutineer/node"
	"scrutineer/program"
	"scrutineer/state"
	"scrutineer/step"
)

// A Grid is the length of a tick. All expiries must be multiples of it, and in a search all timers.
type Grid struct {
	Tick     time.Duration
	ChosenBy string // ChosenBy names the call that has set the tick, such as "sim.UseStore".
}

// Ticks returns how many ticks cover the length.
func (g Grid) Ticks(length time.Duration) int { return int((length + g.Tick - 1) / g.Tick) }

// RoundUp returns the next multiple of the tick.
func (g Grid) RoundUp(length time.Duration) time.Duration {
	return time.Duration(g.Ticks(length)) * g.Tick
}

// Check returns an error if the length would have to be rounded. `what` begins its sentence.
func (g Grid) Check(what string, length time.Duration) error {
	if length%g.Tick == 0 {
		return nil
	}
	return errors.New(g.Misfit(what, length))
}

// Misfit returns the sentence about a length that is not a multiple of the tick.
func (g Grid) Misfit(what string, length time.Duration) string {
	divisor := g.Tick
	for rest := length.Abs(); rest > 0; {
		divisor, rest = rest, divisor%rest
	}
	advice := fmt.Sprintf("give %s a Tick that divides it, such as %v: "+
		"%[1]s(sim.StoreOptions{Tick: %[3]d * time.Millisecond})", g.ChosenBy, divisor,
		divisor.Milliseconds())
	// A Tick that divides this length would be too small.
	if length%time.Millisecond != 0 || length < g.Tick/100 {
		advice = "give the code a length of whole ticks, or use sim.Replace"
	}
	return fmt.Sprintf("%s %v, which is not a whole number of ticks of %v; %s", what, length, g.Tick,
		advice)
}

// timeText returns the length of these ticks as the wire and --set take it.
func (g Grid) timeText(ticks int) string {
	length := time.Duration(ticks) * g.Tick
	if length%time.Second == 0 {
		return fmt.Sprint(int64(length/time.Second), "s")
	}
	return fmt.Sprint(length.Milliseconds(), "ms")
}

// TickOptions describe the clock of nodes that share a store.
type TickOptions struct {
	Grid
	// Memory is the default of the greatest age that the state distinguishes from older ones.
	Memory time.Duration
}

// ticks moves only at the request `tick`, which fires no timer. Instead, each timer that has run
// out becomes a due input. The state shows timers and timestamps relative to now, so that it can
// repeat in a run of any length. ages.go has the methods for timestamps.
type ticks struct {
	options      TickOptions
	chosenMemory time.Duration // The setting `memory` has this value.
	memory       time.Duration // KeepAges may raise this above chosenMemory.

	// dueAfter caches surveys: for each history, it has the indices of the due timers in `running`.
	dueAfter map[uint64]string
}

// UseTicks selects the clock ticks for the rest of the process.
func UseTicks(options TickOptions) { use(newTicks(options, options.Memory)) }

func newTicks(options TickOptions, memory time.Duration) *ticks {
	return &ticks{options, memory, memory, map[uint64]string{}}
}

func (c *ticks) DeclareSettings(declared jsonbuf.Object) {
	delete(declared, "undo") // Time passes for all nodes, so no call could stay open for ever.
	declared["memory"] = jsonbuf.Object{"default": c.options.Ticks(c.options.Memory), "min": 0,
		"max": c.options.Ticks(time.Hour), "ticks": true,
		"sentence": "the age up to which timestamps are told apart; with 4s, ages of 5s and 9s " +
			"count as the same"}
}

func (c *ticks) configured(chosen Settings) Clock {
	return newTicks(c.options, time.Duration(chosen.Memory)*c.options.Tick)
}

func (c *ticks) Announce(hello jsonbuf.Object) { hello["tick"] = c.options.timeText(1) }

func (c *ticks) Assumptions() (general, ofTimeouts []string) {
	general = choice.Assumptions(choice.PendingTimer, choice.HandlerSleep, choice.StoredDate,
		choice.TimerTie)
	return append(general,
		"the code reads its clock only at whole ticks of "+c.options.timeText(1),
		"the code does not depend on how the sum of a duration and a timestamp older than "+
			c.memory.String()+" compares with a later timestamp, once both are that old"), nil
}

// FirstEvent is an input of its own, so that a node may begin at any tick.
func (*ticks) FirstEvent() string { return "begin" }

func (*ticks) LongWait() (string, int) { return "tick", 64 }

// Offer makes all work due that a node does at once unless it pauses.
func (*ticks) Offer(pending Pending) (inputs, due []string) {
	due = append(append(make([]string, 0, 4), pending.Picks...), pending.DueTimers...)
	return pending.Optional, append(append(due, pending.Resumes...), pending.Draws...)
}

func (c *ticks) Tick() time.Duration {
	now += c.options.Tick
	return c.options.Tick
}

// Only Tick moves this clock, so these methods do nothing.

func (*ticks) WakeConstructor() bool     { return false }
func (*ticks) PassTime(Node)             {}
func (*ticks) AfterExpiry(func() Node)   {}
func (*ticks) WithoutPauses(func()) bool { return false }

func (*ticks) HandlerSleep(length time.Duration, _ func() bool) time.Duration { return length }

func (c *ticks) PollInterval() time.Duration                { return c.options.Tick }
func (*ticks) CallEnd(done <-chan struct{}) <-chan struct{} { return done }
func (*ticks) SharedTime() time.Duration                    { return 0 }
func (*ticks) IsWorthShowing(any) bool                      { return true }

// MayOvertake is true only if a timer would start a function. Ticks that merely pass are a pause,
// which the search bounds separately.
func (*ticks) MayOvertake() bool {
	for _, t := range running {
		if t.purpose == StartsFunction {
			return true
		}
	}
	return false
}

func (c *ticks) CheckCompared(length time.Duration) error {
	if length%c.options.Tick == 0 || length.Abs() > LongestTimer {
		return nil
	}
	return c.options.Check(program.Caller()+" compares", length)
}

func (*ticks) ForPeer(body []byte) ([]byte, error) {
	if HasTimestamp(string(body)) {
		return body, node.WithOwnClock("a timestamp goes to another node, but each node has a clock " +
			"of its own; send a duration, or let the adapter leave the timestamp out")
	}
	return body, nil
}

func (*ticks) CheckShown(view string, disk []byte) error {
	if HasTimestamp(view) {
		return node.InSearch("the view has a timestamp, so no state would repeat: " + view)
	} else if HasTimestamp(string(disk)) {
		return node.WithOwnClock("the disk has a timestamp, but the clock begins anew after a " +
			"crash; leave it out of Disk, or name its file in sim.Main: " + string(disk))
	}
	return nil
}

// MoveOnDisk changes nothing, because CheckShown accepts a timestamp only on a shared clock.
func (*ticks) MoveOnDisk(disk string, _ Mover) string { return disk }

func (c *ticks) lengthOf(t *Timer, wanted time.Duration) (time.Duration, error) {
	if wanted > LongestTimer {
		step.Bound(t.neverFires())
	} else if wanted == time.Nanosecond && (t.purpose == SendsOnce || t.purpose == StartsFunction) {
		return 0, nil // Code writes this for "at once".
	} else if wanted > 0 && wanted%c.options.Tick != 0 {
		return wanted, node.SearchError(c.options.Misfit("a timer lasts", wanted))
	}
	return wanted, nil
}

func (*ticks) timeLeft(t *Timer) time.Duration      { return t.when - now }
func (*ticks) lateness(ticker *Timer) time.Duration { return (now - ticker.when) % ticker.length }
func (*ticks) areTied(_, _ *Timer) bool             { return false }

// appendTimer does not say how long a timer is overdue, because due timers fire in any order.
func (c *ticks) appendTimer(text []byte, d *state.Dumper, t *Timer) []byte {
	if t.purpose == SendsRepeatedly {
		text = t.appendLength(text)
	}
	if t.length > LongestTimer {
		return append(text, ", never due"...)
	} else if t.when > now {
		return state.AppendDuration(append(text, ", due in "...), t.when-now)
	}
	if d.IsInspection() {
		d.Report(t)
	}
	if t.purpose == SendsRepeatedly {
		return state.AppendDuration(append(text, ", due, and again in "...), t.length-c.lateness(t))
	} else if t.purpose == EndsContext && t.when < now { // The code can read this deadline.
		return append(text, ", overdue"...)
	}
	return append(text, ", due"...)
}
