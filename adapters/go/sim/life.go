// One life of a node, and the events that happen to it.

package sim

import (
	"fmt"
	"strconv"
	"strings"

	"scrutineer/choice"
	"scrutineer/disk"
	"scrutineer/sched"
)

type life struct {
	Node
	start      *request
	way        uint64 // a hash of its requests, with the present one
	disk       any    // as the start got it
	isFirst    bool   // the start got no disk
	addresses  []string
	services   map[string]any
	ports      map[int]*Port
	calls      []*openCall
	written    written
	hasBegun   bool                      // beside a store, a node begins at any time after its start
	starter    *sched.Goroutine          // runs the adapter's start; nil once that has returned
	storeCalls map[string]*openStoreCall // by name
	grants     grants
	picks      []*pick
	kept       map[string]any // see Kept

	// Of the current step.
	sent        []sentMessage
	crashPoints []crashPoint
	hasWritten  bool
	isReplay    bool
	isTrial     bool           // see stepWithTrial
	due         []*sched.Timer // as it begins
}

// A leader gets a few writes in each term.
type written struct {
	term  string
	count int
}

// A program that runs alone is one node on this machine.
var live = &life{services: map[string]any{}, ports: map[int]*Port{}, kept: map[string]any{},
	addresses: []string{"127.0.0.1:40000"}}

var (
	starts = &sched.Site{Where: "the start"}
	writes = &sched.Site{Where: "the client's write"}
)

// apply returns the goroutine that serves a call; else nil.
func (p *program) apply(r *request, isReplay, watches bool) (handler *sched.Goroutine) {
	if r.Type == "start" {
		sched.Restart()
		sched.Node, sched.Live.Now = r.node, r.clock
		live = &life{services: map[string]any{}, ports: map[int]*Port{},
			storeCalls: map[string]*openStoreCall{}, kept: map[string]any{}, start: r}
		live.mount(r.disk)
		requireTestedVersions()
	}
	l, isDebugged := live, r.Debug > 0 && !isReplay
	if isDebugged {
		defer sched.Debug(r.Debug == 1)()
	}
	l.sent, l.crashPoints, l.hasWritten, l.isReplay = nil, nil, false, isReplay
	l.way = mixed(r.after(l.way), uint64(r.preemption.Group)<<32|uint64(r.preemption.Number))
	begins := !l.hasBegun && (r.Type == "start" && !hasTicks() || r.Name == "begin")
	sched.BeginStep(begins, sched.Way{Choice: r.preemption, IsRepeated: isReplay && r.Choice == 0,
		Fault: r.Fail, FaultAt: r.At, CountsFaults: !isReplay})
	sched.BeginDraws(r.Taken)
	if sched.Live.IsOver() || !l.hasBegun && !begins {
		return nil
	} else if r.Type == "tick" {
		l.tick()
		p.refuseStillCluster()
		return nil
	} else if hasTicks() && !begins {
		l.prepareStep()
	}
	sched.SetVerbose(watches || isDebugged)
	if watches = watches && (r.Type != "start" || r.Choice > 0); watches {
		l.watchView()
		sched.Watch()
	}
	switch {
	case begins:
		p.begin(sched.Node)
		if l.isFirst {
			refuseEndAtFirstStart()
		}
	case r.Src == storeName:
		l.takeStoreReply(r.Call, r.Body)
	case r.Type == "deliver":
		handler = l.deliver(r.node, r.message)
	case l.pickWith(r.Name) != nil:
		l.pickWith(r.Name).take(r.Name)
	case strings.HasPrefix(r.Name, "(SIG"):
		sched.Raise(strings.Trim(r.Name, "()"))
	case isRefusal(r.Name):
		l.refuse(r.Name)
	default:
		l.take(r.Name)
		p.refuseStillCluster()
	}
	if sched.Settle(); isRefusal(r.Name) {
		sched.Live.Choices.Counts = choice.Counts{}
	}
	l.endDiskStep()
	l.fitMemory(0)
	sched.EndStep(len(l.addresses) - 1)
	if sched.SetVerbose(false); watches {
		sched.Live.Trail = sched.Unwatch()
	} else if sched.Live.Failure != "" && p.explains {
		sched.Live.Trail = []string{sched.Live.Failure}
		sched.Explain(sched.Live.Failure)
	}
	if begins && l.isFirst && p.isClusterUntried() {
		p.tryCluster()
		return p.apply(r, isReplay, watches)
	}
	return handler
}

