//go:build scrutineer

// This file has the operations that an adapter with sim.RaftView gets, unless it names its own.

package raft

import (
	"math/rand"

	"scrutineer/clients/raft/view"
	"scrutineer/network"
	simnode "scrutineer/node"
	"scrutineer/nodeview"
)

func init() {
	nodeview.OperationsOfRaft = map[string]any{
		"resign": func() {
			if viewedNode != nil {
				_ = viewedNode.LeadershipTransfer().Error()
			}
		},
		"add": func(node int) {
			if s, isKnown := serverOf(node); isKnown {
				_ = viewedNode.AddVoter(ServerID(s.ID), ServerAddress(s.Address), 0, 0).Error()
			}
		},
		// A careful operator lets a leader resign before it is removed.
		"remove": func(node int) {
			s, isKnown := serverOf(node)
			switch {
			case !isKnown || ServerID(s.ID) == viewedNode.localID:
			case simnode.Current.IsSimulated && rand.Intn(2) == 0: // It still gets the log.
				_ = viewedNode.DemoteVoter(ServerID(s.ID), 0, 0).Error()
			default:
				_ = viewedNode.RemoveServer(ServerID(s.ID), 0, 0).Error()
			}
		},
	}
}

// serverOf takes a node's id and address from a configuration that has had it.
func serverOf(node int) (view.Server, bool) {
	if viewedNode == nil {
		return view.Server{}, false
	}
	known := readViewedNode()
	for _, e := range known.Log {
		if LogType(e.Type) == LogConfiguration {
			known.Servers = append(known.Servers, decodeServers(e.Data)...)
		}
	}
	for _, s := range known.Servers {
		if view.IsNode(s.Address) && network.Number(s.Address) == node {
			return s, true
		}
	}
	return view.Server{}, false
}
