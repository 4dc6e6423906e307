//go:build scrutineer

// This patch applies to the versions of go-redis that discard the errors of queued commands.

package redis

func init() { simKeepsQueueErrors = false }
