// Package probe uses the real drivers. It runs both on a plain server and under Scrutineer, and a
// test compares what it sees.
package probe

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/lib/pq"
)

var ctx = context.Background()

// A Client is a pool, one of its connections, or a transaction.
type Client interface {
	Exec(text string, args ...any) string
	Query(text string, args ...any) string
	Prepared(text string, args ...any) string
	Begin(isolation string) (Client, string)
	Pin() Client
	// End commits or rolls back a transaction, and closes anything else.
	End(commits bool) string
}

// Open takes "postgres" for lib/pq, "pgx" for pgx under database/sql, and "pgxpool".
func Open(kind, dsn string) Client {
	if kind == "pgxpool" {
		return native{must(pgxpool.New(ctx, dsn))}
	}
	return standard{must(sql.Open(kind, dsn))}
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// Scrutineer leaves out a detail that quotes a timestamp.
func detail(text string) string {
	if strings.HasPrefix(text, "Failing row") {
		return ""
	}
	return text
}

func errorText(err error) string {
	var ofPQ *pq.Error
	var ofPGX *pgconn.PgError
	switch {
	case err == nil:
		return "ok"
	case errors.As(err, &ofPQ):
		return fmt.Sprint("pq ", ofPQ.Code, ofPQ.Constraint, " ", detail(ofPQ.Detail), " ", err)
	case errors.As(err, &ofPGX):
		return fmt.Sprint("pgx ", ofPGX.Code, ofPGX.ConstraintName, " ", detail(ofPGX.Detail), " ", err)
	case errors.Is(err, driver.ErrBadConn):
		return "bad connection"
	}
	return fmt.Sprintf("%v; safe to retry: %v", err, pgconn.SafeToRetry(err))
}

// rowText has the type of each value. A time in the next days is given in hours from now.
func rowText(values []any) (text string) {
	for _, one := range values {
		if t, ok := one.(time.Time); ok && t.Year() < 2010 {
			text += t.UTC().Format(time.RFC3339Nano) + " "
		} else if ok {
			hours := 0
			for t.After(time.Now().Add(time.Duration(hours) * time.Hour)) {
				hours++
			}
			text += fmt.Sprintf("now+%dh ", hours)
		} else {
			text += fmt.Sprintf("%T:%[1]v ", one)
		}
	}
	return "(" + text + ")"
}

// ---- database/sql

type standard struct {
	on interface {
		ExecContext(context.Context, string, ...any) (sql.Result, error)
		QueryContext(context.Context, string, ...any) (*sql.Rows, error)
		PrepareContext(context.Context, string) (*sql.Stmt, error)
	}
}

func (s standard) Exec(text string, args ...any) string {
	result, err := s.on.ExecContext(ctx, text, args...)
	if err != nil {
		return errorText(err)
	}
	count, err := result.RowsAffected()
	return fmt.Sprint(count, " ", errorText(err))
}

func standardRows(rows *sql.Rows, err error) (text string) {
	if err != nil {
		return errorText(err)
	}
	defer rows.Close()
	for rows.Next() {
		values := make([]any, len(must(rows.Columns())))
		pointers := make([]any, len(values))
		for i := range values {
			pointers[i] = &values[i]
		}
		text += errorText(rows.Scan(pointers...)) + rowText(values)
	}
	return text + errorText(rows.Err())
}

func (s standard) Query(text string, args ...any) string {
	return standardRows(s.on.QueryContext(ctx, text, args...))
}

func (s standard) Prepared(text string, args ...any) string {
	statement, err := s.on.PrepareContext(ctx, text)
	if err != nil {
		return errorText(err)
	}
	defer statement.Close()
	return standardRows(statement.QueryContext(ctx, args...))
}

func (s standard) Begin(isolation string) (Client, string) {
	levels := map[string]sql.IsolationLevel{
		"repeatable read": sql.LevelRepeatableRead, "serializable": sql.LevelSerializable}
	tx, err := s.on.(interface {
		BeginTx(context.Context, *sql.TxOptions) (*sql.Tx, error)
	}).BeginTx(ctx, &sql.TxOptions{Isolation: levels[isolation]})
	if err != nil {
		return nil, errorText(err)
	}
	return standard{tx}, "ok"
}

func (s standard) Pin() Client { return standard{must(s.on.(*sql.DB).Conn(ctx))} }

func (s standard) End(commits bool) string {
	if tx, ok := s.on.(*sql.Tx); ok && commits {
		return errorText(tx.Commit())
	} else if ok {
		return errorText(tx.Rollback())
	}
	return errorText(s.on.(interface{ Close() error }).Close())
}

// ---- pgx

type native struct {
	on interface {
		Exec(context.Context, string, ...any) (pgconn.CommandTag, error)
		Query(context.Context, string, ...any) (pgx.Rows, error)
		SendBatch(context.Context, *pgx.Batch) pgx.BatchResults
	}
}

func (n native) Exec(text string, args ...any) string {
	tag, err := n.on.Exec(ctx, text, args...)
	return tag.String() + " " + errorText(err)
}

func nativeRows(rows pgx.Rows, err error) (text string) {
	if err != nil {
		return errorText(err)
	}
	defer rows.Close()
	for rows.Next() {
		text += rowText(must(rows.Values()))
	}
	return text + errorText(rows.Err())
}

func (n native) Query(text string, args ...any) string {
	return nativeRows(n.on.Query(ctx, text, args...))
}

// Prepared sends a batch, since pgx prepares each statement anyway.
func (n native) Prepared(text string, args ...any) string {
	batch := &pgx.Batch{}
	batch.Queue(text, args...)
	batch.Queue("SELECT 1")
	results := n.on.SendBatch(ctx, batch)
	return nativeRows(results.Query()) + " " + errorText(results.Close())
}

func (n native) Begin(isolation string) (Client, string) {
	tx, err := n.on.(interface {
		BeginTx(context.Context, pgx.TxOptions) (pgx.Tx, error)
	}).BeginTx(ctx, pgx.TxOptions{IsoLevel: pgx.TxIsoLevel(isolation)})
	if err != nil {
		return nil, errorText(err)
	}
	return native{tx}, "ok"
}

// forget closes all statements that pgx has prepared on this connection.
func (n native) forget() string {
	return errorText(n.on.(*pgxpool.Conn).Conn().DeallocateAll(ctx))
}

func (n native) Pin() Client { return native{must(n.on.(*pgxpool.Pool).Acquire(ctx))} }

func (n native) End(commits bool) string {
	switch on := n.on.(type) {
	case pgx.Tx:
		if commits {
			return errorText(on.Commit(ctx))
		}
		return errorText(on.Rollback(ctx))
	case *pgxpool.Conn:
		on.Release()
	case *pgxpool.Pool:
		on.Close()
	}
	return "ok"
}
