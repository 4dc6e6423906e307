// This file drafts the callbacks by which an election tells its owner that it leads.
// They set the variable $leads, as a service would start and stop its work.

package draft

import (
	"go/types"
	"strings"

	"scrutineer/rewriter/query"
)

const (
	lossNames = ".*(stop|lost|loo?se|loss|demot|resign|revok|oust|step(ped)?down|follower|defeat|" +
		"unelect|depos|standby|release|evict|slave|backup|retire).*"
	gainNames = ".*(start.*lead|elected|promot|acquir|bec[oa]me|gain|won|granted|leaderstart).*|" +
		"(on|as|when)(start(ed)?|lead(er|ing|ership)?|elect|win|master|active|primary|lock(ed)?)" +
		"(f|fn|func|callback|cb)?"
	workNames   = "f|fn|run|do|cb|callback|handler|.*(work|task|job|lead).*|runf.*"
	changeNames = ".*(lead|elect|master|change|status|state|role|notif|callback|listen|subscri|" +
		"event|update|watch|observ).*|cb|fn?|c|ch|handler"
)

// news records what the drafted listeners hear.
type news struct {
	hasGain, hasLoss bool
	hasContext       bool // The leader's work ends with the context $work.
}

// hearing returns the body of a callback, and which parameter it calls $event. The body is "" if
// the callback says nothing about who leads.
func (d *drafter) hearing(name string, s *types.Signature) (string, *types.Var, news) {
	in := listOf(s.Params())
	if d.hasTerms() || len(valueResults(s)) > 0 || matches(".*(err|fail|newleader).*", name) {
		return "", nil, news{}
	}
	for k := len(in) - 1; k >= 0 && matches(changeNames, name); k-- { // The new state comes last.
		if in[k].Type() == types.Typ[types.Bool] && !matches(lossNames, name) {
			return "$leads = $event", in[k], news{hasGain: true, hasLoss: true}
		}
	}
	switch hasContext := len(in) > 0 && isContext(in[0].Type()); {
	case matches(lossNames, name):
		return "$leads = false", nil, news{hasLoss: true}
	case hasContext && matches(gainNames+"|"+workNames, name) && !matches(".*change.*", name):
		body := "$leads, $work = true, $event"
		// A callback that the election's own loop calls must return.
		if d.leaderTest() != "" || d.decide(whetherCallbackLasts, d.runsInGoroutine(name) ||
			!matches(gainNames+"|.+(callback|cb|hook)", name)) {
			body += "\n<-$event.Done()"
		}
		return body, in[0], news{true, true, true}
	case matches(gainNames, name):
		return "$leads = true", nil, news{hasGain: true}
	}
	return "", nil, news{}
}

// callback drafts the parameters and the body of a listener, or returns "".
func (d *drafter) callback(name string, s *types.Signature) string {
	body, event, heard := d.hearing(name, s)
	if body == "" {
		return ""
	}
	d.news = news{d.hasGain || heard.hasGain, d.hasLoss || heard.hasLoss,
		d.hasContext || heard.hasContext}
	return d.header(s, map[*types.Var]string{event: "$event"}) + " {" +
		statements(body, d.returning(s)) + "}"
}

// isListener reports whether a function, or a set of functions, hears that the node leads.
func (d *drafter) isListener(name string, t types.Type) bool {
	if s, ok := t.Underlying().(*types.Signature); ok {
		body, _, _ := d.hearing(name, s)
		return body != ""
	} else if !d.isOurs(t) || d.isLeaseStore(t) || matches(".*(metric|logger|record).*", name) {
		return false
	}
	hears := func(x types.Object) bool {
		return query.Is[*types.Signature](x.Type()) && d.isListener(x.Name(), x.Type()) &&
			matches(gainNames+"|(on|event|notify).*|.*changed?", x.Name())
	}
	return firstOf(fieldsIn(t), func(f *types.Var) bool { return hears(f) }) != nil ||
		types.IsInterface(t) &&
			firstOf(methodsIn(t), func(m *types.Func) bool { return hears(m) }) != nil
}

// draining returns a loop that reads a channel of events, since the election may block otherwise.
// An event may only mean that something has changed, so the role does not come from there.
func draining(channel string) string { return "for range " + channel + " {\n}" }

// subscribe uses the node's own methods for listeners.
func (d *drafter) subscribe() {
	for _, f := range d.methodsNamed(d.node, "err.*|"+changeNames) {
		if m := d.getter(d.node, f.Name(), query.Is[*types.Chan]); m != nil && m.Exported() &&
			!matches("(run|start|campaign).*", m.Name()) {
			d.spawn(draining(d.typedText(m)), "")
		}
	}
	if d.hasTerms() || d.hasGain {
		return
	}
	for _, m := range d.methodsNamed(d.node, "(on|set|add|register|with|subscribe).*") {
		if in := neededParameters(m); m.Exported() && len(in) > 0 && (d.isListener(optionName(m),
			in[0].Type()) || len(in) > 1 && d.isListener(in[0].Name(), in[0].Type())) {
			d.addLine("$node.%s(%s)", m.Name(), d.shortArguments(m, self))
		}
	}
}

// heardRole returns what the listeners know, or "" if they would miss a change.
func (d *drafter) heardRole() string {
	if !d.hasGain || !d.hasLoss {
		return ""
	}
	role := "$leads" + strings.Repeat(" && $work.Err() == nil", pointsIf(d.hasContext, 1))
	return strings.TrimSuffix(role+" && "+d.stillHolds, " && ")
}

// declareNews uses globals, which each start of a node gets afresh, so that methods can set them.
func (d *drafter) declareNews() {
	if d.hasGain || d.hasLoss {
		d.declare("// $leads is what the election has last said to its owner.\nvar $leads bool")
	}
	if d.hasContext {
		d.declare("// The leader's work ends with this context.\nvar $work = %s", d.background())
	}
}
