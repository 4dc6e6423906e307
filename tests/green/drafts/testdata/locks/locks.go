// Package locks has several ways to elect through a store.
package locks

import (
	"context"
	"database/sql"
	"errors"
	"time"
)

const DefaultTTL = 4 * time.Second

var ErrTaken = errors.New("taken")

type Commands struct {
	SetNX  func(ctx context.Context, key, value string, ttl time.Duration) (bool, error)
	Expire func(ctx context.Context, key string, ttl time.Duration) (bool, error)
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
	return m.commands.Expire(ctx, "lock", DefaultTTL)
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

// A Row talks to MySQL, and reports through a channel.
type Row struct {
	db      *sql.DB
	ttl     time.Duration
	changes chan bool
}

func NewRow(db *sql.DB) *Row { return &Row{db, DefaultTTL, make(chan bool)} }

func (r *Row) Changes() <-chan bool { return r.changes }

func (r *Row) tryAcquire(ctx context.Context) (has bool) {
	r.db.QueryRowContext(ctx, "SELECT take_lease(?)", r.ttl).Scan(&has)
	return has
}

func (r *Row) Start(ctx context.Context) {
	go func() {
		for range time.Tick(time.Second) {
			r.changes <- r.tryAcquire(ctx)
		}
	}()
}

type Record struct{ Holder string }

var ErrNotFound = errors.New("not found")

type Records interface {
	Get(context.Context) (*Record, error)
	Create(context.Context, Record) error
}

// A Founder leads if it has made the record.
type Founder struct {
	records Records
	id      string
	won     chan struct{}
}

func NewFounder(records Records, id string) (f *Founder, elected, deposed <-chan struct{}) {
	f = &Founder{records, id, make(chan struct{})}
	return f, f.won, nil
}

func (f *Founder) Run(ctx context.Context) {
	for range time.Tick(time.Second) {
		if r, err := f.records.Get(ctx); err == ErrNotFound {
			f.records.Create(ctx, Record{f.id})
		} else if err == nil && r.Holder == f.id {
			f.won <- struct{}{}
		}
	}
}

type Grant interface {
	Refresh(context.Context) error
	Release(context.Context) error
}

type Grantor interface {
	Obtain(ctx context.Context, key string, ttl time.Duration) (Grant, error)
}

// A Tenant renews its lease through the value that the store returns.
type Tenant struct {
	Grantor Grantor
	leads   bool
}

func (t *Tenant) Run(ctx context.Context) {
	for range time.Tick(time.Second) {
		grant, err := t.Grantor.Obtain(ctx, "lock", DefaultTTL)
		for t.leads = err == nil; t.leads; t.leads = grant.Refresh(ctx) == nil {
			time.Sleep(time.Second)
		}
	}
}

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
