package lease

import (
	"context"
	"errors"
	"time"

	"example.test/election/registry"
)

type Table interface {
	TryAcquire(ctx context.Context, key, owner string, ttl time.Duration) (bool, error)
}

type Provider struct {
	Table    Table
	Identity string
	isLeader bool
}

func init() { registry.All = append(registry.All, &Provider{}) }

func (p *Provider) Run(ctx context.Context) error {
	for ; ; time.Sleep(time.Second) {
		hasLed := p.isLeader
		p.isLeader, _ = p.Table.TryAcquire(ctx, "lock", p.Identity, 4*time.Second)
		if hasLed && !p.isLeader { // the bug: it never stands again
			return errors.New("the lease is lost")
		}
	}
}
