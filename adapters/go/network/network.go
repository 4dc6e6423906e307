// Package network turns a node's calls into messages, and messages into calls of its handlers.
//
// A call has no serial number, because that would make each heartbeat a new message. Instead, a
// reply repeats its call. So a node has finitely many messages, but a search can keep only one of
// two equal calls open. Only a simulation numbers its calls; see matching.go.
package network

import (
	"scrutineer/node"
	"scrutineer/state"
)

// An incarnation holds the node's side of the network from one start to its crash.
type incarnation struct {
	addresses        []string
	further          map[endpoint]int // Nodes that share a host may have more ports.
	services         map[string]any
	ports            map[int]*Port
	calls            []*OpenCall // The oldest call comes first.
	outbox           []Outgoing  // The current step has sent these messages.
	postponed        []Outgoing  // Postpone keeps these messages for a later step.
	replies          []Reply     // The current step has given these replies to clients.
	postponedReplies []Reply
	givenUp          []int // The contexts of the calls with these ids have ended in the current step.
	matching         matching
	onSend           func(Outgoing)
	connections
	sockets
	storeSockets
	parsed map[string]*Message
}

// parsedBodies caches messages for all incarnations, because a search meets the same few again.
var parsedBodies = map[string]*Message{}

// A program that runs without Scrutineer is a single node on this machine.
var live = newIncarnation([]string{"127.0.0.1:40000"})

func newIncarnation(addresses []string) *incarnation {
	return &incarnation{addresses: addresses, services: map[string]any{}, ports: map[int]*Port{},
		matching: byContent{}, parsed: parsedBodies,
		connections: connections{watches: map[int]*watch{}, isShutDown: map[int]bool{}}}
}

// Restart forgets all services and calls, and gives the nodes their usual addresses.
func Restart() {
	addresses := make([]string, node.Count)
	for index := range addresses {
		addresses[index] = node.Name(index) + ":7000"
	}
	live = newIncarnation(addresses)
}

// AddRoots puts the node's services and ports into the state.
func AddRoots() {
	state.AddRoot("(services)", &live.services)
	state.AddRoot("(ports)", &live.ports)
}

// TakesCalls reports whether the node has a service or an open port.
func TakesCalls() bool { return len(live.services)+len(live.ports)+len(live.mailboxes) > 0 }

// UseOwnCache caches further messages only until the next restart. It is for runs whose messages
// have real random numbers, which would fill the shared cache.
func UseOwnCache() { live.parsed = map[string]*Message{} }
