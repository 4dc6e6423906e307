//go:build scrutineer

//scrutineer:if statusCmd.readReply(rd); err != nil && !isRedisError(err)

package redis

func init() { simKeepsQueueErrors = false }
