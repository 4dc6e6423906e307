// A cluster in which nothing can ever happen. Mostly the adapter has forgotten to start the node,
// and a search of its one state would hide that.
//
// One still node proves nothing, since it may wait for an active one. So the first start of a still
// node tries the starts of all.

package sim

import (
	"scrutineer/disk"
	"scrutineer/sched"
)

const stillCluster = "no node ever sends or waits for a timer, so no election can begin; let the " +
	"adapter start the node's loop, as in go node.Run(ctx), and see that it does not return at once"

// isStill says whether only a message could move the node after its start.
func (l *life) isStill() bool {
	s := sched.Live
	if s.IsOver() || l.View == nil || sched.AwaitedSignals() != nil || !IsQuiet() ||
		len(l.sent)+len(l.picks)+s.Dials > 0 {
		return false
	}
	for _, g := range sched.Goroutines() {
		if g.IsDrawing() {
			return false
		}
	}
	return true
}

func (l *life) wholeDisk() []byte { return l.diskText(disk.Loss{}) }

// staysStill starts a node, and lets time pass, since a view may read the clock. Properties have
// something to judge in a node that leads from its start.
func (p *program) staysStill(node int, saved any) (shown string, isStill bool) {
	p.apply(&request{Type: "start", node: node, disk: saved}, false, false)
	passing, steps := &request{Name: "timeout"}, 1
	if hasTicks() {
		p.apply(&request{Name: "begin"}, false, false)
		passing, steps = &request{Type: "tick"}, 64
	}
	if !live.isStill() {
		return "", false
	}
	first := live.view()
	for ; steps > 0; steps-- {
		if p.apply(passing, true, false); !live.isStill() || live.view() != first {
			return "", false
		}
	}
	return first.text + string(live.wholeDisk()), !first.leads()
}

// A node may also act only when it finds its own disk.
func (p *program) areAllStill() bool {
	for node := 0; node < p.servers; node++ {
		first, isStill := p.staysStill(node, nil)
		if !isStill {
			return false
		} else if again, isStill := p.staysStill(node, parse(live.wholeDisk())); !isStill ||
			again != first {
			return false
		}
	}
	return true
}

// A clusterShape has all that a first start depends on.
type clusterShape struct {
	servers  int
	settings settings
}

var (
	stillClusters   = map[clusterShape]bool{}
	isTryingCluster bool
)

// A member of the user's own may be there for a question about the start alone.
func showsOnlyElection(v view) bool {
	if v.role == "" {
		return false
	}
	for name := range parse([]byte(v.text)).(map[string]any) {
		switch name {
		case "role", "term", "voted_for", "leader", "log", "log_start", "commit", "members":
		default:
			return false
		}
	}
	return true
}

// isClusterUntried says whether tryCluster is due after this first start.
func (p *program) isClusterUntried() bool {
	_, isKnown := stillClusters[clusterShape{p.servers, p.settings}]
	return !isKnown && !isTryingCluster && !sched.IsTimeReal() && live.isStill() &&
		showsOnlyElection(live.view())
}

// tryCluster leaves the node as it was before the request that begins it.
func (p *program) tryCluster() {
	defer sched.UnmarkBlocks(sched.MarkedBlocks())
	shape, start := clusterShape{p.servers, p.settings}, live.start
	// A sweep also tries a smaller cluster than was meant, which may lack the active node.
	isTryingCluster = true
	isStill := p.areAllStill()
	for p.servers++; isStill && p.servers <= 5; p.servers++ {
		isStill = p.areAllStill()
	}
	if stillClusters[shape], p.servers, isTryingCluster = isStill, shape.servers, false; hasTicks() {
		p.apply(start, true, false)
	}
}

// refuseStillCluster comes when time passes, so that any fault of the start itself is named first.
func (p *program) refuseStillCluster() {
	if stillClusters[clusterShape{p.servers, p.settings}] && !isTryingCluster &&
		!sched.Live.IsOver() {
		sched.Live.Unsupported = stillCluster
	}
}
