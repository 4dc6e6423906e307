// One life of a node, and the events that happen to it.

package sim

import (
	"fmt"
	"strconv"
	"strings"

	"scrutineer/disk"
	"scrutineer/sched"
)

type life struct {
	Node
	disk      any // as the start got it
	addresses []string
	services  map[string]any
	ports     map[int]*Port
	calls     []*openCall
	written   written

	// Of the current step.
	sent        []sentMessage
	crashPoints []crashPoint
	hasWritten  bool
	isReplay    bool
}

// A leader gets a few writes in each term.
type written struct {
	term  string
	count int
}

// A program that runs alone is one node on this machine.
var live = &life{services: map[string]any{}, ports: map[int]*Port{},
	addresses: []string{"127.0.0.1:40000"}}

var (
	starts = &sched.Site{Where: "the start"}
	writes = &sched.Site{Where: "the client's write"}
)

// apply returns the goroutine that serves a call; else nil.
func (p *program) apply(r *request, isReplay, watches bool) (handler *sched.Goroutine) {
	if r.Type == "start" {
		sched.Restart()
		live = &life{disk: mount(r.disk), services: map[string]any{}, ports: map[int]*Port{}}
	}
	l := live
	l.sent, l.crashPoints, l.hasWritten, l.isReplay = nil, nil, false, isReplay
	sched.BeginStep(r.Type == "start", r.Choice)
	if sched.Live.IsOver() {
		return nil
	}
	sched.SetVerbose(watches)
	if watches = watches && r.Type != "start"; watches {
		l.watchView()
		sched.Watch()
	}
	switch r.Type {
	case "start":
		p.begin(r.node)
		if r.disk == nil {
			refuseMissingFile()
		}
	case "deliver":
		handler = l.deliver(r.node, r.message)
	default:
		l.take(r.Name)
	}
	sched.Settle()
	l.endDiskStep()
	sched.EndStep(len(l.addresses) - 1)
	if sched.SetVerbose(false); watches {
		sched.Live.Trail = sched.Unwatch()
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
	sched.Node = node
	sched.Roots = []sched.Global{{Name: "View", Address: &l.View}, {Name: "Disk", Address: &l.Disk},
		{Name: "Write", Address: &l.Write}, {Name: "(services)", Address: &l.services},
		{Name: "(ports)", Address: &l.ports}, {Name: filesKey, Address: &disk.Root},
		{Name: "(written)", Address: &l.written}}
	hasStarted := false
	g := sched.Spawn(starts, func() {
		sched.Initialise()
		l.Node, hasStarted = p.start(host), true
	})
	sched.Settle()
	for k := 0; !hasStarted && g.Calls == "" && !sched.Live.IsOver() && k < roundsMax; k++ {
		if t := sched.Earliest(); t != nil { // a constructor may sleep
			sched.Live.Now = t.When
			t.Fire()
			sched.Settle()
		}
	}
	if !hasStarted && !sched.Live.IsOver() {
		sched.Live.Unsupported = g.Where() + ": the adapter's start waits here, and never returns " +
			"its node; call what runs for ever with go"
	} else if l.View == nil && !sched.Live.IsOver() {
		sched.Live.Unsupported = "the adapter's start returns a sim.Node without a View"
	}
}

func (p *program) inputs(v view) []string {
	all := []string{"timeout"}
	if v.leads() {
		all[0] = "heartbeat"
	}
	for _, input := range []string{"fail", "expire"} {
		if live.endedBy(input) != nil {
			all = append(all, input)
		}
	}
	for i := range sched.Live.Held {
		all = append(all, strings.TrimSuffix("resume_"+strconv.Itoa(i+1), "_1"))
	}
	if live.Write != nil && v.leads() && live.writtenIn(v.term) < p.settings.MaxWrites {
		all = append(all, "write")
	}
	return all
}

func (l *life) writtenIn(term string) int {
	if l.written.term != term {
		return 0
	}
	return l.written.count
}

func (l *life) take(input string) {
	switch name, number, _ := strings.Cut(input, "_"); name {
	case "timeout", "heartbeat":
		l.passTime()
	case "fail", "expire":
		l.endCalls(name)
		if name == "expire" && sched.IsClockExact { // only pauseIn asks for that
			l.passTime()
		}
	case "resume":
		place, err := strconv.Atoi(number)
		if err != nil {
			place = 1
		}
		if place <= len(sched.Live.Held) {
			sched.Live.Held[place-1].Release()
		}
	case "write":
		term := l.view().term
		l.written = written{term, l.writtenIn(term) + 1}
		value := fmt.Sprintf("w%s%c", term, 'a'+l.written.count-1)
		sched.Spawn(writes, func() { l.Write(value) })
	}
}
