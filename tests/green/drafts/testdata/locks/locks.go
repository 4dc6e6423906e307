// Package locks has several ways to elect through a store.
package locks

import (
	"context"
	"database/sql"
	"errors"
	"time"
)

const DefaultTTL = 4 * time.Second

type Commands interface {
	SetNX(ctx context.Context, key, owner string, ttl time.Duration) (bool, error)
	Refresh(ctx context.Context, key, owner string, ttl time.Duration) (bool, error)
}

// A Mutex leaves the loop to its caller.
type Mutex struct {
	commands Commands
	owner    string
}

func NewMutex(commands Commands, owner string) *Mutex { return &Mutex{commands, owner} }

func (m *Mutex) TryLock(ctx context.Context) (bool, error) {
	return m.commands.SetNX(ctx, "lock", m.owner, DefaultTTL)
}

func (m *Mutex) Extend(ctx context.Context) (bool, error) {
	return m.commands.Refresh(ctx, "lock", m.owner, DefaultTTL)
}

type Backend interface {
	Acquire(ctx context.Context, holder string, ttlSeconds int) error
}

// A Candidate waits for its turn, and closes the channel when that is over.
type Candidate struct {
	Backend Backend
	Name    string
}

func (c *Candidate) Campaign(ctx context.Context) (<-chan struct{}, error) {
	for c.Backend.Acquire(ctx, c.Name, 4) != nil {
		if time.Sleep(time.Second); ctx.Err() != nil {
			return nil, ctx.Err()
		}
	}
	lost := make(chan struct{})
	go func() {
		for c.Backend.Acquire(ctx, c.Name, 4) == nil {
			time.Sleep(time.Second)
		}
		close(lost)
	}()
	return lost, nil
}

type Config struct {
	Backend          Backend
	Identity         string
	Retry            time.Duration
	OnStartedLeading func(context.Context)
	OnStoppedLeading func()
}

// RunElection returns when it has lost the lease.
func RunElection(ctx context.Context, c Config) {
	if c.Retry == 0 {
		c.Retry = time.Second
	}
	for c.Backend.Acquire(ctx, c.Identity, 4) != nil {
		if time.Sleep(c.Retry); ctx.Err() != nil {
			return
		}
	}
	defer c.OnStoppedLeading()
	go c.OnStartedLeading(ctx)
	for c.Backend.Acquire(ctx, c.Identity, 4) == nil {
		time.Sleep(c.Retry)
	}
}

// A Row talks to MySQL, and waits until its owner has heard of each attempt.
type Row struct {
	db      *sql.DB
	ttl     time.Duration
	changes chan bool
	leads   bool
}

func NewRow(db *sql.DB) *Row { return &Row{db, DefaultTTL, make(chan bool), false} }

func (r *Row) Changes() <-chan bool { return r.changes }

func (r *Row) tryAcquire(ctx context.Context) (has bool) {
	r.db.QueryRowContext(ctx, "SELECT take_lease(?)", r.ttl).Scan(&has)
	return has
}

func (r *Row) Start(ctx context.Context) {
	go func() {
		for range time.Tick(time.Second) {
			r.leads = r.tryAcquire(ctx)
			r.changes <- true
		}
	}()
}

var ErrNotFound = errors.New("not found")

type LeaseEntry struct{ LeaderID string }

type Register interface {
	ReadCurrent(context.Context) (*LeaseEntry, error)
	WriteEntry(context.Context, *LeaseEntry) error
}

// A Writer has one conditional write for a new record and for a change.
type Writer struct {
	Register Register
	ID       string
	leads    bool
}

func (w *Writer) Run(ctx context.Context) {
	for range time.Tick(time.Second) {
		if _, err := w.Register.ReadCurrent(ctx); err == ErrNotFound {
			w.leads = w.Register.WriteEntry(ctx, &LeaseEntry{w.ID}) == nil
		}
	}
}

// A Client hands out grants that renew themselves.
type Client struct {
	Commands Commands
	Owner    string
}

type Grant struct{ isReleased bool }

func (g *Grant) IsReleased() bool { return g.isReleased }

func (c *Client) Acquire(ctx context.Context) (*Grant, error) {
	if ok, err := c.Commands.SetNX(ctx, "lock", c.Owner, 2*time.Second); !ok {
		return nil, err
	}
	g := &Grant{}
	go func() {
		for ok := true; ok; ok, _ = c.Commands.Refresh(ctx, "lock", c.Owner, 2*time.Second) {
			time.Sleep(time.Second)
		}
		g.isReleased = true
	}()
	return g, nil
}
