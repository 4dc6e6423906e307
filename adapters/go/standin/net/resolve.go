package net

import (
	"net"
	"net/netip"
	"strings"

	"scrutineer/sched"
	"scrutineer/sim"
)

// ResolveTCPAddr asks no name server: it knows this machine and the nodes. The real function gets
// only numbers, which it does not look up.
func ResolveTCPAddr(network, address string) (*net.TCPAddr, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return net.ResolveTCPAddr(network, address)
	}
	if strings.Trim(port, "+-0123456789") != "" {
		sched.Refuse("the names of ports are not simulated; write the number of " + port)
	}
	_, notNumbers := netip.ParseAddr(host)
	switch {
	case host == "" || notNumbers == nil:
	case host == "localhost" && network == "tcp6":
		host = "::1"
	case host == "localhost":
		host = "127.0.0.1"
	default:
		host = sim.TCPAddress(sim.Number(address)).IP.String()
	}
	return net.ResolveTCPAddr(network, net.JoinHostPort(host, port))
}
