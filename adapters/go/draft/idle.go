// This file drafts the parts that an election calls, but that should not decide it. A method that
// might is a sim.FillIn, which stops only a run that reaches it.

package draft

import (
	"fmt"
	"go/types"
	"strings"

	"scrutineer/rewriter/query"
)

const decisiveNames = electionNames + "|" + storeNames + "|" + transportNames + "|" + clusterNames +
	"|.*(vote|term|quorum|master|lock|lease|timer|ticker|rand|backend|session|discover).*|now|sleep"

// A zero from these methods would forbid something, or give all nodes one id.
const askingNames = "(grant|allow|accept|can|may|verify).*|(is)?(valid|healthy|ready).*|" +
	"(get)?(" + ownIDNames + "|identity)"

// idleMethod does nothing, and returns zeros. The user must write a method whose zero could decide.
func (d *drafter) idleMethod(name string, t types.Type, m *types.Func, isHarmless bool) string {
	s := signatureOf(m)
	out := valueResults(s)
	switch {
	case matches("(panic|fatal)(f|ln|w)?", m.Name()): // These are assertions, and must not return.
		return fmt.Sprintf("%s { panic(%q) }", d.header(s, nil), "the code calls "+m.Name())
	case d.isListener(name, t) && d.isListener(m.Name(), s):
		return d.callback(m.Name(), s)
	case len(out) == 1 && types.Identical(out[0].Type(), t): // For example, a logger has With.
		return d.header(s, nil) + " {" + d.returning(s, d.idle(name, t, isHarmless)) + "}"
	case len(out) == 0 && matches("close|stop|start|init", m.Name()):
	case !isHarmless && (matches(decisiveNames, m.Name()) || matches(decisiveNames, name) ||
		matches(decisiveNames, typeNameOf(t))):
		return d.unwrittenMethod(m)
	case len(out) == 0 || isAny(out[0].Type()):
	case matches(askingNames, m.Name()), d.code[m] && types.IsInterface(out[0].Type()),
		!isHarmless && query.Is[*types.Pointer](out[0].Type()):
		return d.unwrittenMethod(m)
	}
	return d.header(s, nil) + " {" + d.returning(s) + "}"
}

// idle implements an interface. It is harmless if its name says so, as that of a logger does.
func (d *drafter) idle(name string, t types.Type, isHarmless bool) string {
	if known := d.typeNames[t.String()]; known != "" {
		return known + "{}"
	}
	idle, embedded, methods := d.newType(t, "idle"), "", ""
	d.typeNames[t.String()] = idle
	for _, m := range methodsIn(t) {
		if !isHarmless && (!d.isSelected[m] || !d.isVisible(m)) && typeNameOf(t) != "" &&
			!hasMethod(t, typeNameOf(t)) {
			embedded = d.typeText(t)
		} else {
			methods += fmt.Sprintf("\nfunc (%s) %s%s", idle, m.Name(),
				d.idleMethod(name, t, m, isHarmless))
		}
	}
	mark := ""
	if !isHarmless && !matches(decisiveNames, name+" "+typeNameOf(t)) ||
		isHarmless && !d.isListener(name, t) && !matches(".*(log|metric).*", name+typeNameOf(t)) {
		mark = ofStart.guess("this %s does not affect an election", d.typeText(t)) + "\n"
	}
	d.declare("%stype %s struct{%s}\n%s", mark, idle, embedded, methods)
	if strings.Contains(methods, "sim.FillIn[") {
		d.madeUp = append(d.madeUp, t)
	}
	return idle + "{}"
}

// unknown is the last resort for a value that must not stay zero.
func (d *drafter) unknown(v *types.Var, what string) string {
	t := v.Type()
	text := d.tracked("unknown "+t.String(), func() string {
		if query.Is[*types.Signature](t) {
			return "func" + d.unwrittenMethod(v)
		} else if types.IsInterface(t) && !isError(t) && (d.isOurs(t) ||
			firstOf(methodsIn(t), func(m *types.Func) bool { return d.isSelected[m] }) != nil) {
			return d.idle(v.Name(), t, false)
		}
		return ""
	})
	if text == "" {
		return d.fillIn(t, what+" "+v.Name())
	}
	return text
}
