// This file converts values. They travel in PostgreSQL's text format, but a timestamp near the
// present travels as its distance from now.

package link

import (
	"encoding/hex"
	"encoding/json"
	"math"
	"regexp"
	"strings"
	"time"
	"unicode/utf8"

	"scrutineer/clock"
	"scrutineer/sched"
)

// These are the OIDs of some types.
const (
	Bool, Bytea, Char, Int8, Int2, Int4, Text = 16, 17, 18, 20, 21, 23, 25
	Float4, Float8, Bpchar, Varchar           = 700, 701, 1042, 1043
	Date, Time, Timestamp, Timestamptz        = 1082, 1083, 1114, 1184
)

// Bytes is an argument that is meant literally if its parameter is a bytea, and else as a text.
type Bytes string

// A Column has a name and the OID of its type.
type Column struct {
	Name string
	Type uint32
}

// UnmarshalJSON reads a pair.
func (c *Column) UnmarshalJSON(text []byte) error {
	return json.Unmarshal(text, &[2]any{&c.Name, &c.Type})
}

func argumentsOnWire(args []any) []any {
	all := make([]any, len(args))
	for i, one := range args {
		switch value := one.(type) {
		case time.Time:
			all[i] = TextOf(value, Timestamptz)
			if fromNow, isNear := clock.ToStore(value); isNear {
				all[i] = map[string]any{"now": fromNow.Round(time.Millisecond).Seconds(), "form": "aware"}
			}
		case Bytes:
			all[i] = bytesOnWire(string(value))
		case string:
			if all[i] = value; !utf8.ValidString(value) || strings.Contains(value, "\x00") {
				sched.Refuse("this argument is not a text in UTF-8; only a bytea can hold it")
			}
		}
	}
	return all
}

// Without a backslash, a bytea reads like a text, so the store need not ask for the type.
func bytesOnWire(bytes string) any {
	if !utf8.ValidString(bytes) || strings.Contains(bytes, "\x00") {
		return `\x` + hex.EncodeToString([]byte(bytes))
	} else if strings.Contains(bytes, `\`) {
		return map[string]string{"bytes": bytes}
	}
	return bytes
}

func readTimestamps(rows [][]any, age time.Duration) {
	for _, row := range rows {
		for i := range row {
			if stamp, ok := row[i].(map[string]any); ok {
				milliseconds := time.Duration(math.Round(stamp["now"].(float64) * 1000))
				row[i] = clock.FromStore(milliseconds*time.Millisecond - age)
			}
		}
	}
}

// TextOf returns a time as the server prints it in a column of this type.
func TextOf(t time.Time, oid uint32) string {
	text := t.UTC().Format("2006-01-02 15:04:05.999999")
	if oid == Timestamp {
		return text
	}
	return text + "+00"
}

// TimeIn reads a date, a time or a timestamp in the text format.
func TimeIn(text string) (_ time.Time, isTime bool) {
	for _, layout := range []string{"2006-01-02 15:04:05", "2006-01-02", "15:04:05"} {
		for _, zone := range []string{"Z07", "Z07:00", "Z07:00:00", ""} {
			if t, err := time.Parse(layout+zone, text); err == nil {
				return t.UTC(), true
			}
		}
	}
	return time.Time{}, false
}

var firstWord = regexp.MustCompile(`(?m)^[\s(]*([A-Za-z]+)`)

// verbOf names a call in a trace, as in "calls UPDATE at the store".
func verbOf(statement Statement) string {
	if statement.IsPrepare {
		return "Prepare"
	} else if match := firstWord.FindStringSubmatch(statement.SQL); match != nil {
		return strings.ToUpper(match[1])
	}
	return "Ping"
}
