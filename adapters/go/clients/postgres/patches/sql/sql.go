//go:build scrutineer

// This patch joins a copy of database/sql, which is rewritten with the user's code. So its pool,
// its retries and its transactions run as they are.

package sql

import (
	"database/sql/driver"
	"time"

	"scrutineer/clients/postgres/link"
	"scrutineer/clients/postgres/sqldriver"
	"scrutineer/sched"
	"scrutineer/state"
)

func init() {
	// Only statistics and the order of closing depend on the other fields.
	state.KeepOnly[DB]("connector", "mu", "freeConn", "connRequests", "numOpen", "openerCh", "closed",
		"maxIdleCount", "maxOpen", "maxLifetime", "maxIdleTime", "cleanerCh", "stop")
}

// Register keeps the drivers of packages that run as they are, since these register only once.
func Register(name string, d driver.Driver) {
	if sched.IsLoading() {
		sqldriver.Registered[name], link.HasDriver = d, true
	} else {
		real_Register(name, d)
	}
}

func Open(name, address string) (*DB, error) {
	if drivers[name] == nil && sqldriver.Registered[name] != nil {
		drivers[name] = sqldriver.Registered[name]
	} else if drivers[name] == nil && (name == "pgx" || name == "pgx/v5") {
		sched.Refuse(`no package registers the driver "pgx"; let the adapter import ` +
			`_ "github.com/jackc/pgx/v5/stdlib"`)
	}
	return real_Open(name, address)
}

// simNow leaves out an age that no limit reads, since it would multiply the states.
func simNow(limit time.Duration) (now time.Time) {
	if limit > 0 {
		now = time.Now()
	}
	return now
}

func (db *DB) SetConnMaxLifetime(limit time.Duration) {
	db.real_SetConnMaxLifetime(link.Lifetime(limit))
	db.beginAges()
}

func (db *DB) SetConnMaxIdleTime(limit time.Duration) {
	db.real_SetConnMaxIdleTime(link.Lifetime(limit))
	db.beginAges()
}

func (db *DB) beginAges() {
	for _, c := range db.freeConn {
		if c.createdAt.IsZero() {
			c.createdAt = simNow(db.maxLifetime)
		}
		if c.returnedAt.IsZero() {
			c.returnedAt = simNow(db.maxIdleTime)
		}
	}
}

// simKept makes an error only once, since a package that runs as it is may hold it.
func simKept(text string) error { return sqldriver.KeptError(text) }
