// This file describes the clients for the build that runs them whole, on simulated sockets. That
// build takes any version, so it names no function unless it has to. It needs no entry for a
// library that is not listed here.

package patch

// Whole returns the description of a store's clients, or nil. `ownCode` is the text of the user's
// packages, and `imported` lists all that they import.
func Whole(store, ownCode string, imported []string) *Client {
	c := &Client{Name: store}
	switch store {
	case "Redis":
		c.OfferedBy = "scrutineer/clients/redis/link"
		c.Rewritten = []string{GoRedis6 + "/...", "github.com/redis/go-redis/...", redigo, oldRedigo,
			redsync + "/...", "github.com/bsm/redislock"}
		// Rewriting these telemetry hooks would involve all of OpenTelemetry.
		c.NotRewritten = []string{"github.com/redis/go-redis/extra/...", GoRedis6 + "/extra/..."}
	case "Postgres":
		c.OfferedBy = "scrutineer/clients/postgres/link"
		c.Rewritten = []string{CopyOfSQL, LibPQ + "/...", "github.com/jackc/..."}
		// Each start would build the large tables of pgtype again.
		c.NotRewritten = []string{PGX + "/pgtype/...", "github.com/jackc/pgtype/...",
			"github.com/prometheus/..."}
	default:
		return nil
	}
	return c
}
