//go:build scrutineer

// This patch refuses unsupported features inside the library, so indirect calls are refused too.

package redis

import (
	"scrutineer/clients/redis/link"
	"scrutineer/sched"
)

func simOneServer[T any](what string) *T {
	sched.Refuse(what + " is not supported: the store is one server, which never fails over; let " +
		"the adapter pass in redis.NewClient, or give the code one address")
	return nil
}

func NewClusterClient(*ClusterOptions) *ClusterClient {
	return simOneServer[ClusterClient]("a cluster of Redis")
}

func NewRing(*RingOptions) *Ring { return simOneServer[Ring]("a ring of Redis") }

func NewFailoverClient(*FailoverOptions) *Client { return simOneServer[Client]("Redis Sentinel") }

func NewFailoverClusterClient(*FailoverOptions) *ClusterClient {
	return simOneServer[ClusterClient]("Redis Sentinel")
}

func NewSentinelClient(*Options) *SentinelClient {
	return simOneServer[SentinelClient]("Redis Sentinel")
}

func (*Client) pubSub() *PubSub {
	sched.Refuse("a subscription of Redis is not supported: in a search the store only answers; " +
		link.Replace)
	return nil
}

func (*Client) PoolStats() *PoolStats {
	sched.Refuse("PoolStats is not supported, since the client has no connections; " + link.Replace)
	return nil
}
