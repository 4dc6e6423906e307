// These functions pass a value through a real encoding. The real package then decides which fields
// get lost, and which ones remain in a reply that is used twice.

package codec

import (
	"bytes"
	"encoding/gob"
	"encoding/json"
	"reflect"
	"strings"

	"scrutineer/jsonbuf"
)

var flatTypes = map[reflect.Type]bool{nil: true}

// IsFlat reports whether a type has only numbers and strings, as most messages do. For these, a
// Decoder with SkipsZeros behaves like gob, and is faster.
func IsFlat(t reflect.Type) bool {
	is, isKnown := flatTypes[t]
	if isKnown {
		return is
	}
	isBasic := func(t reflect.Type) bool {
		return (t.Kind() <= reflect.Float64 || t.Kind() == reflect.String) && !encodesItself(t)
	}
	value := t
	if t.Kind() == reflect.Pointer {
		value = t.Elem()
	}
	if is = isBasic(value); value.Kind() == reflect.Struct && !encodesItself(value) {
		is = true
		for i := 0; i < value.NumField(); i++ {
			is = is && value.Field(i).IsExported() && isBasic(value.Field(i).Type)
		}
	}
	flatTypes[t] = is
	return is
}

// A gobStream is reused, because gob is slow to learn a type.
type gobStream struct {
	*gob.Encoder
	*gob.Decoder
}

var idleStream *gobStream

// PassGob encodes `from` with gob, and decodes the result into `into`.
func PassGob(from, into any) error {
	// The stream is taken out while it is in use. The user's GobEncode may wait or never return, and
	// an error leaves the stream half written.
	stream := idleStream
	if idleStream = nil; stream == nil {
		buffer := new(bytes.Buffer)
		stream = &gobStream{gob.NewEncoder(buffer), gob.NewDecoder(buffer)}
	}
	err := stream.Encode(from)
	if err == nil {
		err = stream.Decode(into)
	}
	if err == nil {
		idleStream = stream
	} else if strings.Contains(err.Error(), "type not registered") {
		// The adapter often runs instead of main, which would have called gob.Register.
		Decoder{SkipsZeros: true}.Into(into, jsonbuf.Parse(AppendPublic(nil, reflect.ValueOf(from))))
		return nil
	}
	return err
}

// PassJSON does the same with encoding/json.
func PassJSON(from, into any) error {
	text, err := json.Marshal(from)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, into)
}
