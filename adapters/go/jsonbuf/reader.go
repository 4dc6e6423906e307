// These functions read JSON that a program has written. They panic at most kinds of bad syntax.

package jsonbuf

import "encoding/json"

// Parse decodes a value as encoding/json would, and keeps each number as a json.Number.
func Parse(text []byte) (tree any) {
	r := reader{text: string(text)}
	return r.value()
}

// EachMember calls `visit` with the name and the JSON of each member of an object.
func EachMember(object string, visit func(name, value string)) {
	r := reader{text: object}
	for r.expect('{'); r.continuesUntil('}'); {
		name := r.name()
		visit(name, r.skipValue())
	}
}

// Unquote decodes a string.
func Unquote(quoted string) string {
	needsNoEscape := quoted[0] == '"'
	for i := 1; needsNoEscape && i < len(quoted)-1; i++ {
		needsNoEscape = isPlain[quoted[i]]
	}
	if needsNoEscape {
		return quoted[1 : len(quoted)-1]
	}
	var text string
	Decode(quoted, &text)
	return text
}

// Decode leaves a value to encoding/json.
func Decode(text string, into any) {
	if err := json.Unmarshal([]byte(text), into); err != nil {
		panic(err)
	}
}

type reader struct {
	text string
	at   int
}

// peek skips white space, and returns the next byte.
func (r *reader) peek() byte {
	for r.text[r.at] <= ' ' {
		r.at++
	}
	return r.text[r.at]
}

func (r *reader) fail() { panic("this is not valid JSON: " + r.text) }

func (r *reader) expect(c byte) {
	if r.peek() != c {
		r.fail()
	}
	r.at++
}

// continuesUntil skips a comma or the closing bracket, and reports whether an element follows.
func (r *reader) continuesUntil(bracket byte) bool {
	c := r.peek()
	if c == ',' || c == bracket {
		r.at++
	}
	return c != bracket
}

func (r *reader) name() string {
	name := Unquote(r.skipValue())
	r.expect(':')
	return name
}

// skipValue returns the text of the next value.
func (r *reader) skipValue() string {
	first := r.peek()
	text, begin, end := r.text, r.at, r.at+1
	switch first {
	case '"':
		end = endOfString(text, end)
	case '{', '[':
		for depth := 1; depth > 0; {
			switch end++; text[end-1] {
			case '"':
				end = endOfString(text, end)
			case '{', '[':
				depth++
			case '}', ']':
				depth--
			}
		}
	default:
		for end < len(text) && text[end] > ' ' && text[end] != ',' && text[end] != '}' &&
			text[end] != ']' {
			end++
		}
	}
	r.at = end
	return text[begin:end]
}

func endOfString(text string, inside int) int {
	for ; text[inside] != '"'; inside++ {
		if text[inside] == '\\' {
			inside++
		}
	}
	return inside + 1
}

func (r *reader) value() any {
	switch r.peek() {
	case '{':
		members := Object{}
		for r.at++; r.continuesUntil('}'); {
			name := r.name()
			members[name] = r.value()
		}
		return members
	case '[':
		elements := []any{}
		for r.at++; r.continuesUntil(']'); {
			elements = append(elements, r.value())
		}
		return elements
	}
	switch text := r.skipValue(); {
	case text[0] == '"':
		return Unquote(text)
	case text[0] == '-' || '0' <= text[0] && text[0] <= '9':
		return json.Number(text)
	case text == "true" || text == "false":
		return text == "true"
	case text != "null":
		r.fail()
	}
	return nil
}
