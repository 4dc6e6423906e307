package main

import (
	"context"

	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis/redigo"
)

type mutex struct{ *redsync.Mutex }

func newMutex() mutex {
	return mutex{redsync.New(redigo.NewPool(newPool())).NewMutex("leader", redsync.WithExpiry(expiry))}
}

func (m mutex) lock(ctx context.Context) bool { return m.LockContext(ctx) == nil }
func (m mutex) unlock()                       { _, _ = m.Unlock() }

func (m mutex) extend() bool {
	isHeld, _ := m.Extend()
	return isHeld
}
