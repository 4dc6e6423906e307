// A service often takes its identity from its first address that is not a loopback one.

package net

import (
	"net"

	"scrutineer/network"
	"scrutineer/node"
)

func Interfaces() ([]net.Interface, error) {
	return []net.Interface{{Index: 1, MTU: 65536, Name: "lo", Flags: net.FlagUp | net.FlagLoopback},
		{Index: 2, MTU: 1500, Name: "eth0", Flags: net.FlagUp | net.FlagBroadcast | net.FlagMulticast,
			HardwareAddr: net.HardwareAddr{2, 0, 0, 0, 0, byte(node.Index + 1)}}}, nil
}

// InterfaceAddrs has one address for each interface, in their order.
func InterfaceAddrs() ([]net.Addr, error) {
	return []net.Addr{&net.IPNet{IP: net.IPv4(127, 0, 0, 1), Mask: net.CIDRMask(8, 32)},
		&net.IPNet{IP: network.InterfaceIP(node.Index), Mask: net.CIDRMask(24, 32)}}, nil
}

type device struct{ *net.Interface }

func OfInterface(i *net.Interface) device { return device{i} }

func (d device) Addrs() ([]net.Addr, error) {
	all, err := InterfaceAddrs()
	if d.Flags&net.FlagLoopback != 0 {
		return all[:1], err
	}
	return all[1:], err
}
