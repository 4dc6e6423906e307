package server

import (
	"strings"
	"syscall"
	"time"

	"scrutineer/clock"
	"scrutineer/crash"
	"scrutineer/datastore"
	"scrutineer/jsonbuf"
	"scrutineer/network"
	"scrutineer/node"
	"scrutineer/program"
	"scrutineer/random"
	"scrutineer/sched"
	"scrutineer/state"
)

var starts = &program.Site{Where: "the start"}

// begin initialises the user's packages, and runs the adapter's start. If the setting
// preempt_start is on, it calls `allowPreemptions` when that start has returned.
func (s *server) begin(allowPreemptions func()) {
	const sleepsMax = 512
	l := live
	l.hasBegun, l.begunAt = true, clock.SinceEpoch()
	if program.Build.HasWholeClients && l.start.Now == nil {
		refuseTicks()
		return
	}
	crash.NoteDowntime(l.start.Disk)
	l.addRoots()
	isInitialised := false
	l.starter = sched.Spawn(starts, func() {
		network.NoteStarter()
		program.Initialise()
		isInitialised = true
		random.ShowTokensOfGlobals()
		if l.Node = s.adapter.Start(); l.View == nil && l.Work != nil {
			l.View = func() jsonbuf.Object { return jsonbuf.Object{"role": false} }
		}
		l.addOperationsOfRaft()
		l.Source, l.starter = l.Disk, nil
		// The view of a lease changes with time, and raft's goroutines share all that it shows.
		if l.View != nil && !datastore.IsInUse() && program.Library.Path == "" {
			l.changes.Follow(l.source())
		}
		if datastore.EndStart(); s.options.PreemptsStart {
			allowPreemptions()
		}
	})
	sched.Settle()
	for k := 0; k < sleepsMax && l.starter != nil && l.starter.Calls == nil && !node.IsOver() &&
		clock.Current().WakeConstructor(); k++ {
		sched.Settle()
	}
	if !isInitialised && l.start.disk == nil {
		node.Current.Advice = "; this runs before the adapter's start, so give it its arguments and " +
			"files in sim.BeforeInit"
	}
	if l.requireNode(); l.start.disk == nil {
		refuseEndAtFirstStart()
	}
}

// refuseTicks ends a node whose clients are not patched, and so need real timers and sockets.
func refuseTicks() {
	why := program.Build.NoSearch
	if why == "" {
		why = "this build has whole clients, which only a simulation with sockets runs"
	}
	node.Current.Refusal = &node.Refusal{Text: why,
		IsSearchOnly: datastore.HasSockets() && !node.Current.IsSimulated}
}

func (l *incarnation) addRoots() {
	state.AddRoot("View", &l.View)
	state.AddRoot("Disk", &l.Disk)
	state.AddRoot("Write", &l.Write)
	network.AddRoots()
	crash.AddRoots()
	state.AddRoot("(written)", &l.written)
	datastore.AddRoots()
	state.AddRoot("Put", &l.Put)
	state.AddRoot("Get", &l.Get)
	state.AddRoot("Operations", &l.Operations)
}

// requireNode refuses a start that does not return, which has mostly called the node's main loop. A
// start may last several steps only while it is preempted, waits for a draw or for the store, or
// may be retrying a failed call. A whole client has waits of its own, so its start gets a minute.
func (l *incarnation) requireNode() {
	switch {
	case l.View != nil || node.IsOver():
		l.requirePutAndGet()
		l.operationNames()
	case l.starter == nil:
		node.MarkUnsupported("the adapter's start returns a sim.Node without a View")
	case sched.DrawValues() == 0 && !l.mayAwaitStore() && len(sched.Preempted()) == 0:
		node.MarkUnsupported(l.starter.Where() + ": the adapter's start waits here, and never " +
			"returns its node; call what runs for ever with go")
	}
}

func (l *incarnation) mayAwaitStore() bool {
	if program.Build.HasWholeClients {
		mayWake := node.Current.HasStartMetFailure || !sched.IsQuiet() // The first is set by any dial.
		return mayWake && clock.SinceEpoch()-l.begunAt < time.Minute || network.IsStoreToBlame()
	}
	return datastore.HasOpenCalls() || node.Current.HasStartMetFailure
}

// refuseEndAtFirstStart handles a first start that ends because a file or an argument is missing.
// That is a gap in the adapter, and not a bug in the code.
func refuseEndAtFirstStart() {
	switch ending := node.Current.Panic + node.Current.Exit; {
	case node.Current.HasHadTrouble:
	case strings.Contains(ending, syscall.ENOENT.Error()):
		node.MarkUnsupported(ending + "; the disk starts empty, so let the adapter write that file")
	case node.Current.Exit != "":
		node.MarkUnsupported(ending + ", so the process ends in its first start; let the adapter " +
			"give it the arguments and settings that it needs, or call what main would call")
	}
}
