// Package sqldriver takes the place of lib/pq's connections. It also serves the name "postgres" in
// a package that leaves the import of the driver to its callers.
//
// lib/pq asks for the types of a statement before it runs it, which would double the calls of a
// search. So its own connections do not run, and tests/clients compares these with them.
package sqldriver

import (
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"

	"scrutineer/clients/postgres/link"
)

// A Library supplies what differs between the versions of lib/pq.
type Library struct {
	NewError               func(fields map[string]string, query string) error
	ErrInFailedTransaction error
	Checker                driver.NamedValueChecker // Old versions have none.
}

// Driver is used if the code imports no lib/pq.
type Driver struct{}

var withoutLibrary = &Library{
	NewError: func(fields map[string]string, _ string) error {
		return errors.New("pq: " + fields["message"])
	},
	ErrInFailedTransaction: errors.New("pq: could not complete operation in a failed transaction")}

// Open ignores the address in the name.
func (Driver) Open(name string) (driver.Conn, error) { return withoutLibrary.Open(name) }

// Open ignores the address in the name.
func (l *Library) Open(name string) (driver.Conn, error) {
	parameters, err := link.ParametersIn(name)
	if err != nil {
		return nil, err
	}
	return &conn{library: l, link: link.Open(parameters)}, nil
}

type conn struct {
	library     *Library `state:"-"`
	link        *link.Connection
	transaction context.Context // BeginTx has got this context.
	isBad       bool
}

func (c *conn) Close() error {
	c.isBad = true
	c.link.Close()
	return nil
}

func (c *conn) IsValid() bool { return !c.isBad }

func (c *conn) ResetSession(context.Context) error {
	if c.isBad {
		return driver.ErrBadConn
	}
	return nil
}

func (c *conn) CheckNamedValue(value *driver.NamedValue) error {
	if c.library.Checker == nil {
		return driver.ErrSkip
	}
	return c.library.Checker.CheckNamedValue(value)
}

// closeAfter gives up a connection whose context has ended, since its cancel may hit a later call.
func (c *conn) closeAfter(ctx context.Context) {
	if ctx != nil && ctx.Err() != nil {
		_ = c.Close()
	}
}

// The end of a context only asks the server to cancel. So on a slow network, the call lasts as long
// as it would without a deadline.
func (c *conn) run(ctx context.Context, statement link.Statement) (link.Reply, error) {
	if c.closeAfter(c.transaction); c.isBad {
		return link.Reply{}, driver.ErrBadConn
	} else if ctx.Done() == nil && c.transaction != nil {
		ctx = c.transaction
	}
	reply, err := c.link.Run(ctx, statement, true)
	if c.isBad = err != nil; err == io.EOF {
		err = driver.ErrBadConn
	} else if reply.Error != nil {
		err = c.library.NewError(reply.Error, statement.SQL)
	}
	return reply, err
}

func (c *conn) exec(ctx context.Context, statement link.Statement) (driver.Result, error) {
	reply, err := c.run(ctx, statement)
	if err != nil {
		return nil, err
	}
	return resultOf(reply.Results[len(reply.Results)-1].Tag), nil
}

func (c *conn) ExecContext(ctx context.Context, sql string, args []driver.NamedValue,
) (driver.Result, error) {
	defer c.closeAfter(ctx)
	return c.exec(ctx, link.Statement{SQL: sql, Args: argumentsOf(args)})
}

func (c *conn) QueryContext(ctx context.Context, sql string, args []driver.NamedValue,
) (driver.Rows, error) {
	reply, err := c.run(ctx, link.Statement{SQL: sql, Args: argumentsOf(args)})
	if err != nil {
		c.closeAfter(ctx)
		return nil, err
	}
	return newRows(reply.Results, c, ctx), nil
}

func (c *conn) Ping(ctx context.Context) error {
	if _, err := c.ExecContext(ctx, ";", nil); err != nil {
		return driver.ErrBadConn
	}
	return nil
}

// ---- prepared statements

// The store prepares the statement again at each use, so closing it needs no call.
type stmt struct {
	conn       *conn
	sql        string
	parameters int
}

func (c *conn) Prepare(sql string) (driver.Stmt, error) {
	return c.PrepareContext(context.Background(), sql)
}

func (c *conn) PrepareContext(ctx context.Context, sql string) (driver.Stmt, error) {
	defer c.closeAfter(ctx)
	reply, err := c.run(ctx, link.Statement{SQL: sql, IsPrepare: true})
	if err != nil {
		return nil, err
	}
	return &stmt{c, sql, len(reply.Parameters)}, nil
}

func (s *stmt) Close() error  { return nil }
func (s *stmt) NumInput() int { return s.parameters }

func (s *stmt) ExecContext(ctx context.Context, args []driver.NamedValue) (driver.Result, error) {
	return s.conn.exec(ctx, link.Statement{SQL: s.sql, Args: argumentsOf(args)})
}

func (s *stmt) QueryContext(ctx context.Context, args []driver.NamedValue) (driver.Rows, error) {
	reply, err := s.conn.run(ctx, link.Statement{SQL: s.sql, Args: argumentsOf(args)})
	if err != nil {
		return nil, err
	}
	return newRows(reply.Results, s.conn, nil), nil
}

func (s *stmt) Exec(args []driver.Value) (driver.Result, error) {
	return s.ExecContext(context.Background(), named(args))
}

func (s *stmt) Query(args []driver.Value) (driver.Rows, error) {
	return s.QueryContext(context.Background(), named(args))
}

// ---- transactions

// The keys are values of sql.IsolationLevel.
var isolations = map[driver.IsolationLevel]string{0: "", 1: " ISOLATION LEVEL READ UNCOMMITTED",
	2: " ISOLATION LEVEL READ COMMITTED", 4: " ISOLATION LEVEL REPEATABLE READ",
	6: " ISOLATION LEVEL SERIALIZABLE"}

func (c *conn) Begin() (driver.Tx, error) {
	return c.BeginTx(context.Background(), driver.TxOptions{})
}

func (c *conn) BeginTx(ctx context.Context, options driver.TxOptions) (driver.Tx, error) {
	isolation, isKnown := isolations[options.Isolation]
	access := " READ WRITE"
	if options.ReadOnly {
		access = " READ ONLY"
	}
	if !isKnown {
		return nil, fmt.Errorf("pq: isolation level not supported: %d", options.Isolation)
	} else if c.link.Status() != 'I' {
		c.isBad = true
		return nil, errors.New("pq: unexpected transaction status idle in transaction")
	}
	begin := link.Statement{SQL: "BEGIN" + isolation + access}
	if _, err := c.run(context.Background(), begin); err != nil {
		return nil, err
	}
	c.transaction = ctx
	return c, nil
}

func (c *conn) Commit() error {
	if c.link.Status() != 'E' {
		return c.end("COMMIT")
	} else if err := c.Rollback(); err != nil {
		return err
	}
	return c.library.ErrInFailedTransaction
}

func (c *conn) Rollback() error { return c.end("ROLLBACK") }

func (c *conn) end(command string) error {
	_, err := c.run(context.Background(), link.Statement{SQL: command})
	c.closeAfter(c.transaction)
	c.transaction = nil
	return err
}
