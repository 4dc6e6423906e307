// This file drafts the exported methods that an operator may call.

package draft

import (
	"fmt"
	"go/types"
)

const memberNames = "(peer|member|node|server|voter)"

func (d *drafter) offerOperations() {
	if d.isFunction() {
		return
	} else if d.code.calls(makingRaft) {
		d.offerRaftStop("")
		return
	}
	stop := d.methodNamed(d.node, stopNames)
	all := d.resignation(stop) + d.changesOfMembers()
	// Otherwise the draft calls it at SIGTERM.
	if !d.shares && !d.hasSignal && stop != nil && stop.Exported() && takesNothing(stop) {
		all += stopOperation(stop, d.lastCall("$node", stop))
	}
	if all != "" {
		d.operations = operationsMember(all)
	}
}

func operationsMember(all string) string { return "Operations: map[string]any{\n" + all + "},\n" }

func stopOperation(stop *types.Func, call string) string {
	return operation("stop", "", call, ofStart.guess("an operator may call %s", stop.Name()))
}

func operation(name, parameter, call, comment string) string {
	return fmt.Sprintf("%s\n%q: func(%s) {\n%s\n},\n", comment, name, parameter, call)
}

// resignation needs a way to stop beside it. Without one, a method like Resign probably ends the
// election, but StepDown does not.
func (d *drafter) resignation(stop *types.Func) string {
	m := d.methodNamed(d.node, "(resign|concede|stepdown|abdicate|yield|relinquish)(leader(ship)?)?")
	if m == nil || !m.Exported() || stop == nil && !matches("stepdown.*|yield.*", m.Name()) ||
		!d.shares && !takesNothing(m) || stop != nil && (d.reachOf(stop)[m] || d.reachOf(m)[stop]) {
		return ""
	}
	call := d.lastCall("$node", m)
	if leads := append(d.flags(), d.heardRole())[0]; leads != "" {
		call = "if " + leads + " {\n" + call + "\n}"
	}
	return operation("resign", "", call,
		ofStart.guess("an operator may call %s, and the node then stands again", m.Name()))
}

// changesOfMembers leaves out a method that only tells a new node about its peers.
func (d *drafter) changesOfMembers() (text string) {
	add := d.methodNamed(d.node, "add"+memberNames)
	remove := d.methodNamed(d.node, "remove"+memberNames)
	if d.shares || add == nil || remove == nil || !add.Exported() || !remove.Exported() ||
		d.called[add] {
		return ""
	}
	for k, m := range []*types.Func{add, remove} {
		text += operation([]string{"add", "remove"}[k], "$member int",
			"$node."+m.Name()+"("+d.shortArguments(m, "$member")+")",
			ofStart.guess("an operator may call %s at a leader", m.Name()))
	}
	return text
}

// takesNothing allows a context.
func takesNothing(f *types.Func) bool {
	return firstOf(neededParameters(f), func(p *types.Var) bool { return !isContext(p.Type()) }) == nil
}
