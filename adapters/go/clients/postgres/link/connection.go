// This file sends statements to the store.

package link

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"os"
	"strconv"
	"syscall"
	"time"

	"scrutineer/datastore"
	"scrutineer/node"
	"scrutineer/program"
	"scrutineer/sched"
	"scrutineer/sim"
	"scrutineer/step"
)

// A Connection belongs to one goroutine at a time.
type Connection struct {
	options map[string]string
	// Only a connection with an open call or a session has a name. Idle connections then cannot be
	// told apart, which saves states.
	name     string
	session  string // The server has last described the session like this.
	isClosed bool
	// If the open call fails, it does so with ErrReset.
	wouldReset bool
}

// A Statement has several commands only if its Args are nil.
type Statement struct {
	SQL   string
	Args  []any // Each is nil, a string, a time.Time or Bytes.
	Types []uint32
	// IsPrepare asks only for the types of the parameters and the columns.
	IsPrepare bool
}

// A Result is what one command has returned.
type Result struct {
	Columns []Column // They are nil unless the command returns rows.
	Rows    [][]any  // Each value is nil, a string or a time.Time.
	Tag     string
}

// A Reply has a result for each command before the error.
type Reply struct {
	Results    []Result
	Parameters []uint32
	Error      map[string]string // The keys are "code", "message" and so on.
}

type reply struct {
	Type string
	Result
	Earlier    []Result
	Parameters []uint32
	Error      map[string]string
	Session    string

	Unsupported string
	SearchOnly  bool `json:"search_only"`
	Asks        map[string]any
}

// ErrReset is the error of a call on a connection that the other side has reset.
var ErrReset error = &net.OpError{Op: "read", Net: "tcp",
	Err: os.NewSyscallError("read", syscall.ECONNRESET)}

// Open returns a connection with these run-time parameters, such as search_path.
func Open(parameters map[string]string) *Connection {
	datastore.Require(Name)
	return &Connection{options: sessionOptions(parameters)}
}

// Status returns 'I' outside a transaction, 'T' inside one, and 'E' inside one that has failed.
func (c *Connection) Status() byte {
	return map[string]byte{"": 'I', "idle": 'I', "transaction": 'T', "failed": 'E'}[c.session]
}

type usedNames map[string]bool

func namesInUse() usedNames {
	names := datastore.Kept[usedNames]("connections")
	if *names == nil {
		*names = usedNames{}
	}
	return *names
}

func (c *Connection) takeName() {
	const namesMax = 16
	for k := 1; c.name == ""; k++ {
		if name := "c" + strconv.Itoa(k); k > namesMax {
			sched.Refuse("this node has more than 16 connections with a call, a transaction or a lock; " +
				"does it forget to end its transactions?")
		} else if !namesInUse()[name] {
			c.name, namesInUse()[name] = name, true
		}
	}
}

func (c *Connection) dropName() {
	delete(namesInUse(), c.name)
	c.name, c.session = "", ""
}

// Close ends the session, and a call that is under way.
func (c *Connection) Close() {
	if c.isClosed = true; c.name != "" {
		datastore.Close(c.name)
		c.dropName()
	}
}

// Cancel asks the server to end the statement if it waits for a lock.
func (c *Connection) Cancel() {
	if c.name != "" {
		datastore.Cancel(c.name)
	}
}

// Run waits for the reply. If the context ends first, it closes the connection, or with `cancels`
// it calls Cancel and goes on waiting. The connection is closed after each error, which is io.EOF,
// ErrReset or the context's. The reply may then still have the server's last words.
func (c *Connection) Run(ctx context.Context, statement Statement, cancels bool) (Reply, error) {
	// A failure frees the session's locks. A choice after it would be a step in which the node still
	// leads, so a session chooses beforehand.
	if c.session != "" && datastore.HasServerErrors() {
		c.wouldReset = sim.Pick("may_close", "may_reset") == "may_reset"
		defer func() { c.wouldReset = false }()
	}
	if c.isClosed { // Another goroutine may close the connection during that choice.
		return Reply{}, io.EOF
	}
	c.takeName()
	call := c.callFor(statement)
	body, age, err := datastore.AskOn(ctx, c.name, verbOf(statement), call, cancels)
	if ctx.Err() != nil && errors.Is(err, ctx.Err()) {
		c.Close()
		return Reply{}, err
	} else if err != nil {
		hasChoice := c.session == "" && datastore.HasServerErrors()
		c.isClosed = true
		if c.dropName(); c.wouldReset || hasChoice && sim.Pick("closed", "reset") == "reset" {
			return Reply{}, ErrReset
		}
		return Reply{}, io.EOF
	}
	return c.read(statement, body, age)
}

func (c *Connection) callFor(statement Statement) map[string]any {
	call := map[string]any{"type": "Query", "connection": c.name, "sql": statement.SQL}
	if statement.IsPrepare {
		call["type"] = "Prepare"
	}
	if statement.Args != nil {
		call["args"] = argumentsOnWire(statement.Args)
	}
	if len(statement.Types) > 0 {
		call["types"] = statement.Types
	}
	if len(c.options) > 0 {
		call["options"] = c.options
	}
	if c.session != "" {
		call["session"] = c.session
	}
	return call
}

func (c *Connection) read(statement Statement, body []byte, age time.Duration) (Reply, error) {
	var got reply
	sched.RefuseIf(json.Unmarshal(body, &got))
	if got.Unsupported != "" {
		sched.RefuseWith(&node.Refusal{Text: got.Unsupported, IsSearchOnly: got.SearchOnly,
			Asks: got.Asks})
	}
	if c.session = got.Session; c.session == "" {
		c.dropName()
	}
	made := Reply{Results: got.Earlier, Parameters: got.Parameters, Error: got.Error}
	if got.Type == "Lost" {
		c.isClosed = true
		return made, io.EOF
	} else if got.Error == nil {
		made.Results = append(made.Results, got.Result)
	} else {
		step.NoteFailedSQL(statement.SQL, program.UsersLines().Innermost())
	}
	for _, result := range made.Results {
		readTimestamps(result.Rows, age)
	}
	return made, nil
}
