// Package lease is correct if each process has an id of its own.
package lease

import (
	"context"
	"sync/atomic"
	"time"
)

const ttl = 2 * time.Second

type Store interface {
	Get(ctx context.Context, key string) (string, error)
	SetIfAbsent(ctx context.Context, key, value string, ttl time.Duration) (bool, error)
	CompareAndSet(ctx context.Context, key, old, value string, ttl time.Duration) (bool, error)
}

type Node struct {
	id    string
	store Store
	until atomic.Pointer[time.Time]
}

func (n *Node) Leads() bool {
	until := n.until.Load()
	return until != nil && time.Now().Before(*until)
}

// round renews the lease if it has our id, and else takes it if it is free.
func (n *Node) round(ctx context.Context) {
	until := time.Now().Add(ttl)
	held, err := n.store.CompareAndSet(ctx, "leader", n.id, n.id, ttl)
	if err == nil && !held {
		held, err = n.store.SetIfAbsent(ctx, "leader", n.id, ttl)
	}
	if err == nil && held {
		n.until.Store(&until)
	} else {
		n.until.Store(nil)
	}
}

func (n *Node) Run() {
	for {
		n.round(context.Background())
		time.Sleep(time.Second)
	}
}
