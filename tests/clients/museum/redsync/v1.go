package main

import (
	"context"

	"github.com/go-redsync/redsync"
)

type mutex struct{ *redsync.Mutex }

func newMutex() mutex {
	return mutex{redsync.New([]redsync.Pool{newPool()}).NewMutex("leader", redsync.SetExpiry(expiry))}
}

func (m mutex) lock(context.Context) bool { return m.Lock() == nil }
func (m mutex) extend() bool              { return m.Extend() }
func (m mutex) unlock()                   { m.Unlock() }
