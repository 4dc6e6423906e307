// go-redis runs as it is, above a patch. The libraries of locks on top of it are rewritten.

package patch

const (
	GoRedis8 = "github.com/go-redis/redis/v8"
	GoRedis9 = "github.com/redis/go-redis/v9"
	redsync  = "github.com/go-redsync/redsync/v4"
)

func init() {
	refused := map[string]string{
		GoRedis9 + ".NewMultiDBClient": "the store is one server; let the adapter pass in NewClient"}
	for _, name := range []string{"AutoPipeline", "AsyncAutoPipeline"} {
		const why = "it has goroutines of its own; let the adapter pass in the client itself"
		refused[GoRedis9+".Client."+name], refused[GoRedis9+".Client."+name+"WithOptions"] = why, why
	}
	Clients = append(Clients, &Client{Name: "Redis", Refused: refused, NeedsMiniredis: true,
		Tested: []testedRange{{GoRedis9, "8", "9"}, {redsync, "4.8", "4"}},
		// The hooks for telemetry would bring in all of OpenTelemetry.
		NotRewritten: []string{GoRedis8 + "/...", GoRedis9 + "/...",
			"github.com/go-redis/redis/extra/...",
			"github.com/redis/go-redis/extra/..."},
		Rewritten:         []string{redsync + "/...", "github.com/bsm/redislock"},
		RewritesImporters: []string{GoRedis8, GoRedis9},
		Patches: map[string]string{GoRedis8: "redis/goredis", GoRedis9: "redis/goredis",
			redsync: "redis/redsync"}})
}
