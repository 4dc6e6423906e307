// Package jsonbuf appends JSON to byte slices, and reads it. Every request and answer is JSON, and
// encoding/json would take most of the time of a step.
package jsonbuf

import (
	"encoding/hex"
	"encoding/json"
	"strconv"
	"unicode/utf8"
)

// Object is a JSON object.
type Object = map[string]any

// Key appends the name of a member and its colon.
func Key(text []byte, name string) []byte { return append(String(text, name), ':') }

// Member appends a name and a value. The value must be one that encoding/json can marshal.
func Member(text []byte, name string, value any) []byte {
	quoted, _ := json.Marshal(value)
	return append(Key(text, name), quoted...)
}

// Positive appends a comma and a member, if its number is above 0.
func Positive[T int | int64](text []byte, name string, number T) []byte {
	if number <= 0 {
		return text
	}
	return strconv.AppendInt(Key(append(text, ','), name), int64(number), 10)
}

// Close appends a closing bracket. Writers end each element with a comma, and Close removes the
// last one.
func Close(text []byte, bracket byte) []byte {
	if last := len(text) - 1; last >= 0 && text[last] == ',' {
		text = text[:last]
	}
	return append(text, bracket)
}

// Strings appends an array of strings.
func Strings(text []byte, all []string) []byte {
	text = append(text, '[')
	for _, one := range all {
		text = append(String(text, one), ',')
	}
	return Close(text, ']')
}

// isPlain marks the bytes that need no escape.
var isPlain = func() (is [256]bool) {
	for c := ' '; c < utf8.RuneSelf; c++ {
		is[c] = c != '"' && c != '\\'
	}
	return is
}()

// String appends a quoted string. JSON would turn all bytes that are not UTF-8 into the same
// character, so a string with these bytes becomes an object like {"hex":"ff"}.
func String(text []byte, s string) []byte {
	for i := 0; i < len(s); i++ {
		if !isPlain[s[i]] {
			return appendEscaped(text, s)
		}
	}
	return append(append(append(text, '"'), s...), '"')
}

// appendEscaped is a fast path for strings that hold JSON themselves, such as the body of a call.
func appendEscaped(text []byte, s string) []byte {
	quoted, copied := append(text, '"'), 0
	for i := 0; i < len(s); i++ {
		if c := s[i]; c == '"' || c == '\\' {
			quoted, copied = append(append(quoted, s[copied:i]...), '\\'), i
		} else if !isPlain[c] || c == '<' || c == '>' || c == '&' {
			return appendRare(text, s)
		}
	}
	return append(append(quoted, s[copied:]...), '"')
}

func appendRare(text []byte, s string) []byte {
	if utf8.ValidString(s) {
		quoted, _ := json.Marshal(s) // A string always marshals.
		return append(text, quoted...)
	}
	const digits = "0123456789abcdef"
	text = append(text, `{"hex":"`...)
	for i := 0; i < len(s); i++ {
		text = append(text, digits[s[i]>>4], digits[s[i]&15])
	}
	return append(text, `"}`...)
}

// StringIn returns the string in a parsed value that String has written.
func StringIn(tree any) string {
	if object, isBinary := tree.(map[string]any); isBinary {
		raw, _ := hex.DecodeString(object["hex"].(string))
		return string(raw)
	}
	return tree.(string)
}
