// In an inert cluster, nothing can ever happen. Mostly the adapter has forgotten to start the
// node's loop, and a search of the only state would hide that mistake.
//
// One inert node proves nothing, because it may wait for an active one. So the first start of an
// inert node probes all nodes.

package server

import (
	"scrutineer/clock"
	"scrutineer/coverage"
	"scrutineer/datastore"
	"scrutineer/jsonbuf"
	"scrutineer/network"
	"scrutineer/node"
	"scrutineer/sched"
	"scrutineer/step"
)

// A cluster is the key under which the server remembers the result of a probe.
type cluster struct {
	size     int
	settings string
}

func (s *server) cluster() cluster { return cluster{node.Count, s.settingsText} }

// isInert reports whether only a message could make the node act.
func (l *incarnation) isInert() bool {
	if node.IsOver() || l.View == nil || !sched.IsQuiet() || sched.AwaitedSignals() != nil ||
		l.takesClients() || len(l.Operations) > 0 {
		return false
	}
	optional, due := datastore.AwaitedInputs()
	return len(network.Sent())+len(optional)+len(due)+step.Current.Dials+sched.DrawValues() == 0
}

// needsProbe is called after a first start. A view with members of the user's own may be meant for
// a question about the start alone, so it is never refused.
func (s *server) needsProbe() bool {
	_, isKnown := s.inertClusters[s.cluster()]
	return !isKnown && !s.isProbing && live.isInert() && live.view().ShowsOnlyElection()
}

// probeCluster finds out whether the cluster is inert. The caller has to start its node again.
func (s *server) probeCluster() {
	defer coverage.Rewind(coverage.Count())
	asked := s.cluster()
	s.isProbing = true
	isInert := s.areAllInert()
	// A sweep also tries a smaller cluster than the user has in mind, which may lack the active node.
	for node.Count++; isInert && node.Count <= 5; node.Count++ {
		isInert = s.areAllInert()
	}
	s.inertClusters[asked], node.Count, s.isProbing = isInert, asked.size, false
}

// areAllInert starts each node twice, because a node may act only when it finds its own disk.
func (s *server) areAllInert() bool {
	for index := 0; index < node.Count; index++ {
		first, isInert := s.staysInert(index, nil)
		if !isInert {
			return false
		}
		again, isInert := s.staysInert(index, jsonbuf.Parse(live.AfterExit()))
		if !isInert || again != first {
			return false
		}
	}
	return true
}

// staysInert starts a node, and lets time pass, because a view may read the clock. A node that
// leads from its start does not count as inert, since it gives the properties something to check.
func (s *server) staysInert(index int, saved any) (viewAndDisk string, isInert bool) {
	if s.apply(&request{Type: "start", node: index, disk: saved}, forAnswer); !live.hasBegun {
		s.apply(&request{Name: clock.Current().FirstEvent()}, forAnswer)
	}
	if !live.isInert() {
		return "", false
	}
	first := live.view()
	for event, count := clock.Current().LongWait(); count > 0; count-- {
		s.apply(&request{Type: event, Name: event}, forReplay)
		if !live.isInert() || live.view() != first {
			return "", false
		}
	}
	return first.Text + string(live.AfterExit()), !first.Leads()
}

// refuseInertCluster is called only when time passes, so that a fault of the start is named first.
func (s *server) refuseInertCluster() {
	if s.inertClusters[s.cluster()] && !s.isProbing && !node.IsOver() {
		node.MarkUnsupported("no node ever sends or waits for a timer, so no election can begin; let " +
			"the adapter start the node's loop, as in go node.Run(ctx), and see that it does not " +
			"return at once")
	}
}
