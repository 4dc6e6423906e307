package network

import (
	"fmt"
	"net"
	"strconv"
	"strings"

	"scrutineer/node"
	"scrutineer/sched"
)

type endpoint struct {
	host string
	port int
}

// SetAddresses replaces the address of each node, and may give it further ones.
func SetAddresses(of func(index int) string, further ...func(index int) string) {
	live.further = map[endpoint]int{}
	for index := range live.addresses {
		live.addresses[index] = of(index)
		for _, another := range further {
			host, port := split(another(index))
			live.further[endpoint{host, port}] = index
		}
	}
}

// Address returns the address of a node.
func Address(index int) string { return live.addresses[index] }

// split takes "host:port", a URL, or a target of gRPC. All names of this machine become 127.0.0.1.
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

// TCPAddress returns the address that the node's listener reports. A host name becomes 127.0.1.N.
func TCPAddress(index int) *net.TCPAddr {
	host, port := split(Address(index))
	address := &net.TCPAddr{IP: net.ParseIP(host), Port: port}
	if address.IP == nil {
		address.IP = net.IPv4(127, 0, 1, byte(index+1))
	}
	return address
}

// InterfaceIP returns the address of the node's network card, which is never a loopback one.
func InterfaceIP(index int) net.IP {
	if own := TCPAddress(index).IP; !own.IsLoopback() {
		return own
	}
	return net.IPv4(10, 77, 203, byte(index+1)) // Hardly any code has this for its store.
}

// ClientAddress returns the remote address that a server sees when this node calls it.
func ClientAddress(index int) *net.TCPAddr {
	return &net.TCPAddr{IP: TCPAddress(index).IP, Port: 50000}
}

// Number returns the node that has this address or this name. It refuses any other address.
func Number(address string) int {
	index := numberOf(address)
	if index < 0 {
		sched.RefuseIf(node.OfPatch(fmt.Sprintf("no node has the address %q; the addresses are %s. "+
			"Give the code these, or call sim.SetAddresses; for a server that is not a node, use "+
			"sim.Replace", address, strings.Join(live.addresses, ", "))))
	}
	return index
}

// IsNode reports whether Number accepts the address.
func IsNode(address string) bool { return numberOf(address) >= 0 }

func numberOf(address string) int {
	for index, one := range live.addresses {
		if one == address || node.Name(index) == address {
			return index
		}
	}
	host, port := split(address)
	if index, isKnown := live.further[endpoint{host, port}]; isKnown {
		return index
	}
	var onHost []int
	for index, one := range live.addresses {
		itsHost, itsPort := split(one)
		if itsHost != host && TCPAddress(index).IP.String() != host &&
			InterfaceIP(index).String() != host {
			continue
		} else if itsPort == port {
			return index
		}
		onHost = append(onHost, index)
	}
	if len(onHost) == 1 { // A node may have several ports.
		return onHost[0]
	}
	return -1
}
