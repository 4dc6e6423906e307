//go:build scrutineer

// This file holds the parts of the patch that go-redis 6 and 7 share.

package redis

import (
	"time"

	"github.com/go-redis/redis/internal/pool"
	"github.com/go-redis/redis/internal/proto"

	"scrutineer/clients/redis/link"
	"scrutineer/sched"
)

type simPooler = pool.Pooler

const simPipelineFailsWithFirst = false

var simReader, simWriter, simErrClosed = proto.NewReader(nil), proto.NewWriter, pool.ErrClosed

func (*Options) simProtocol() int { return 2 }

func simClone(given *Options) *Options {
	if given.MaxRetries > 0 && given.MinRetryBackoff > 100*time.Millisecond {
		sched.Refuse("before go-redis 8, a backoff may be far below MinRetryBackoff, which is not " +
			"played; let the adapter make a client without that option")
	}
	options := *given
	return &options
}

func (c *Client) simWatch(tx *Tx, body func(*Tx) error, keys []string) error {
	return link.InSession([]any{body, tx}, func(s *link.Session) error {
		if tx.opt, tx.connPool = c.opt, (&simPool{pool: c.simPool().pool, session: s}); len(keys) > 0 {
			s.Result = tx.Watch(keys...).Err()
		}
		if s.Result == nil {
			s.Result = body(tx)
		}
		_ = tx.Close() // The real Watch ignores this error too.
		return s.Result
	})
}
