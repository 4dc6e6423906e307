// Which node has which address.

package sim

import (
	"fmt"
	"net"
	"strconv"
	"strings"

	"scrutineer/sched"
)

// Addresses returns the address of each node. They are "n1:7000" and so on.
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

// split also takes a URL, or a target of gRPC. All names of this machine become one.
func split(address string) (host string, port int) {
	if _, rest, hasScheme := strings.Cut(address, "://"); hasScheme {
		address, _, _ = strings.Cut(strings.TrimPrefix(rest, "/"), "/")
	}
	host, number, err := net.SplitHostPort(address)
	if err != nil {
		return address, 0
	}
	port, _ = strconv.Atoi(number)
	switch host {
	case "", "localhost", "0.0.0.0", "::", "::1":
		host = "127.0.0.1"
	}
	return host, port
}

// TCPAddress returns what the node's listener says of itself. A host's name becomes 127.0.1.N.
func TCPAddress(node int) *net.TCPAddr {
	host, port := split(Address(node))
	address := &net.TCPAddr{IP: net.ParseIP(host), Port: port}
	if address.IP == nil {
		address.IP = net.IPv4(127, 0, 1, byte(node+1))
	}
	return address
}

// ClientAddress returns what a server sees of a node that calls it.
func ClientAddress(node int) *net.TCPAddr {
	return &net.TCPAddr{IP: TCPAddress(node).IP, Port: 50000}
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
	for node, one := range live.addresses {
		if one == address || nameOf(node) == address {
			return node
		}
	}
	host, port := split(address)
	var onHost []int
	for node, one := range live.addresses {
		itsHost, itsPort := split(one)
		if itsHost != host && TCPAddress(node).IP.String() != host {
			continue
		} else if itsPort == port {
			return node
		}
		onHost = append(onHost, node)
	}
	if len(onHost) == 1 { // a node may have several ports
		return onHost[0]
	}
	return -1
}

func nameOf(node int) string { return "n" + string(rune('1'+node)) }
