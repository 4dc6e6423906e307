// Package worker elects one of its copies through etcd, and lets it write to a ledger.
package worker

import (
	"context"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

const (
	electionKey = "/leader"
	ledgerKey   = "/ledger"
)

// A Worker lives for one session.
type Worker struct {
	Name    string
	TTL     int  // of a session, in seconds
	Guarded bool // etcd takes a write only while the worker's key exists

	leads atomic.Bool
}

// Leads says what the worker believes. It hears of the end of its session only afterwards.
func (w *Worker) Leads() bool { return w.leads.Load() }

// Run returns when the session or the context ends. The process should then start anew.
func (w *Worker) Run(ctx context.Context, endpoints ...string) error {
	client, err := clientv3.New(clientv3.Config{Endpoints: endpoints, DialTimeout: time.Second})
	if err != nil {
		return err
	}
	defer client.Close()
	session, err := concurrency.NewSession(client, concurrency.WithTTL(w.TTL),
		concurrency.WithContext(ctx))
	if err != nil {
		return err
	}
	defer session.Close()
	election := concurrency.NewElection(session, electionKey)
	if err := election.Campaign(session.Ctx(), w.Name); err != nil {
		return err
	}
	w.leads.Store(true)
	defer w.leads.Store(false)
	time.Sleep(500 * time.Millisecond) // the work whose result it writes
	write := client.Txn(session.Ctx())
	if w.Guarded {
		write = write.If(clientv3.Compare(clientv3.CreateRevision(election.Key()), "=", election.Rev()))
	}
	written, err := write.Then(clientv3.OpPut(ledgerKey, w.Name)).Commit()
	if err == nil && written.Succeeded {
		<-session.Done()
	}
	return err
}
