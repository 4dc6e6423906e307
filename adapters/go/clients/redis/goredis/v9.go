//go:build scrutineer

// This file holds the parts of the patch that are specific to go-redis 9.

package redis

import (
	"context"
	"reflect"

	"github.com/redis/go-redis/v9/internal/pool"
	"github.com/redis/go-redis/v9/internal/proto"

	"scrutineer/clients/redis/link"
	simstate "scrutineer/state"
)

type simPooler = pool.Pooler

const simPipelineFailsWithFirst = true

var simReader, simWriter = proto.NewReader(nil), proto.NewWriter

var _, simNamesDeadline = reflect.TypeOf((*pool.Conn)(nil)).Elem().FieldByName("deadlineReader")

// These hooks are the same in every client, so leaving them out of the state saves time.
func init() {
	for _, field := range []string{"hooksMixin.initial", "hooksState.initial", "hooks.dial"} {
		simstate.LeaveOut("github.com/redis/go-redis/v9." + field)
	}
}

// After a failed UNWATCH, go-redis asks for the connection to throw it away.
func (*simPool) Get(context.Context) (*pool.Conn, error) { return nil, ErrClosed }

func NewClient(options *Options) *Client {
	c := &Client{baseClient: simBase(options)}
	c.init()
	return c
}

func (o *Options) simHeeds() link.Heeds {
	if !o.ContextTimeoutEnabled || o.ReadTimeout < 0 {
		return link.HeedsNothing
	} else if simNamesDeadline {
		return link.NamesDeadline
	}
	return link.HeedsDeadline
}

func (o *Options) simProtocol() int {
	protocol := reflect.ValueOf(o).Elem().FieldByName("Protocol") // Early versions lack this field.
	if protocol.IsValid() && protocol.Int() == 2 {
		return 2
	}
	return 3
}
