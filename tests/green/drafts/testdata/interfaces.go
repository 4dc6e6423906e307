// Settings, a constructor that hides its struct, and interfaces for the transport and the store.

package election

import (
	"context"
	"time"
)

type Ask struct{ Term, From uint64 }
type Answer struct{ Granted bool }

type Transport interface {
	SendAsk(ctx context.Context, to uint64, ask *Ask) (*Answer, error)
	Close() error
}

type Storage interface {
	Save(term, vote uint64) error
	Load() (term, vote uint64, err error)
}

type Config struct {
	ID        uint64
	Peers     []uint64
	Timeout   time.Duration
	Transport Transport
	Storage   Storage
}

type Elector interface{ Run(context.Context) }

type node struct {
	ballot
	Config
}

func New(c Config) (_ Elector, err error) {
	n := &node{ballot{id: c.ID}, c}
	n.term, n.vote, err = c.Storage.Load()
	return n, err
}

func (n *node) Run(ctx context.Context) {
	for range time.Tick(n.Timeout) {
		n.stand()
		n.Storage.Save(n.term, n.vote)
		for _, peer := range n.Peers {
			go n.ask(ctx, peer, n.term)
		}
	}
}

func (n *node) ask(ctx context.Context, peer, term uint64) {
	answer, err := n.Transport.SendAsk(ctx, peer, &Ask{term, n.id})
	n.count(term, err == nil && answer.Granted)
}

func (n *node) HandleAsk(ask *Ask) (*Answer, error) {
	granted := n.grant(ask.Term, ask.From)
	return &Answer{granted}, n.Storage.Save(n.term, n.vote)
}
