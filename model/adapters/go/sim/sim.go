// Package sim is what the adapter of ordinary Go imports. docs/ordinary-go.md shows how to use it.
//
// Scrutineer rewrites the adapter's package to run on package sched. This package makes that a
// node program: it turns calls into messages, and the passing of time into an input.
package sim

import (
	"fmt"
	"net"
	"reflect"
	"strconv"
	"strings"

	"scrutineer/sched"
)

// Object is a JSON object.
type Object = map[string]any

// Host says which node to make. Nodes count from 0, so node 0 is n1 in a trace.
type Host struct {
	Me    int
	N     int   // the size of the cluster
	Peers []int // all nodes but this one
}

// Node is what an adapter returns. It needs only View.
type Node struct {
	// View returns "role" and "term", and perhaps "voted_for", "log", "commit" and others. It may
	// take the node's locks, but must not wait otherwise, nor change anything.
	View func() Object
	// Disk returns what would survive a crash now. Host.Load reads it at the next start.
	Disk func() any
	// Write is a client's request to a leader. It runs in a goroutine of its own, and may wait.
	Write func(value string)
}

// Main answers Scrutineer's requests. `start` makes one node, and runs again after each crash.
// `leaveOut` names fields ("count", "Stats.count") and variables that decide nothing.
func Main(name string, start func(Host) Node, leaveOut ...string) {
	for _, one := range leaveOut {
		sched.LeftOut[one] = true
	}
	serve(&program{name: name, start: start, leaveOut: leaveOut})
}

var assumptions []string

// Assume adds to what the report lists under "rests on". Call it before Main.
func Assume(text string) { assumptions = append(assumptions, text) }

// Role is the "role" of a view that knows only whether the node leads.
func Role(leads bool) string {
	if leads {
		return "leader"
	}
	return "peer"
}

// Load fills the variable with what Disk returned before the crash. At a first start it changes
// nothing, and returns false.
func (Host) Load(into any) bool {
	if live.disk == nil {
		return false
	}
	decoder{isDisk: true}.into(into, live.disk)
	return true
}

// CrashPoint lets a crash come here, inside a step. Call it after each write to the disk.
func CrashPoint() { live.noteDisk() }

// Addresses returns the address of each node, for net/rpc. They are "n1:7000" and so on.
func (h Host) Addresses() (all []string) {
	for node := 0; node < h.N; node++ {
		all = append(all, Address(node))
	}
	return all
}

// PeerAddresses returns them without this node's own.
func (h Host) PeerAddresses() []string { return sched.Without(h.Addresses(), Address(h.Me)) }

// SetAddresses is for code that has its addresses built in. Call it first in `start`.
func SetAddresses(of func(node int) string) {
	for node := range live.addresses {
		live.addresses[node] = of(node)
	}
}

// Address returns the address of a node.
func Address(node int) string { return live.addresses[node] }

// TCPAddress returns what the node's listener says of itself. A host's name becomes 127.0.1.N.
func TCPAddress(node int) *net.TCPAddr {
	host, port, _ := net.SplitHostPort(Address(node))
	address := &net.TCPAddr{IP: net.ParseIP(host)}
	if address.Port, _ = strconv.Atoi(port); address.IP == nil {
		address.IP = net.IPv4(127, 0, 1, byte(node+1))
	}
	return address
}

// Number returns the node that has this address or this name.
func Number(address string) int {
	node := numberOf(address)
	if node < 0 {
		sched.Refuse(fmt.Sprintf("no node has the address %q; the addresses are %s. Give the code "+
			"these, or call sim.SetAddresses", address, strings.Join(live.addresses, ", ")))
	}
	return node
}

func numberOf(address string) int {
	plain := func(address string) string {
		if host, port, _ := net.SplitHostPort(address); host == "localhost" || host == "127.0.0.1" {
			return ":" + port
		}
		return address
	}
	for node, one := range live.addresses {
		if one == address || nameOf(node) == address {
			return node
		}
	}
	for node, one := range live.addresses {
		if plain(one) == plain(address) || TCPAddress(node).String() == address {
			return node
		}
	}
	return -1
}

func nameOf(node int) string { return "n" + string(rune('1'+node)) }

// Register lets other nodes call the service's methods as "Type.Method". Such a method takes the
// arguments and a pointer to the reply, and may return an error. rpc.Register does the same.
func Register(service any) { RegisterName("", service) }

// RegisterName does so under another name than the type's.
func RegisterName(name string, service any) {
	if err := TryRegister(name, service); err != nil {
		sched.Refuse(err.Error())
	}
}

// Call waits until the peer's reply arrives, or the call fails with ErrLost. It may wait for ever.
// The error of a handler comes back with its text.
func Call(peer int, method string, args, reply any) error {
	return live.call(peer, method, args, reply, decoder{})
}

// Replace lets `replacement` run in the place of a function, or of a method such as (*Peer).Send.
// It is the way round a transport or a store that the adapter cannot pass in. Call it in `start`;
// or before Main, if an init function calls the original.
func Replace[F any](original, replacement F) {
	sched.Refuse("sim.Replace must be called directly, with the name of a function or a method")
}

// FillIn marks what `scrutineer init go` could not guess. No check runs while one is left.
func FillIn[T any](what string) (value T) {
	sched.Refuse("the adapter is a draft; in the place of this sim.FillIn, put " + what)
	return value
}

// Snapshot returns a deep copy of a call's arguments.
func Snapshot(args any) any {
	copied := reflect.New(reflect.TypeOf(args))
	decoder{}.value(copied.Elem(), parse(encode(nil, reflect.ValueOf(args), false)))
	return copied.Elem().Interface()
}
