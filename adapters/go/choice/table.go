// Package choice lists every decision that Go leaves open, and says how a search treats each kind.
// The scheduler counts the candidates, and asks this package which one to take.
package choice

// A Treatment is what a search does with a kind of choice.
type Treatment string

const (
	// Explored means that each candidate is an input of the node, so every search tries it.
	Explored Treatment = "explored"
	// Preemption means that each candidate but the usual one counts towards max_preemptions.
	Preemption Treatment = "preemption"
	// Fixed means that only the usual candidate is taken, and that the report names the place.
	Fixed Treatment = "fixed"
)

// A Kind is an index into the Table.
type Kind int

const (
	NextGoroutine Kind = iota
	Birth
	LockOrSend
	Callback
	FirstOrInnerLock
	Operation
	Stall
	ChannelWaiter
	LockWaiter
	SelectCase
	FirstTimer
	PendingTimer
	NewTimer
	HandlerSleep
	FailingCall
	StartOrder
	DueTimer
	Jitter
	StoreAnswer
	MapOrder
	RandomNumber
	RandomID
	StoredDate
	PoolValue
	TimerTie
	Start
	HalfDone
	Unstoppable
	Surplus
	kinds
)

// An Entry describes one kind.
type Entry struct {
	Name      string // The name is a noun phrase, which " at FILE:LINE" may follow.
	Treatment Treatment

	assumes string // The report uses this sentence, if any, to describe the usual candidate.
	group   Group
	stalls  stalling
	isLimit bool // A step reports only the first place, which mostly causes the others.
}

// Table describes each kind. A test compares it with docs/supported.md.
//
// "Late" means that other work of the node comes first. Some names need more words:
//
//   - A late function of a timer runs although Stop has been called meanwhile.
//   - A goroutine stops before its first lock only if it has touched shared data.
//   - Another operation is a receive, close, len, an atomic, TryLock, a cancel, or a method of
//     Cond, WaitGroup, sync.Map, a timer or a context.
//   - A late timer is one of a step's first four. A new timer is one that this step has started.
//   - A detail of a store's answer is, for example, how it rounds a TTL.
//   - A loop over a map skips the entries that it adds.
//   - A race inside a statement is one in a.Store(a.Load()), or in a dependency's callback.
//   - A step is long after 32 choices, or after 8 visits of a line.
//
// A loop that sleeps is preempted only in its first two iterations of a step. Beside the client of
// a store, library code is preempted only at locks and channels.
//
// The waiter that Cond.Signal wakes is not a choice. The code can know the order of these waiters,
// since they hold the lock when they join the queue, and Go always wakes the first.
var Table = [kinds]Entry{
	NextGoroutine: {Name: "the next goroutine", Treatment: Preemption, group: Third,
		assumes: "a goroutine runs until it waits"},
	Birth:      {Name: "a late new goroutine", Treatment: Preemption, group: First},
	LockOrSend: {Name: "a late lock or send", Treatment: Preemption, group: First},
	Callback:   {Name: "a late function of a timer", Treatment: Preemption, group: Second},
	FirstOrInnerLock: {Name: "a late first lock, inner lock or exit", Treatment: Preemption,
		group: Second},
	Operation: {Name: "another late operation", Treatment: Preemption, group: Third, stalls: always},
	Stall:     {Name: "several late goroutines", Treatment: Preemption, group: Last, stalls: always},
	ChannelWaiter: {Name: "the waiter of a channel", Treatment: Preemption, group: Third,
		stalls: optionally, assumes: "waiters are served in one order"},
	LockWaiter: {Name: "the waiter of a lock", Treatment: Preemption, group: Third},
	SelectCase: {Name: "the case of a select", Treatment: Preemption, group: First,
		stalls: optionally, assumes: "a select takes its first ready case"},
	FirstTimer: {Name: "the first timer", Treatment: Preemption, group: First, stalls: optionally},
	PendingTimer: {Name: "a late timer", Treatment: Preemption, group: First,
		assumes: "time passes until the node sends or its view changes"},
	NewTimer: {Name: "a late new timer", Treatment: Preemption, group: Third},
	HandlerSleep: {Name: "a handler's first sleep", Treatment: Preemption, group: First,
		assumes: "a handler's first sleep takes no time"},
	FailingCall: {Name: "the call that fails", Treatment: Preemption, group: First,
		stalls: optionally, assumes: "the open calls of a node fail together"},
	StartOrder: {Name: "the order within a start", Treatment: Preemption, group: Third},

	DueTimer:    {Name: "the next due timer beside a store", Treatment: Explored},
	Jitter:      {Name: "a jitter beside a store", Treatment: Explored},
	StoreAnswer: {Name: "a detail of a store's answer", Treatment: Explored},

	MapOrder: {Name: "the order of a map", Treatment: Fixed,
		assumes: "maps are walked in the order of their keys"},
	RandomNumber: {Name: "a random number", Treatment: Fixed,
		assumes: "random numbers are fixed unless they are a lease's jitter"},
	RandomID: {Name: "a random id", Treatment: Fixed, assumes: "random ids never collide"},
	StoredDate: {Name: "the age of a date on the disk", Treatment: Fixed,
		assumes: "a stored date in an unusual layout does not age"},
	PoolValue: {Name: "the value of a sync.Pool", Treatment: Fixed,
		assumes: "a sync.Pool keeps one value"},
	TimerTie: {Name: "the order of equal timers", Treatment: Fixed,
		assumes: "equal timers fire in one order"},
	Start: {Name: "a race in the start", Treatment: Fixed, isLimit: true,
		assumes: "a start has at most one preemption, which spares the adapter's function and ends " +
			"with the start (but see preempt_start)"},
	HalfDone: {Name: "a race inside a change of the view", Treatment: Fixed, isLimit: true,
		assumes: "no event comes while a goroutine is in the middle of changing the view"},
	Unstoppable: {Name: "a race inside a statement", Treatment: Fixed, isLimit: true,
		assumes: "no goroutine is preempted between plain accesses, inside a statement, or before " +
			"a deferred cancel or Stop"},
	Surplus: {Name: "a race late in a long step", Treatment: Fixed, isLimit: true,
		assumes: "a race late in a long step may need several preemptions"},
}
