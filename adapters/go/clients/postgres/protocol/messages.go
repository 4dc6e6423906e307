// This file reads and writes the bytes of messages. The chapter "Frontend/Backend Protocol" of
// PostgreSQL's manual defines them. The patches of pgx see to it that all values are texts.

package protocol

import (
	"bytes"
	"encoding/binary"
	"time"

	"scrutineer/clients/postgres/link"
	"scrutineer/lists"
	"scrutineer/sched"
)

// A request is a message of the client.
type request struct {
	kind       byte
	name       string `state:"-"` // The statement says all that matters.
	isOfPortal bool
	isRepeated bool // The connection has already prepared a statement of this name.
	statement  link.Statement
}

type reader []byte

func (r *reader) take(count int) []byte {
	taken := (*r)[:count]
	*r = (*r)[count:]
	return taken
}

func (r *reader) short() int { return int(binary.BigEndian.Uint16(r.take(2))) }
func (r *reader) long() int  { return int(int32(binary.BigEndian.Uint32(r.take(4)))) }

func (r *reader) text() string {
	text := r.take(bytes.IndexByte(*r, 0) + 1)
	return string(text[:len(text)-1])
}

// takeMessage reports whether the input had a whole message. The first one has no kind.
func (c *Conn) takeMessage() bool {
	head := 5
	if c.link == nil {
		head = 4
	}
	if len(c.input) < head {
		return false
	}
	end := head - 4 + int(binary.BigEndian.Uint32(c.input[head-4:]))
	if len(c.input) < end {
		return false
	}
	kind, body := c.input[0], reader(c.input[head:end])
	if c.input = c.input[end:]; c.link == nil {
		c.start(body)
	} else {
		c.requests = append(c.requests, c.requestIn(kind, body))
	}
	return true
}

func (c *Conn) start(body reader) {
	parameters := map[string]string{}
	body.long()
	for name := body.text(); name != ""; name = body.text() {
		parameters[name] = body.text()
	}
	c.link = link.Open(parameters)
	c.prepared, c.statements = map[string]int{}, map[string]*statement{}
	c.send(reply{kind: 'R', types: []uint32{0}})
	for _, pair := range [][]string{{"server_version", "15.0"}, {"client_encoding", "UTF8"},
		{"standard_conforming_strings", "on"}, {"TimeZone", "UTC"}, {"integer_datetimes", "on"}} {
		c.send(reply{kind: 'S', texts: pair})
	}
	c.send(reply{kind: 'K', types: []uint32{1, 1}})
	c.sync()
}

func (c *Conn) requestIn(kind byte, body reader) request {
	r := request{kind: kind}
	switch kind {
	case 'Q':
		r.statement.SQL = body.text()
	case 'P':
		r.name, r.statement.SQL = body.text(), body.text()
		for count := body.short(); count > 0; count-- {
			r.statement.Types = append(r.statement.Types, uint32(body.long()))
		}
		if r.isRepeated = c.keeps(r.name); !r.isRepeated {
			c.statements[r.name] = &statement{sql: r.statement.SQL, types: r.statement.Types}
		}
	case 'B':
		body.text()
		r.statement = c.boundIn(body)
	case 'D', 'C':
		r.isOfPortal, r.name = body.take(1)[0] == 'P', body.text()
	case 'E', 'S', 'H', 'X':
	default:
		sched.Refuse("COPY is not played; use INSERT or SELECT")
	}
	return r
}

// keeps says whether the server still has this named statement after the requests so far.
func (c *Conn) keeps(name string) bool {
	for _, one := range c.requests {
		if one.kind == 'C' && !one.isOfPortal && one.name == name {
			return false
		}
	}
	return name != "" && c.statements[name] != nil && c.statements[name].isKept
}

func requireTexts(body *reader) {
	for count := body.short(); count > 0; count-- {
		if body.short() != 0 {
			sched.Refuse("only the text format of values is played; leave out the binary format")
		}
	}
}

func (c *Conn) boundIn(body reader) link.Statement {
	known := c.statements[body.text()]
	if known == nil {
		sched.Refuse("this connection has not prepared the statement")
	}
	types := known.types
	if known.description != nil {
		types = known.description.Parameters
	}
	requireTexts(&body)
	args := make([]any, body.short())
	for i := range args {
		size := body.long()
		if size < 0 {
			continue
		}
		text := string(body.take(size))
		mayBeTime := i >= len(types) ||
			lists.Has([]uint32{0, link.Timestamp, link.Timestamptz}, types[i])
		if args[i] = text; mayBeTime && len(text) >= len("2006-01-02 15:04:05") {
			if t, isTime := link.TimeIn(text); isTime {
				args[i] = t
			}
		}
	}
	requireTexts(&body)
	return link.Statement{SQL: known.sql, Args: args, Types: known.types}
}

// A reply is a message of the server.
type reply struct {
	kind    byte
	texts   []string
	types   []uint32
	columns []link.Column
	row     []any
}

func description(columns []link.Column) reply {
	if columns == nil {
		return reply{kind: 'n'}
	}
	return reply{kind: 'T', columns: columns}
}

func completion(tag string) reply {
	if tag == "" {
		return reply{kind: 'I'}
	}
	return reply{kind: 'C', texts: []string{tag}}
}

var letters = map[string]string{"code": "C", "message": "M", "detail": "D", "hint": "H",
	"position": "P", "schema": "s", "table": "t", "column": "c", "datatype": "d", "constraint": "n"}

func errorReply(fields map[string]string, isFatal bool) reply {
	texts := []string{"SERROR", "VERROR"}
	if isFatal {
		texts = []string{"SFATAL", "VFATAL"}
	}
	for _, name := range lists.SortedKeys(fields) {
		texts = append(texts, letters[name]+fields[name])
	}
	return reply{kind: 'E', texts: append(texts, "")}
}

func (r reply) encoded() []byte {
	order := binary.BigEndian
	all := []byte{r.kind, 0, 0, 0, 0}
	if r.kind == 't' || r.kind == 'T' || r.kind == 'D' {
		all = order.AppendUint16(all, uint16(len(r.types)+len(r.columns)))
	}
	for _, one := range r.types {
		all = order.AppendUint32(all, one)
	}
	for _, one := range r.texts {
		if all = append(all, one...); r.kind != 'Z' {
			all = append(all, 0)
		}
	}
	for i, column := range r.columns {
		if r.kind == 'D' {
			all = appendValue(all, r.row[i], column.Type)
			continue
		}
		// The column belongs to no table, has no fixed size or modifier, and is a text.
		all = order.AppendUint32(append(append(all, column.Name...), 0, 0, 0, 0, 0, 0, 0), column.Type)
		all = append(all, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0, 0)
	}
	order.PutUint32(all[1:], uint32(len(all)-1))
	return all
}

func appendValue(all []byte, value any, oid uint32) []byte {
	text, _ := value.(string)
	if t, isTime := value.(time.Time); isTime {
		text = link.TextOf(t, oid)
	} else if value == nil {
		return append(all, 0xff, 0xff, 0xff, 0xff)
	}
	return append(binary.BigEndian.AppendUint32(all, uint32(len(text))), text...)
}
