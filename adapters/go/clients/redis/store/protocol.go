// This file defines the messages between a node and the store. They are JSON instead of RESP, so
// that people can read a trace, and so that Scrutineer finds the random tokens in them.

package store

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"
)

// A Command is one command of Redis. Its name is in capitals, and its strings are Escaped.
type Command struct {
	Name string `json:"type"`
	// Calls lists the script's commands for the reader of a trace.
	Calls  string   `json:"calls,omitempty"`
	Args   []string `json:"args,omitempty"`
	Script string   `json:"script,omitempty"`
	Digest string   `json:"-"` // The digest replaces the script in the state.
}

// A Call is one command, or EXEC with the commands of its transaction.
type Call struct {
	Command
	Commands []Command `json:"commands,omitempty"`
	Server   string    `json:"server"` // Server names the address and the database.
	// Rounds is -1, 0 or 1 if the call reads TTL; see execution.ttl.
	Rounds *int `json:"rounds,omitempty"`
	// Slot and Watch identify a watch. A node reuses its few slots, so the watches that failed calls
	// leave behind do not pile up. The token in Watch distinguishes a late call from the slot's
	// present user.
	Slot    int    `json:"slot,omitempty"`
	Watch   string `json:"watch,omitempty"`
	Extends bool   `json:"extends,omitempty"` // This WATCH adds keys to an existing watch.
}

// Parts returns the commands that the call runs.
func (c Call) Parts() []Command {
	if c.Name == "EXEC" {
		return c.Commands
	}
	return []Command{c.Command}
}

// A Reply answers a Call. Its value is null, a number, an Escaped string, a Failure, or a list of
// these.
type Reply struct {
	Type  string          `json:"type"`
	Value json.RawMessage `json:"value"`
}

// A Failure is an error of Redis.
type Failure struct {
	Text string `json:"error"`
}

const inHex = "hex:"

// Escaped turns any bytes into a string that JSON can carry.
func Escaped(bytes string) string {
	if utf8.ValidString(bytes) && !strings.HasPrefix(bytes, inHex) {
		return bytes
	}
	return inHex + hex.EncodeToString([]byte(bytes))
}

func unescaped(text string) string {
	if !strings.HasPrefix(text, inHex) {
		return text
	}
	bytes, _ := hex.DecodeString(text[len(inHex):]) // Escaped writes only valid hex.
	return string(bytes)
}

func allUnescaped(texts []string) (all []string) {
	for _, text := range texts {
		all = append(all, unescaped(text))
	}
	return all
}

// FromRESP reads a value that go-redis or miniredis has written in version 2 of the protocol.
func FromRESP(text string) any {
	value, _ := cutValue(text)
	return value
}

func cutValue(text string) (value any, rest string) {
	line, rest, _ := strings.Cut(text[1:], "\r\n")
	switch text[0] {
	case '+':
		return Escaped(line), rest
	case '-':
		return Failure{Escaped(line)}, rest
	}
	number, _ := strconv.ParseInt(line, 10, 64)
	switch {
	case text[0] == ':':
		return number, rest
	case number < 0:
		return nil, rest
	case text[0] == '$':
		return Escaped(rest[:number]), rest[number+2:]
	}
	list := make([]any, number)
	for i := range list {
		list[i], rest = cutValue(rest)
	}
	return list, rest
}

// Texts converts a list that FromRESP has returned, and that has only strings.
func Texts(list any) (all []string) {
	for _, part := range list.([]any) {
		all = append(all, part.(string))
	}
	return all
}

// ToRESP converts the value of a Reply. A status becomes a string, which go-redis reads the same
// way.
func ToRESP(value json.RawMessage) string {
	switch value[0] {
	case 'n':
		return "$-1\r\n"
	case '"':
		text := unescaped(decoded[string](value))
		return fmt.Sprintf("$%d\r\n%s\r\n", len(text), text)
	case '{':
		return "-" + unescaped(decoded[Failure](value).Text) + "\r\n"
	case '[':
		list := EachToRESP(value)
		return fmt.Sprintf("*%d\r\n%s", len(list), strings.Join(list, ""))
	}
	return ":" + string(value) + "\r\n"
}

// EachToRESP converts each element of a list. It returns nil for null.
func EachToRESP(list json.RawMessage) (all []string) {
	for _, part := range decoded[[]json.RawMessage](list) {
		all = append(all, ToRESP(part))
	}
	return all
}

func decoded[T any](text []byte) (value T) {
	if err := json.Unmarshal(text, &value); err != nil {
		panic(err)
	}
	return value
}

func encoded(value any) []byte {
	text, _ := json.Marshal(value) // Strings and numbers always marshal.
	return text
}
