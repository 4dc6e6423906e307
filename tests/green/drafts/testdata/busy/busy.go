// Package busy is a service whose leader needs other systems.
package busy

import (
	"context"
	"os/exec"
	"time"
)

type Locker interface {
	TryAcquire(ctx context.Context, key, owner string, ttl time.Duration) (bool, error)
}

type Backups struct{ command *exec.Cmd }

func (b *Backups) Run(ctx context.Context) {
	for ; ctx.Err() == nil; time.Sleep(30 * time.Millisecond) {
		_ = b.command.Run()
	}
}

type Elector struct {
	id       string
	locker   Locker
	backups  *Backups
	isLeader bool
}

func NewElector(id string, locker Locker) *Elector {
	return &Elector{id: id, locker: locker, backups: &Backups{}}
}

func (e *Elector) Start(ctx context.Context) {
	go e.backups.Run(ctx)
	e.Run(ctx)
}

func (e *Elector) Run(ctx context.Context) {
	go func() {
		for ; ctx.Err() == nil; time.Sleep(time.Second) {
			ok, _ := e.locker.TryAcquire(ctx, "lock", e.id, 3*time.Second)
			e.announce(ok)
		}
	}()
}

func (e *Elector) announce(leads bool) {
	if e.isLeader = leads; leads {
		_ = moveAddress()
	}
}

func moveAddress() error { return exec.Command("true").Run() }
