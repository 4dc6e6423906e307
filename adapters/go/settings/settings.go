// Package settings keeps the settings that an adapter or a store's client declares, in addition to
// the server's own.
package settings

import (
	"encoding/json"
	"fmt"

	"scrutineer/jsonbuf"
	"scrutineer/sched"
)

type setting struct {
	declaration jsonbuf.Object
	take        func(json.RawMessage)
}

var all = map[string]setting{}

// Declare adds a setting. Each hello calls `take` with its value, or with nil for the default.
func Declare(name string, declaration jsonbuf.Object, take func(json.RawMessage)) {
	if _, isTaken := all[name]; isTaken || !sched.IsLoading() {
		sched.Refuse(fmt.Sprintf("call sim.Setting once for %q, before sim.Main", name))
	}
	all[name] = setting{declaration, take}
}

// DeclareSwitch adds a boolean setting that reports and stored files omit while it is off.
func DeclareSwitch(name, sentence string, value *bool) {
	Declare(name, jsonbuf.Object{"default": false, "sentence": sentence, "optional": true},
		func(text json.RawMessage) { *value = string(text) == "true" })
}

// Apply adds the declarations to the server's own, and gives the settings the values of a hello.
func Apply(declared jsonbuf.Object, values json.RawMessage) {
	var given map[string]json.RawMessage
	_ = json.Unmarshal(values, &given) // The first hello has no settings.
	for name, one := range all {
		if declared[name] != nil {
			sched.Refuse(fmt.Sprintf("the runtime has a setting %q of its own; rename yours", name))
		}
		declared[name] = one.declaration
		one.take(given[name])
	}
}
