// Package http makes requests calls between nodes. The user's code keeps the real types, so that it
// can hand them to any package; the rewriter sends their methods through the functions Of....
package http

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strings"
	"unicode"

	"scrutineer/sim"
)

const protocol = "HTTP"

type request struct {
	Method, Host, URI string
	IsTLS             bool
	Header            http.Header
	Body              string
}

type response struct {
	Status int // 0: the server has closed the connection
	Header http.Header
	Body   string
	IsCut  bool // the handler has flushed this much, and the rest does not arrive
}

// name returns the last word of the path that cannot be an id: a search needs few names.
func (r request) name() string {
	path, _, _ := strings.Cut(r.URI, "?")
	parts := strings.Split(path, "/")
	for k := len(parts) - 1; k >= 0; k-- {
		if parts[k] != "" && strings.IndexFunc(parts[k], unicode.IsDigit) < 0 {
			word := strings.ReplaceAll(strings.ReplaceAll(parts[k], "-", "_"), ".", "_")
			return strings.ToUpper(word[:1]) + word[1:]
		}
	}
	return r.Method
}

var decodedBodies = map[string]sim.Object{} // the same few come again and again

// shown returns the members that a trace shows of a body, and one more.
func shown(body, name string, value any) sim.Object {
	if decodedBodies[body] == nil {
		decodedBodies[body] = decoded(body)
	}
	all := sim.Object{}
	for name, value := range decodedBodies[body] {
		all[name] = value
	}
	if value != nil {
		all[name] = value
	}
	return all
}

func decoded(body string) sim.Object {
	var tree any = strings.ToValidUTF8(strings.TrimSpace(body), "?")
	if reader := json.NewDecoder(strings.NewReader(body)); json.Valid([]byte(body)) {
		reader.UseNumber()
		_ = reader.Decode(&tree) // it is valid
	}
	object, isObject := tree.(sim.Object)
	if tree == "" {
		return sim.Object{}
	} else if !isObject {
		return sim.Object{"body": tree}
	}
	members := sim.Object{}
	for name, value := range object {
		if name == "type" || name == "service" || name == "in_reply_to" { // the runtime's own
			name += "_"
		} else if name == "Term" && object["term"] == nil {
			name = "term"
		}
		members[name] = value
	}
	return members
}

// A body has no buffer, so two that have been read equally far are equal in the state.
type body struct {
	rest            string
	isCut, isClosed bool
	ofResponse      bool
}

func (b *body) Read(into []byte) (int, error) {
	if b.isClosed && b.ofResponse {
		return 0, errors.New("http: read on closed response body")
	} else if b.isClosed {
		return 0, http.ErrBodyReadAfterClose
	} else if b.rest == "" && b.isCut {
		return 0, io.ErrUnexpectedEOF
	} else if b.rest == "" {
		return 0, io.EOF
	}
	count := copy(into, b.rest)
	b.rest = b.rest[count:]
	return count, nil
}

func (b *body) Close() error {
	b.rest, b.isClosed = "", true
	return nil
}

func readAll(from io.ReadCloser) (string, error) {
	if from == nil {
		return "", nil
	}
	defer from.Close()
	var text bytes.Buffer
	_, err := text.ReadFrom(from)
	return text.String(), err
}
