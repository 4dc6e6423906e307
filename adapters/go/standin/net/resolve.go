package net

import (
	"net"
	"net/netip"
	"strings"

	"scrutineer/network"
	"scrutineer/sched"
)

// ResolveTCPAddr knows only this machine, the nodes and the store. It passes only numeric addresses
// to the real function, which then asks no name server.
func ResolveTCPAddr(protocol, address string) (*net.TCPAddr, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return net.ResolveTCPAddr(protocol, address)
	}
	if strings.Trim(port, "+-0123456789") != "" {
		sched.Refuse("the names of ports are not simulated; write the number of " + port)
	}
	_, notNumbers := netip.ParseAddr(host)
	switch {
	case host == "" || notNumbers == nil:
	case host == "localhost" && protocol == "tcp6":
		host = "::1"
	case host == "localhost":
		host = "127.0.0.1"
	case network.IsStore(address):
		host = network.StoreIP.String()
	default:
		host = network.TCPAddress(network.Number(address)).IP.String()
	}
	return net.ResolveTCPAddr(protocol, net.JoinHostPort(host, port))
}

// LookupIP knows the same names as ResolveTCPAddr.
func LookupIP(host string) ([]net.IP, error) {
	found, err := ResolveTCPAddr("tcp", net.JoinHostPort(host, "0"))
	if err != nil {
		return nil, err
	}
	return []net.IP{found.IP}, nil
}

func LookupHost(host string) (all []string, _ error) {
	found, err := LookupIP(host)
	for _, one := range found {
		all = append(all, one.String())
	}
	return all, err
}
