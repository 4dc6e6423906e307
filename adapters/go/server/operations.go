// This file runs the adapter's operations, which an operator may call at any time.

package server

import (
	"fmt"
	"sort"
	"strconv"
	"strings"

	"scrutineer/node"
	"scrutineer/nodeview"
	"scrutineer/program"
	"scrutineer/sched"
)

var ofOperators = &program.Site{Where: "an operator"}

// addOperationsOfRaft adds what the library offers. An adapter that names only "stop" has said
// nothing about those.
func (l *incarnation) addOperationsOfRaft() {
	if l.Operations == nil {
		l.Operations = nodeview.OperationsOfRaft
	} else if stop, has := l.Operations["stop"]; has && len(l.Operations) == 1 {
		l.Operations = map[string]any{"stop": stop}
		for name, one := range nodeview.OperationsOfRaft {
			l.Operations[name] = one
		}
	}
}

// operationNames lists what the node offers. It refuses an operation that nobody could call.
func (l *incarnation) operationNames() (names []string) {
	for name, function := range l.Operations {
		names = append(names, name)
		if withNode(name, function) == nil && !node.IsOver() {
			node.MarkUnsupported(fmt.Sprintf("the operation %q is a %T; give add and remove a "+
				"func(node int) error, and each other name a func() error, where the error is "+
				"optional, and a name has no space", name, function))
		}
	}
	sort.Strings(names)
	return names
}

// withNode gives all operations one type. It returns nil for a wrong type.
func withNode(name string, function any) func(node int) error {
	var call func(int) error
	takesNode := false
	switch f := function.(type) {
	case func():
		call = func(int) error { f(); return nil }
	case func() error:
		call = func(int) error { return f() }
	case func(int):
		call, takesNode = func(k int) error { f(k); return nil }, true
	case func(int) error:
		call, takesNode = f, true
	}
	if takesNode != (name == "add" || name == "remove") || name == "" || strings.Contains(name, " ") {
		return nil
	}
	return call
}

// callOperation takes an input such as "(call add n2)". A stopped node takes no further ones.
func (l *incarnation) callOperation(input string) {
	name, other, _ := strings.Cut(strings.TrimSuffix(strings.TrimPrefix(input, "(call "), ")"), " n")
	call := withNode(name, l.Operations[name])
	if call == nil {
		return
	}
	if name == "stop" {
		l.Operations, node.Current.HasHadTrouble = nil, true
	}
	number, _ := strconv.Atoi(other)
	l.running[name]++
	sched.Spawn(ofOperators, func() {
		if err := call(number - 1); err != nil && name == "stop" {
			l.stopError = fmt.Sprint(err)
		}
		l.running[name]--
	})
}

func (l *incarnation) runningOperations() (names []string) {
	for name, count := range l.running {
		for ; count > 0; count-- {
			names = append(names, name)
		}
	}
	sort.Strings(names)
	return names
}
