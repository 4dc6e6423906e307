// This file describes go-redis, which is patched but not rewritten. The lock libraries that build
// on it are rewritten.

package patch

import (
	"go/ast"

	"scrutineer/rewriter/query"
)

const (
	GoRedis8 = "github.com/go-redis/redis/v8"
	GoRedis9 = "github.com/redis/go-redis/v9"
	redsync  = "github.com/go-redsync/redsync/v4"
)

func redisClient() *Client {
	refused := map[string]string{
		GoRedis9 + ".NewMultiDBClient": "the store is one server; let the adapter pass in NewClient"}
	for _, name := range []string{"AutoPipeline", "AsyncAutoPipeline"} {
		const why = "it has goroutines of its own; let the adapter pass in the client itself"
		refused[GoRedis9+".Client."+name], refused[GoRedis9+".Client."+name+"WithOptions"] = why, why
	}
	return &Client{Name: "Redis", Refused: refused, NeedsMiniredis: true,
		Tested: []testedRange{{GoRedis9, "8", "9"}, {redsync, "4.8", "4"}},
		// Rewriting the telemetry hooks in extra/ would involve all of OpenTelemetry.
		NotRewritten: []string{GoRedis8 + "/...", GoRedis9 + "/...",
			"github.com/go-redis/redis/extra/...",
			"github.com/redis/go-redis/extra/..."},
		Rewritten:         []string{redsync + "/...", "github.com/bsm/redislock"},
		RewritesImporters: []string{GoRedis8, GoRedis9},
		Patches: map[string][]Patch{
			GoRedis8: goRedisPatches("redis/goredis/v8.go"),
			GoRedis9: goRedisPatches("redis/goredis/v9.go"),
			redsync: {{File: "redis/redsync/times.go", Replaces: "(*Redsync).NewMutex WithRetryDelay",
				AppliesIf: declares("Mutex.timeoutFactor"), RequiredFrom: "4.8"}},
		}}
}

func goRedisPatches(fileOfMajorVersion string) []Patch {
	return []Patch{
		{File: "redis/goredis/client.go",
			Replaces: `(*Client).Watch (*baseClient).Close (*baseClient).process
				(*baseClient).processPipeline (*baseClient).processTxPipeline`},
		{File: "redis/goredis/old_queues.go", AppliesIf: dropsQueueErrors},
		{File: "redis/goredis/refusals.go",
			Replaces: `NewClusterClient NewRing NewFailoverClient NewSentinelClient (*Client).pubSub
				(*Client).PoolStats`,
			ReplacesIfPresent: "NewFailoverClusterClient", RequiredFrom: "8.11"},
		{File: fileOfMajorVersion, Replaces: "NewClient"},
	}
}

// dropsQueueErrors reports whether this go-redis discards the error when the server refuses to
// queue a command of a transaction. Newer versions store that error in the command, with SetErr.
func dropsQueueErrors(d Declarations) bool {
	for _, name := range []string{"txPipelineReadQueued", "(*baseClient).txPipelineReadQueued"} {
		if d[name] != nil {
			return !query.Contains(d[name],
				func(s *ast.SelectorExpr) bool { return s.Sel.Name == "SetErr" })
		}
	}
	return false
}
