package jsonbuf

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"
)

func TestTheReaderAgreesWithTheLibrary(t *testing.T) {
	for _, text := range []string{`0`, `-1.5e+30`, `18446744073709551616`, `true`, `false`, `null`,
		`""`, `"\\"`, `"a\"}\n\u00e9\ud83d\ude00"`, `"é"`, `[]`, `{}`, `[[ ],{ },null,1]`,
		`{ "a\"" : [ 1 , "]" ] ,"b":{"c":"\\"}, "b" : false }`} {
		var want any
		decoder := json.NewDecoder(strings.NewReader(text))
		decoder.UseNumber()
		if err := decoder.Decode(&want); err != nil {
			t.Fatal(err)
		} else if got := Parse([]byte(text)); !reflect.DeepEqual(got, want) {
			t.Errorf("%s gives %#v", text, got)
		}
		var parts []string
		EachMember(`{"x": `+text+` ,"y":`+text+"}\n", func(name, value string) {
			parts = append(parts, name, value)
		})
		if !reflect.DeepEqual(parts, []string{"x", text, "y", text}) {
			t.Errorf("%s gives the members %q", text, parts)
		}
	}
}

func TestBadSyntaxPanics(t *testing.T) {
	for _, text := range []string{``, `word`, `"open`, `[1`, `[1,]`, `{"a" 1}`, `{1:1}`} {
		func() {
			defer func() { _ = recover() }()
			t.Errorf("%s gives %#v", text, Parse([]byte(text)))
		}()
	}
}
