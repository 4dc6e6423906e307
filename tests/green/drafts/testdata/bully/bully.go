// Package bully lets the highest node that answers lead.
package bully

import "time"

type Ping struct{}

type Network interface {
	Ping(to int, ping Ping) (Ping, error)
}

type Options struct{ Interval time.Duration }

func DefaultOptions() Options { return Options{Interval: time.Second} }

type Process struct {
	id, coordinator int
	peers           []int
	network         Network
	options         Options
}

func New(id int, peers []int, network Network, options Options) *Process {
	return &Process{id: id, peers: peers, network: network, options: options}
}

func (p *Process) HandlePing(ping Ping) Ping { return ping }

func (p *Process) Run() {
	for range time.Tick(p.options.Interval) {
		if p.coordinator == p.id { // the bug: it never yields
			continue
		}
		highest := p.id
		for _, peer := range p.peers {
			if _, err := p.network.Ping(peer, Ping{}); peer > highest && err == nil {
				highest = peer
			}
		}
		p.coordinator = highest
	}
}
