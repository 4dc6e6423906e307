// Package elector elects a leader through a lock in Redis.
package elector

import (
	"context"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"
)

// Config has the choices of one elector.
type Config struct {
	Address, Name string
	Lock          string        // "redislock", "redsync" or "setnx"
	TTL           time.Duration // of the key
	MaxRetries    int           // as go-redis counts them: 0 means three, and -1 none
	AsksClock     bool          // or else it leads until a renewal has failed
}

// An Elector tries to take or to renew the lock each second.
type Elector struct {
	config Config
	lock   lock

	mutex sync.Mutex
	holds bool
	until time.Time
}

// New makes no call yet.
func New(config Config) *Elector {
	client := redis.NewClient(&redis.Options{Addr: config.Address, MaxRetries: config.MaxRetries})
	return &Elector{config: config, lock: newLock(client, config)}
}

// Run returns when the context has ended.
func (e *Elector) Run(ctx context.Context) {
	for holds := false; ctx.Err() == nil; time.Sleep(time.Second) {
		until := time.Now().Add(e.config.TTL)
		if holds {
			holds = e.lock.renew(ctx)
		} else {
			holds = e.lock.take(ctx)
		}
		e.note(holds, until)
	}
	e.note(false, time.Time{})
}

func (e *Elector) note(holds bool, until time.Time) {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	if e.holds, e.until = holds, until; !holds {
		e.until = time.Time{}
	}
}

// Leads says whether this process may do the leader's work now.
func (e *Elector) Leads() bool {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	return e.holds && (!e.config.AsksClock || time.Now().Before(e.until))
}
