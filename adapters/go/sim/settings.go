// The adapter's own settings.

package sim

import (
	"encoding/json"
	"fmt"

	"scrutineer/sched"
)

type ownSetting struct {
	declaration Object
	take        func(json.RawMessage) // nil stands for the default
}

var ownSettings = map[string]ownSetting{}

// Setting declares a setting for --set, --vary and suites. Call it before Main; a node calls the
// result to get the value. A text needs `choices`, and a number may have its least and greatest.
func Setting[T int | bool | string](name string, usual T, sentence string, choices ...T) func() T {
	if _, isTaken := ownSettings[name]; isTaken || !sched.IsLoading() {
		sched.Refuse(fmt.Sprintf("call sim.Setting once for %q, before sim.Main", name))
	}
	declaration, value := Object{"default": usual, "sentence": sentence}, usual
	_, isText := any(usual).(string)
	if _, isNumber := any(usual).(int); isNumber && len(choices) == 2 {
		declaration["min"], declaration["max"] = choices[0], choices[1]
	} else if isText != (len(choices) > 0) {
		sched.Refuse(fmt.Sprintf("the setting %q has %d choices; accepted: all values of a text, "+
			"or the least and the greatest of a number", name, len(choices)))
	} else if isText {
		declaration["choices"] = choices
	}
	ownSettings[name] = ownSetting{declaration, func(text json.RawMessage) {
		if value = usual; text != nil {
			_ = json.Unmarshal(text, &value) // Scrutineer has checked it against the declaration
		}
	}}
	return func() T {
		if sched.AdapterFile == "" { // before Main, --set would have no effect
			sched.Refuse(fmt.Sprintf("the setting %q has no value before sim.Main; read it in the "+
				"function that makes a node", name))
		}
		return value
	}
}

// optionalSwitch declares a setting that reports and stored files leave out while it is off.
func optionalSwitch(name, sentence string) func() bool {
	value := Setting(name, false, sentence)
	ownSettings[name].declaration["optional"] = true
	return value
}

// takeOwnSettings adds them to the runtime's own, and gives them the values of a hello.
func takeOwnSettings(declared Object, values json.RawMessage) {
	var given map[string]json.RawMessage
	_ = json.Unmarshal(values, &given) // the first hello has none
	for name, one := range ownSettings {
		if declared[name] != nil {
			sched.Refuse(fmt.Sprintf("the runtime has a setting %q of its own; rename yours", name))
		}
		declared[name] = one.declaration
		one.take(given[name])
	}
}
