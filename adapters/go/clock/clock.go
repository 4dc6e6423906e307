// Package clock keeps a node's time and its timers. Time passes only while all goroutines wait.
//
// There are four clocks, each in a file of its name:
//
//   - jump: a timeout is a long pause, after which all timers are due. It has the fewest states.
//   - exact: timers fire in their real order.
//   - ticks: Scrutineer moves the clocks of the nodes and of their store in whole ticks.
//   - real: Scrutineer names the time of each event, in a simulation of peers or whole clients.
//
// The file simulated.go adapts ticks and real to a simulation beside a store.
//
// No other package can ask which one is in use. Whatever depends on that is a method of Clock.
package clock

import (
	"math/rand"
	"time"

	"scrutineer/jsonbuf"
	"scrutineer/state"
)

// A Clock decides how time passes, and how much of it the state shows.
type Clock interface {
	greeter
	driver
	advisor
	recorder
	timerRules
}

// A greeter contributes to the answer to hello.
type greeter interface {
	// DeclareSettings adds the clock's settings, and removes the ones that make no sense with it.
	DeclareSettings(declared jsonbuf.Object)
	// Announce adds the members that say which requests the clock supports.
	Announce(hello jsonbuf.Object)
	// Assumptions returns two lists of sentences, which a report shows in different places.
	Assumptions() (general, ofTimeouts []string)

	configured(chosen Settings) Clock
}

// A driver turns the events of the wire into time.
type driver interface {
	// FirstEvent names the event that runs the adapter's start.
	FirstEvent() string
	// LongWait returns an event that lets much time pass if it comes `count` times.
	LongWait() (event string, count int)
	// Offer returns the members `inputs` and `due` of an answer. An answer omits `due` if it is nil.
	Offer(pending Pending) (inputs, due []string)
	// WakeConstructor fires the next timer for a start that sleeps, and reports whether it did.
	WakeConstructor() bool
	// PassTime handles the inputs `timeout` and `heartbeat`.
	PassTime(n Node)
	// AfterExpiry lets as much time pass as the input `expire` takes.
	AfterExpiry(n func() Node)
	// Tick handles the request `tick`, and returns the time that has passed.
	Tick() time.Duration
	// WithoutPauses runs f under a clock that never pauses the node. If this clock never does, it
	// skips f, and returns false.
	WithoutPauses(f func()) bool
	// Simulate switches a new incarnation to the clock of a simulation. It returns nil if that
	// clock has ticks instead of real timers.
	Simulate(random *rand.Rand) RealTimers
}

// An advisor answers the questions that come up while the user's code runs.
type advisor interface {
	// HandlerSleep returns how long a sleep lasts that a handler takes before anything else. It may
	// call `isLate` to offer a preemption.
	HandlerSleep(length time.Duration, isLate func() bool) time.Duration
	// PollInterval returns how long a busy loop rests.
	PollInterval() time.Duration
	// MayOvertake reports whether time alone justifies the preemption of a lone goroutine.
	MayOvertake() bool
	// CallEnd takes the Done channel of a call's context, and returns the channel that ends the
	// call. If it returns nil, the search decides when the call ends.
	CallEnd(done <-chan struct{}) <-chan struct{}
	// CheckCompared returns an error if the code compares a duration that the clock cannot resolve.
	CheckCompared(length time.Duration) error
	// ForPeer returns the body of a message as it may go to another node, whose clock differs.
	ForPeer(body []byte) ([]byte, error)
	// SharedTime returns how long the clocks of all nodes have run together with real timing.
	SharedTime() time.Duration
	// IsWorthShowing reports whether a trace should show the assignment of this value.
	IsWorthShowing(value any) bool
}

// A recorder decides what the state and the disk keep of time.
type recorder interface {
	state.TimeWriter
	// WriteSentTimes writes the member for the times that wait in a timer's channel, if they matter.
	WriteSentTimes(d *state.Dumper, queue *[]any)
	// Survey finds the timers that wait for an input, and the timestamps that need blurring. In a
	// replay, `history` is a hash under which it may cache the result. Otherwise it is 0.
	Survey(history uint64) Survey
	// KeepAges asks the state to distinguish the ages of timestamps at least up to this length.
	KeepAges(length time.Duration)
	// CheckShown returns an error if the view or the disk has a timestamp that cannot work.
	CheckShown(view string, disk []byte) error
	// MoveOnDisk applies `move` to each timestamp in the JSON of a disk that can survive a crash.
	MoveOnDisk(disk string, move Mover) string

	// showsAge reports whether the state has the exact age of this time.
	showsAge(t time.Duration) bool
}

// timerRules are the parts of a Timer's behaviour that depend on the clock.
type timerRules interface {
	// lengthOf returns the length with which the timer starts.
	lengthOf(t *Timer, wanted time.Duration) (time.Duration, error)
	// timeLeft returns the time until the timer fires, as the code sees it.
	timeLeft(t *Timer) time.Duration
	// lateness returns by how much a ticker that fires now shortens its next period.
	lateness(ticker *Timer) time.Duration
	// areTied reports whether the search never tries two due timers in the other order.
	areTied(t, other *Timer) bool
	// appendTimer appends what the state shows of a running timer, after its place.
	appendTimer(text []byte, d *state.Dumper, t *Timer) []byte
}

// Settings holds the values of the settings that clocks declare.
type Settings struct {
	Clock  string
	Memory int // Memory is measured in ticks.
}

// Pending lists what could happen next at a node, apart from time itself.
type Pending struct {
	Leads     bool
	Optional  []string // These inputs may come at any time, or never.
	Picks     []string // A goroutine needs one of these inputs at once.
	DueTimers []string // Each due timer of a Survey has one input.
	Resumes   []string // Each preempted goroutine has one input.
	Draws     []string // These inputs complete a random draw.
}

// LongestTimer is the length above which a timer never fires in a search.
const LongestTimer = time.Hour

var (
	selected Clock // Each incarnation starts with this clock.
	current  Clock
	now      time.Duration // Time counts from the epoch.
)

func init() { use(jump{}) }

func use(c Clock) {
	selected = c
	switchTo(c)
}

func switchTo(c Clock) {
	current = c
	state.SetTimeWriter(c)
}

// Current returns the clock in use.
func Current() Clock { return current }

// Configure applies the settings of a hello.
func Configure(chosen Settings) { use(selected.configured(chosen)) }

// Restart drops all timers, ends a simulation, and sets the clock back to the epoch.
func Restart() {
	now, running = 0, running[:0]
	switchTo(selected)
}

// Now returns the node's time.
func Now() time.Time { return time.Unix(epoch, int64(now)).UTC() }

// SinceEpoch returns how far the node's clock has moved.
func SinceEpoch() time.Duration { return now }

// Skip moves the clock forward, and fires no timer.
func Skip(length time.Duration) { now += length }
