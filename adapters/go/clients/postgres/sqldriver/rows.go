// This file converts arguments and results as lib/pq does.

package sqldriver

import (
	"context"
	"database/sql/driver"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"scrutineer/clients/postgres/link"
)

func named(args []driver.Value) (all []driver.NamedValue) {
	for i, one := range args {
		all = append(all, driver.NamedValue{Ordinal: i + 1, Value: one})
	}
	return all
}

func argumentsOf(args []driver.NamedValue) (all []any) {
	for _, one := range args {
		all = append(all, argumentOf(one.Value))
	}
	return all
}

func argumentOf(given driver.Value) any {
	switch value := given.(type) {
	case nil, time.Time:
		return value
	case string:
		return link.Bytes(value)
	case []byte:
		if value == nil {
			return nil
		}
		return link.Bytes(value)
	case float64:
		return strconv.FormatFloat(value, 'f', -1, 64)
	}
	return fmt.Sprint(given)
}

type emptyResult struct{}

func (emptyResult) LastInsertId() (int64, error) {
	return 0, errors.New("no LastInsertId available after the empty statement")
}

func (emptyResult) RowsAffected() (int64, error) {
	return 0, errors.New("no RowsAffected available after the empty statement")
}

// resultOf reads a tag such as "INSERT 0 1" or "CREATE TABLE".
func resultOf(tag string) driver.Result {
	if tag == "" {
		return emptyResult{}
	}
	count, _ := strconv.Atoi(tag[strings.LastIndexByte(tag, ' ')+1:]) // Most tags have no count.
	return driver.RowsAffected(count)
}

type rows struct {
	results []link.Result // The first one loses each row that is read.
	conn    *conn
	ctx     context.Context
}

// newRows skips the commands that return no rows.
func newRows(results []link.Result, c *conn, ctx context.Context) *rows {
	made := &rows{conn: c, ctx: ctx}
	for _, one := range results {
		if one.Columns != nil {
			made.results = append(made.results, one)
		}
	}
	if made.results == nil {
		made.results = []link.Result{{}}
	}
	return made
}

func (r *rows) Columns() (names []string) {
	for _, one := range r.results[0].Columns {
		names = append(names, one.Name)
	}
	return names
}

func (r *rows) Close() error {
	r.conn.closeAfter(r.ctx)
	return nil
}

func (r *rows) HasNextResultSet() bool { return len(r.results) > 1 }

func (r *rows) NextResultSet() error {
	if !r.HasNextResultSet() {
		return io.EOF
	}
	r.results = r.results[1:]
	return nil
}

func (r *rows) Next(values []driver.Value) (err error) {
	result := &r.results[0]
	if len(result.Rows) == 0 {
		return io.EOF
	}
	for i := 0; i < len(values) && err == nil; i++ {
		values[i] = result.Rows[0][i]
		if text, ok := values[i].(string); ok {
			values[i], err = valueOf(text, result.Columns[i].Type)
		}
	}
	result.Rows = result.Rows[1:]
	return err
}

func valueOf(text string, oid uint32) (driver.Value, error) {
	switch oid {
	case link.Char, link.Bpchar, link.Varchar, link.Text:
		return text, nil
	case link.Bytea:
		return hex.DecodeString(strings.TrimPrefix(text, `\x`))
	case link.Bool:
		return text == "t", nil
	case link.Int2, link.Int4, link.Int8:
		return strconv.ParseInt(text, 10, 64)
	case link.Float4, link.Float8:
		return strconv.ParseFloat(text, 64)
	case link.Date, link.Time, link.Timestamp, link.Timestamptz:
		if t, isTime := link.TimeIn(text); isTime {
			return t, nil
		}
	}
	return []byte(text), nil
}
