// Package http turns requests into calls between nodes. The user's code keeps the real types, so
// that it can hand them to any package. The rewriter sends their method calls through OfClient,
// OfServer and OfTransport.
package http

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"strings"
	"unicode"

	"scrutineer/jsonbuf"
	"scrutineer/network"
)

const protocol = "HTTP"

type request struct {
	Method, Host, URI string
	IsTLS             bool
	Header            http.Header
	Body              string
}

type response struct {
	Status int // The status is 0 if the server has closed the connection.
	Header http.Header
	Body   string
	IsCut  bool // The handler has flushed this much, and the rest does not arrive.
}

// name returns the name of the request's message: the last part of the path that has no digit. The
// other parts may be ids, and a search needs a small set of names.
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

// Decoded bodies are cached, because the same few recur.
var decodedBodies = map[string]jsonbuf.Object{}

// shown returns the members that a trace shows of a body. It adds the given member unless its value
// is nil.
func shown(body, name string, value any) jsonbuf.Object {
	if decodedBodies[body] == nil {
		decodedBodies[body] = network.MembersOf(body)
	}
	all := jsonbuf.Object{}
	for name, value := range decodedBodies[body] {
		all[name] = value
	}
	if value != nil {
		all[name] = value
	}
	return all
}

var errClosedBody = errors.New("http: read on closed response body")

// A body keeps only its unread rest, so that the part already read does not distinguish states.
type body struct {
	rest            string
	isCut, isClosed bool
	ofResponse      bool
}

func (b *body) Read(into []byte) (int, error) {
	if b.isClosed && b.ofResponse {
		return 0, errClosedBody
	} else if b.isClosed {
		return 0, http.ErrBodyReadAfterClose
	} else if b.rest == "" && b.isCut {
		network.NoteCutReply()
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
