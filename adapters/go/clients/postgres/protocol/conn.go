// Package protocol is the socket of a real pgx. It reads the messages of PostgreSQL's protocol,
// turns them into calls of the store, and writes the replies as messages again.
//
// The state shows no buffer, since a timestamp cannot age in bytes. It shows the same messages as
// values instead.
package protocol

import (
	"context"
	"net"
	"os"
	"regexp"
	"strings"
	"time"

	"scrutineer/clients/postgres/link"
	"scrutineer/sched"
)

// A Conn is a net.Conn. It calls the store when its client reads and has nothing left to read.
type Conn struct {
	link     *link.Connection
	ctx      context.Context // The client's operation ends with this context.
	requests []request       // The client has written these messages.
	replies  []reply         // The client has not read these messages yet.
	row      []any           // The client has last read this row, and may still scan it.
	err      error           // The client gets this after the replies.

	// A client prepares a statement only once, so the state must show which ones it has.
	prepared   map[string]int
	statements map[string]*statement `state:"-"`
	bound      *link.Statement
	describes  bool // The client wants the columns of the bound statement.
	hasFailed  bool // An error makes the server skip all messages up to a Sync.
	isWrapped  bool // We have begun the transaction in which a batch runs.

	input, output []byte `state:"-"`
}

type statement struct {
	sql         string
	types       []uint32
	description *link.Reply
	isKept      bool // A real server would still have it.
}

// Watch lets the next calls end with this context, or with none if it is nil.
func (c *Conn) Watch(ctx context.Context) { c.ctx = ctx }

// Cancel asks the server to end a statement that waits for a lock.
func (c *Conn) Cancel() { c.link.Cancel() }

// Close ends the session. After an error, the real pgx closes its socket only later, so a further
// read gets the same error.
func (c *Conn) Close() error {
	if c.link != nil {
		c.link.Close()
	}
	if *c = (Conn{link: c.link, err: c.err}); c.err == nil {
		c.err = net.ErrClosed
	}
	return nil
}

// LocalAddr returns a made-up address.
func (*Conn) LocalAddr() net.Addr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)} }

// RemoteAddr returns a made-up address.
func (*Conn) RemoteAddr() net.Addr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 5432} }

// SetDeadline does nothing; see Watch.
func (*Conn) SetDeadline(time.Time) error { return nil }

// SetReadDeadline does nothing; see Watch.
func (*Conn) SetReadDeadline(time.Time) error { return nil }

// SetWriteDeadline does nothing; see Watch.
func (*Conn) SetWriteDeadline(time.Time) error { return nil }

// Write never waits.
func (c *Conn) Write(bytes []byte) (int, error) {
	if c.err == net.ErrClosed {
		return 0, c.err
	}
	for c.input = append(c.input, bytes...); c.takeMessage(); {
	}
	return len(bytes), nil
}

// Read returns at most one message, so that the client's own buffer holds no further row.
func (c *Conn) Read(bytes []byte) (int, error) {
	for len(c.output) == 0 && len(c.requests) > 0 && c.err == nil {
		next := c.requests[0]
		if c.requests = c.requests[1:]; !c.hasFailed || next.kind == 'S' {
			c.handle(next)
		}
	}
	if len(c.output) == 0 && len(c.replies) > 0 {
		c.output, c.row, c.replies = c.replies[0].encoded(), c.replies[0].row, c.replies[1:]
	} else if len(c.output) == 0 && c.err != nil {
		return 0, c.err
	} else if len(c.output) == 0 {
		sched.Refuse("in a search PostgreSQL never sends a notification; let the adapter replace " +
			"the function that waits for one, so that the code polls")
	}
	count := copy(bytes, c.output)
	c.output = c.output[count:]
	return count, nil
}

func (c *Conn) send(all ...reply) { c.replies = append(c.replies, all...) }

func (c *Conn) handle(r request) {
	switch r.kind {
	case 'Q':
		// The server never has our prepared statements, but pgx 5.5.0 closes them with SQL.
		name := strings.Trim(strings.TrimPrefix(r.statement.SQL, "deallocate "), `"`)
		if name != r.statement.SQL && c.statements[name] != nil && c.link.Status() != 'E' {
			c.forget(name)
			c.send(completion("DEALLOCATE"))
		} else {
			c.run(link.Statement{SQL: r.statement.SQL}, true)
		}
		c.sync()
	case 'P':
		c.parse(r)
	case 'B':
		c.bound, c.describes = &r.statement, false
		c.send(reply{kind: '2'})
	case 'D':
		c.describe(r)
	case 'E':
		c.execute()
	case 'C':
		if !r.isOfPortal {
			c.forget(r.name)
		}
		c.send(reply{kind: '3'})
	case 'S':
		c.sync()
	}
}

