//go:build scrutineer

// This file holds the parts of the patch that are specific to go-redis 8.

package redis

import (
	"context"

	"github.com/go-redis/redis/v8/internal/pool"
	"github.com/go-redis/redis/v8/internal/proto"

	"scrutineer/clients/redis/link"
)

type simPooler = pool.Pooler

const simPipelineFailsWithFirst = false

var simReader, simWriter = proto.NewReader(nil), proto.NewWriter

func NewClient(options *Options) *Client {
	return (&Client{baseClient: simBase(options)}).WithContext(context.Background())
}

func (*Options) simHeeds() link.Heeds { return link.HeedsAll }

func (*Options) simProtocol() int { return 2 }
