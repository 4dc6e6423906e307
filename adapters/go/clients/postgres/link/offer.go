// Package link has what all clients of PostgreSQL share: a connection, and the values that travel
// on it. Scrutineer itself plays the server; see programs/stores/postgres/statements.h.
package link

import (
	"strings"
	"time"

	"scrutineer/datastore"
	"scrutineer/jsonbuf"
	"scrutineer/node"
	"scrutineer/program"
	"scrutineer/sched"
)

// Name selects this store, as in sim.UsePostgres.
const Name = "Postgres"

// A longer limit on the age of a connection would multiply the states by its length.
const lifetimeTicksMax = 30

// HasDriver is set if the code links a driver. A package may leave that to its main package, and
// then gets ours, which has no sockets.
var HasDriver bool

func init() {
	program.PoolPaths = []string{"rewritten/database/sql", "github.com/jackc/"}
	datastore.Offer(datastore.Client{Name: Name, TakesSQL: true, Describe: describe,
		LacksClient: func() bool { return !HasDriver },
		Hides: strings.Fields(
			"connection session options types columns parameters earlier form position hint detail"),
		Assumes: []string{
			"in a search, a connection opens at once, and only a call on it can fail",
			"in a search, a pool's limits on the age of a connection never run out if they are above " +
				"30 ticks",
			"the code compares no two timestamps from different replies once both are older than " +
				"the memory"},
		ServerErrors: "a failed call may also be a reset connection, which is not repeated",
		ErrorTexts:   []string{"bad connection", "unexpected EOF", "conn closed", "connection reset"}})
}

func describe(o datastore.Options) jsonbuf.Object {
	return jsonbuf.Object{"schema": o.Schema, "migrations": o.Migrations, "view": o.View}
}

// Lifetime returns the limit that a pool is to apply to the age of its connections; 0 means none.
func Lifetime(limit time.Duration) time.Duration {
	if !sched.IsLoading() && !node.Current.IsSimulated && limit > lifetimeTicksMax*datastore.Tick() {
		return 0
	}
	return limit
}