func (c *Conn) forget(name string) {
	if closed := c.statements[name]; closed != nil && c.prepared[closed.sql] > 0 {
		c.prepared[closed.sql]--
	}
	delete(c.statements, name)
}

// call returns nil after an error, which it passes on to the client.
func (c *Conn) call(statement link.Statement, onResult func(link.Result)) *link.Reply {
	ctx := c.ctx
	if ctx == nil {
		ctx = context.Background()
	}
	got, err := c.link.Run(ctx, statement, false)
	if c.err = err; err != nil && err == ctx.Err() {
		c.err = &net.OpError{Op: "read", Net: "tcp", Err: os.ErrDeadlineExceeded}
	}
	for _, result := range got.Results {
		onResult(result)
	}
	if got.Error != nil {
		c.send(errorReply(got.Error, err != nil))
	}
	if c.hasFailed = err != nil || got.Error != nil; c.hasFailed {
		return nil
	}
	return &got
}

func (c *Conn) run(statement link.Statement, describes bool) {
	c.call(statement, func(result link.Result) {
		if describes && result.Columns != nil || c.describes {
			c.send(description(result.Columns))
		}
		for _, row := range result.Rows {
			c.send(reply{kind: 'D', row: row, columns: result.Columns})
		}
		if result.Tag == "DEALLOCATE ALL" || result.Tag == "DISCARD ALL" {
			for _, one := range c.statements {
				one.isKept = false
			}
		}
		c.send(completion(result.Tag))
	})
}

func (c *Conn) command(sql string) { c.call(link.Statement{SQL: sql}, func(link.Result) {}) }

// A statement that is bound at once needs no call of its own.
func (c *Conn) parse(r request) {
	if r.isRepeated {
		// The server has to raise the error, since an error also fails the open transaction.
		c.command(`DO $do$BEGIN RAISE duplicate_prepared_statement USING MESSAGE = ` +
			`$text$prepared statement "` + r.name + `" already exists$text$; END$do$`)
		return
	}
	if r.name != "" || len(c.requests) == 0 || c.requests[0].kind != 'B' {
		r.statement.IsPrepare = true
		description := c.call(r.statement, func(link.Result) {})
		if description == nil {
			delete(c.statements, r.name)
			return
		}
		c.statements[r.name] = &statement{r.statement.SQL, r.statement.Types, description, true}
		c.prepared[r.statement.SQL] = 1
	}
	c.send(reply{kind: '1'})
}

func (c *Conn) describe(r request) {
	if known := c.statements[r.name]; r.isOfPortal {
		c.describes = true
	} else if known != nil && known.description != nil {
		c.send(reply{kind: 't', types: known.description.Parameters},
			description(known.description.Results[0].Columns))
	}
}

var controlsTransaction = regexp.MustCompile(`(?i)^\s*(begin|start|commit|end|rollback|abort)\b`)

// The statements of a batch run in one transaction, but each is a call of its own here.
func (c *Conn) execute() {
	count, hasOwn := 1, controlsTransaction.MatchString(c.bound.SQL)
	for k := 0; k < len(c.requests) && c.requests[k].kind != 'S'; k++ {
		if later := c.requests[k]; later.kind == 'B' {
			count, hasOwn = count+1, hasOwn || controlsTransaction.MatchString(later.statement.SQL)
		}
	}
	if count > 1 && !hasOwn && c.link.Status() == 'I' {
		c.isWrapped = true
		c.command("BEGIN")
	}
	if !c.hasFailed {
		c.run(*c.bound, false)
	}
	c.bound, c.describes = nil, false
}

func (c *Conn) sync() {
	if c.isWrapped && c.err == nil {
		c.command("COMMIT") // The server rolls a failed transaction back.
	}
	if c.hasFailed, c.isWrapped = false, false; c.err == nil {
		c.send(reply{kind: 'Z', texts: []string{string(c.link.Status())}})
	}
}