func (p *program) begin(node int) {
	l, host := live, Host{Me: node, N: p.servers}
	for other := 0; other < p.servers; other++ {
		l.addresses = append(l.addresses, nameOf(other)+":7000")
		if other != node {
			host.Peers = append(host.Peers, other)
		}
	}
	l.hasBegun = true
	l.noteDowntime()
	sched.Roots = []sched.Global{{Name: "View", Address: &l.View}, {Name: "Disk", Address: &l.Disk},
		{Name: "Write", Address: &l.Write}, {Name: "(services)", Address: &l.services},
		{Name: "(ports)", Address: &l.ports}, {Name: filesKey, Address: &disk.Root},
		{Name: "(written)", Address: &l.written}}
	if storeOptions.HasFencing() {
		sched.Roots = append(sched.Roots, sched.Global{Name: grantsKey, Address: &l.grants})
	}
	if hasTicks() && played.Name != ownStore {
		sched.Roots = append(sched.Roots, sched.Global{Name: "(client)", Address: &l.kept})
	}
	setStartMetFailure(false)
	l.starter = sched.Spawn(starts, func() {
		sched.Initialise()
		l.Node, l.starter = p.start(host), nil
		setStartMetFailure(false)
		sched.Live.Choices.Stalls = sched.Live.Choices.Stalls || p.settings.PreemptsStart
	})
	sched.Settle()
	for k := 0; l.starter != nil && l.starter.Calls == "" && k < roundsMax; k++ {
		// A constructor may sleep.
		if t := sched.Earliest(); t != nil && !hasTicks() && !sched.Live.IsOver() {
			sched.Live.Now = t.When
			t.Fire()
			sched.Settle()
		}
	}
	l.requireNode()
}

// requireNode lets the adapter's start last several steps only while it waits for its jitter or for
// the store, or may be trying a failed call again. Any other wait is mostly the node's main loop.
func (l *life) requireNode() {
	switch {
	case l.View != nil || sched.Live.IsOver():
	case l.starter == nil:
		sched.Live.Unsupported = "the adapter's start returns a sim.Node without a View"
	case sched.JitterValues()+len(l.storeCalls) == 0 && !sched.HasStartMetFailure &&
		len(sched.Live.Held) == 0:
		sched.Live.Unsupported = l.starter.Where() + ": the adapter's start waits here, and never " +
			"returns its node; call what runs for ever with go"
	}
}

func (p *program) inputs(v view) []string {
	all := []string{"timeout"}
	if hasTicks() {
		all = live.pickInputs(false)
	} else if v.leads() {
		all[0] = "heartbeat"
	}
	for _, input := range []string{"fail", "expire"} {
		if live.endedBy(input) != nil {
			all = append(all, input)
		}
	}
	for i := 0; i < len(sched.Live.Held) && !hasTicks(); i++ { // with ticks, these are due
		all = append(all, numbered("resume", i))
	}
	if p.takesWrite(v) {
		all = append(all, "write")
	}
	return all
}

func (p *program) takesWrite(v view) bool {
	return live.Write != nil && v.leads() && live.writtenIn(v.term) < p.settings.MaxWrites
}

func numbered(input string, place int) string {
	return strings.TrimSuffix(input+"_"+strconv.Itoa(place+1), "_1")
}

func (l *life) writtenIn(term string) int {
	if l.written.term != term {
		return 0
	}
	return l.written.count
}

func (l *life) take(input string) {
	name, number, _ := strings.Cut(input, "_")
	place, err := strconv.Atoi(number)
	if err != nil {
		place = 1
	}
	switch name {
	case "timeout", "heartbeat":
		l.passTime()
	case "fail", "expire":
		l.endCalls(name)
		if name == "expire" && sched.IsClockExact { // only pauseIn asks for that
			l.passTime()
		}
	case "wake":
		if place <= len(l.due) {
			l.due[place-1].FireAlone()
		}
	case "resume":
		if place <= len(sched.Live.Held) {
			sched.Live.Held[place-1].Release()
		}
	case "write":
		term := l.view().term
		l.written = written{term, l.writtenIn(term) + 1}
		value := fmt.Sprintf("w%s%c", term, 'a'+l.written.count-1)
		sched.Spawn(writes, func() { l.Write(value) })
	default:
		takeJitter(input)
	}
}
