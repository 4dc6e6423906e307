//go:build scrutineer

//scrutineer:if "github.com/redis/go-redis/v9/internal

package redis

import (
	"context"
	"reflect"

	"github.com/redis/go-redis/v9/internal/pool"
	"github.com/redis/go-redis/v9/internal/proto"

	"scrutineer/clients/redis/link"
)

type simPooler = pool.Pooler

var simReader, simWriter = proto.NewReader(nil), proto.NewWriter

// After a failed UNWATCH, go-redis asks for the connection to throw it away.
func (*simPool) Get(context.Context) (*pool.Conn, error) { return nil, ErrClosed }

func NewClient(options *Options) *Client {
	c := &Client{baseClient: simBase(options)}
	c.init()
	return c
}

func (o *Options) simHeeds() link.Heeds {
	if o.ContextTimeoutEnabled && o.ReadTimeout >= 0 {
		return link.HeedsDeadline
	}
	return link.HeedsNothing
}

func (o *Options) simHasRESP3() bool {
	protocol := reflect.ValueOf(o).Elem().FieldByName("Protocol") // the first versions lack it
	return !protocol.IsValid() || protocol.Int() != 2
}
