package net

import (
	"context"
	"net"
)

type resolver struct{}

func OfResolver(*net.Resolver) resolver { return resolver{} }

func (resolver) LookupHost(_ context.Context, host string) ([]string, error) {
	return LookupHost(host)
}

func (resolver) LookupIP(_ context.Context, _, host string) ([]net.IP, error) {
	return LookupIP(host)
}

func (resolver) LookupIPAddr(_ context.Context, host string) (all []net.IPAddr, _ error) {
	found, err := LookupIP(host)
	for _, one := range found {
		all = append(all, net.IPAddr{IP: one})
	}
	return all, err
}
