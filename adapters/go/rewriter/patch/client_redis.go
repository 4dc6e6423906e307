// This file describes go-redis, which is patched but not rewritten. The lock libraries that build
// on it are rewritten, and so is redigo, whose pool has locks and a clock.

package patch

import (
	"go/ast"

	"scrutineer/rewriter/query"
)

const (
	GoRedis6  = "github.com/go-redis/redis"
	GoRedis7  = "github.com/go-redis/redis/v7"
	GoRedis8  = "github.com/go-redis/redis/v8"
	GoRedis9  = "github.com/redis/go-redis/v9"
	redigo    = "github.com/gomodule/redigo/redis"
	oldRedigo = "github.com/garyburd/redigo/redis"
	redsync   = "github.com/go-redsync/redsync/v4"
)

// RedisPaths lists the packages that talk to the server.
var RedisPaths = []string{GoRedis6, GoRedis7, GoRedis8, GoRedis9, redigo, oldRedigo}

func redisClient() *Client {
	refused := map[string]string{
		GoRedis9 + ".NewMultiDBClient": "the store is one server; let the adapter pass in NewClient"}
	for _, name := range []string{"AutoPipeline", "AsyncAutoPipeline"} {
		const why = "it has goroutines of its own; let the adapter pass in the client itself"
		refused[GoRedis9+".Client."+name], refused[GoRedis9+".Client."+name+"WithOptions"] = why, why
	}
	old, watch := goRedisFile("old", ""), goRedisFile("watch", "(*Client).Watch")
	process := goRedisFile("process",
		"(*baseClient).process (*baseClient).processPipeline (*baseClient).processTxPipeline")
	connections := []Patch{{File: "redis/redigo/conn.go", Replaces: "Dial",
		ReplacesIfPresent: "DialContext", AppliesIf: declares("dialOptions.dialer")}}
	return &Client{Name: "Redis", Refused: refused, Entries: RedisPaths,
		Tested: []testedRange{{GoRedis9, "8", "9"}, {redsync, "4.8", "4"}},
		// Rewriting the telemetry hooks in extra/ would involve all of OpenTelemetry.
		NotRewritten: []string{GoRedis6 + "/...", GoRedis9 + "/...",
			"github.com/redis/go-redis/extra/..."},
		Rewritten:         []string{redsync + "/...", "github.com/bsm/redislock", redigo, oldRedigo},
		RewritesImporters: RedisPaths,
		Relocated:         "pool proto",
		Patches: map[string][]Patch{
			GoRedis6: onlyWith("(*Client).SetLimiter", goRedisPatches(old,
				goRedisFile("v6", `NewClient (*Client).Watch (*baseClient).defaultProcess
					(*baseClient).defaultProcessPipeline (*baseClient).defaultProcessTxPipeline`))),
			GoRedis7: onlyWith("wrapMultiExec", goRedisPatches(old, process,
				goRedisFile("v7", "NewClient (*Client).WatchContext"))),
			GoRedis8:  goRedisPatches(goRedisFile("v8", "NewClient"), process, watch),
			GoRedis9:  goRedisPatches(goRedisFile("v9", "NewClient"), process, watch),
			redigo:    connections,
			oldRedigo: connections,
			redsync: {{File: "redis/redsync/times.go", Replaces: "(*Redsync).NewMutex WithRetryDelay",
				AppliesIf: declares("Mutex.timeoutFactor"), RequiredFrom: "4.8"}},
		}}
}

func goRedisFile(name, replaces string) Patch {
	return Patch{File: "redis/goredis/" + name + ".go", Replaces: replaces}
}

func goRedisPatches(ofMajorVersion ...Patch) []Patch {
	return append([]Patch{
		goRedisFile("client", "(*baseClient).Close"),
		{File: "redis/goredis/old_queues.go", AppliesIf: dropsQueueErrors},
		{File: "redis/goredis/refusals.go",
			Replaces: `NewClusterClient NewRing NewFailoverClient NewSentinelClient (*Client).pubSub
				(*Client).PoolStats`,
			ReplacesIfPresent: "NewFailoverClusterClient", RequiredFrom: "8.11"},
	}, ofMajorVersion...)
}

// onlyWith leaves an early release without this declaration as it is, so that its dial is refused.
func onlyWith(name string, all []Patch) []Patch {
	for i := range all {
		all[i].AppliesIf = declares(name)
	}
	return all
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
