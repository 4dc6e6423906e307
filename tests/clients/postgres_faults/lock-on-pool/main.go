package main

import (
	"context"
	"database/sql"
	"time"
)

var leads bool

type querier interface {
	QueryRowContext(context.Context, string, ...any) *sql.Row
}

// Without `pinned`, the pool hides a broken connection: the probe runs on a new one.
func campaign(db *sql.DB, pinned bool) {
	ctx, q := context.Background(), querier(db)
	if pinned {
		conn, err := db.Conn(ctx)
		if err != nil {
			return
		}
		defer conn.Close()
		q = conn
	}
	q.QueryRowContext(ctx, "SELECT pg_try_advisory_lock(7)").Scan(&leads)
	for leads {
		time.Sleep(2 * time.Second)
		leads = q.QueryRowContext(ctx, "SELECT 1").Scan(new(int)) == nil
	}
}

func main() {}
