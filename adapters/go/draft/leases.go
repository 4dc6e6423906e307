// This file puts sim.Store behind the user's own calls of a store. These are the methods of an
// interface, or functions that call a store which we do not simulate.

package draft

import (
	"go/ast"
	"go/types"
	"regexp"
	"strings"

	"scrutineer/rewriter/query"
)

const (
	absentNames  = ".*(nx|ifabsent|ifnotexists?)"
	acquireNames = ".*(acquire|campaign|obtain|claim|trylock|attemptelect|tryelect).*|" +
		"(try|attempt)?(to)?(lock|elect|take|become|grab)(lock|lease|leader|leadership|context)?"
	renewNames   = ".*(renew|refresh|extend|keepalive|reelect|prolong).*|heartbeat|touch"
	releaseNames = ".*(release|resign|unlock|relinquish|stepdown|concede|giveup|revoke|abdicate).*"
	testNames    = "(is|check|verify|has|holds?|still)(current)?(leader(ship)?|owner|held|lock|lease)"
	swapNames    = "cas|compareand(swap|set)"
	ttlNames     = ".*(ttl|expir|lifetime).*|.*(lease|lock|session)_?(duration|time|timeout)?" +
		"_?(s|secs?|seconds|ms|millis)?"
)

// takesLease reports whether a function looks like an attempt to get a lease. A mutex does not.
func takesLease(f *types.Func) bool {
	s := signatureOf(f)
	if p := recordOf(neededParameters(f)); p != nil && matches(recordWriters, f.Name()) {
		return true
	}
	return matches(absentNames+"|"+acquireNames+"|"+swapNames, f.Name()) && s.Results().Len() > 0 &&
		(s.Params().Len() > 0 || len(valueResults(s)) < s.Results().Len())
}

func (o *outline) noteLeaseCalls(t *types.Named) {
	if types.IsInterface(t) && firstOf(methodsIn(t), takesLease) != nil {
		for _, m := range methodsIn(t) {
			o.leaseCalls[m] = t
		}
	}
}

// noteForeignLease finds such a call in an interface of another module.
func (o *outline) noteForeignLease(e *ast.SelectorExpr) {
	f, isFunction := o.objectOf(e).(*types.Func)
	t, isNamed := o.Info.TypeOf(e.X).(*types.Named)
	if isFunction && isNamed && types.IsInterface(t) && o.clientOf(f) == nil && takesLease(f) {
		o.leaseCalls[f] = t
	}
}

func (o *outline) isLeaseStore(t types.Type) bool {
	return types.IsInterface(t) &&
		firstOf(methodsIn(t), func(m *types.Func) bool { return o.leaseCalls[m] != nil }) != nil
}

const (
	taking   = "SetIfAbsent(CTX, KEY, HOLDER, TTL)"
	renewing = "CompareAndSet(CTX, KEY, HOLDER, HOLDER, TTL)"
	reading  = "Get(CTX, KEY)"
	freeing  = "DeleteIfEqual(CTX, KEY, HOLDER)"
)

// operationOf returns the call of sim.Store that a name suggests, or "".
func operationOf(name string) string {
	for _, one := range [][2]string{
		{releaseNames + "|del(ete)?if.*|compareanddel.*", freeing},
		{absentNames + "|" + acquireNames, taking},
		{renewNames, renewing},
		{swapNames, "CompareAndSet(CTX, KEY, HOLDER, NEW, TTL)"},
		{"get|(get|read)?(current)?(leader|holder|owner)(id)?|" + testNames, reading},
	} {
		if matches(one[0], name) {
			return one[1]
		}
	}
	return ""
}

// An operand is a parameter, or a field of one.
type operand struct {
	*types.Var
	text string
}

// operandsOf maps CTX, KEY and so on to expressions.
func (d *drafter) operandsOf(s *types.Signature, names map[*types.Var]string) map[string]string {
	var all []operand
	for _, p := range listOf(s.Params()) {
		all = append(all, operand{p, names[p]})
		for _, f := range fieldsIn(p.Type()) {
			if d.isVisible(f) && d.isOurs(p.Type()) {
				all = append(all, operand{f, names[p] + "." + f.Name()})
			}
		}
	}
	found := map[string]string{}
	put := func(text string, places ...string) {
		for _, place := range places {
			if found[place] == "" {
				found[place] = text
				return
			}
		}
	}
	for _, one := range all {
		t, text := one.Type(), one.text
		switch {
		case isContext(t):
			put(text, "CTX")
		case isDuration(t):
			put(text, "TTL")
		case query.IsBasic(t, types.IsInteger) && matches(ttlNames+"|seconds", one.Name()):
			put(d.standard("time")+".Duration("+text+")*"+d.durationText(unitOf(one.Name())), "TTL")
		case query.IsBasic(t, idKinds) || isBytes(t) || isAny(t):
			if isBytes(t) {
				text = "string(" + text + ")"
			} else if t != types.Typ[types.String] {
				text = d.standard("fmt") + ".Sprint(" + text + ")"
			}
			if isIdentity(one.Name()) || matches("token|old.*|new.*|expected.*|leader", one.Name()) {
				put(text, "HOLDER", "NEW")
			} else if one.Name() == "" {
				put(text, "KEY", "HOLDER", "NEW")
			} else {
				put(text, "KEY")
			}
		}
	}
	put(d.background(), "CTX")
	put(`"leader"`, "KEY")
	put(`sim.FillIn[string]("the new value")`, "NEW")
	return found
}

// leaseFunction drafts the parameters and the body of one call. The expression `me` names the node.
func (d *drafter) leaseFunction(f *types.Func, me string) string {
	s, operation := signatureOf(f), operationOf(f.Name())
	names, out := d.parameterNames(s), valueResults(s)
	switch {
	case operation != "":
	case len(out) == 0 &&
		matches("close|ping|recordevent|(init|ensure|migrate|setup|createtable).*", f.Name()):
		return d.header(s, names) + " {" + d.returning(s) + "}"
	case len(out) == 1 && s.Params().Len() == 0 && query.IsBasic(out[0].Type(), types.IsString) &&
		d.bodies[f] == nil:
		return d.header(s, nil) + " {" + d.returning(s, d.converted(out[0].Type(), me)) + "}"
	default:
		return d.unwrittenMethod(f)
	}
	d.callsStore = true
	in := d.operandsOf(s, names)
	if in["HOLDER"] == "" {
		in["HOLDER"] = me
	}
	if in["TTL"] == "" && strings.Contains(operation, "TTL") {
		in["TTL"], d.needsTTL = "$simTTL()", true
	}
	call := strings.NewReplacer("CTX", in["CTX"], "KEY", in["KEY"], "HOLDER", in["HOLDER"],
		"NEW", in["NEW"], "TTL", in["TTL"]).Replace
	body := "$ok, $err := $store." + call(operation)
	if operation == reading {
		body = "$held, $err := $store." + call(operation) + "\n$ok := $held != \"\""
		if matches(testNames, f.Name()) {
			body += " && $held == " + in["HOLDER"]
		}
	} else if operation == taking && d.alsoRenews(f) {
		body = "$ok, $err := $store." + call(renewing) +
			"\nif !$ok && $err == nil {\n$ok, $err = $store." + call(taking) + "\n}"
	}
	return d.header(s, names) + " {\n" + withResults(body, d.leaseResults(f, operation)) + "\n}"
}

// withResults joins a call and its return statement, without a needless variable.
func withResults(body, results string) string {
	if call := strings.TrimPrefix(body, "$ok, $err := "); results == "return $ok, $err" &&
		!strings.Contains(call, "\n") {
		return "return " + call
	}
	text := body + "\n" + results
	if strings.Count(text, "$ok") == 1 {
		text = regexp.MustCompile(`\n\$ok := .*`).ReplaceAllString(text, "")
	}
	for _, name := range []string{"$ok", "$err"} {
		if strings.Count(text, name) == 1 {
			text = strings.Replace(text, name, "_", 1)
		}
	}
	return strings.TrimPrefix(strings.TrimPrefix(text, "_, _ := "), "_ := ")
}

// alsoRenews reports whether the call that takes the lease must be the one that renews it.
func (d *drafter) alsoRenews(f types.Object) bool {
	for x := range d.code {
		if x != f && (d.leaseCalls[x] != nil || d.callsOtherStore(x)) &&
			matches(renewNames+"|p?expire|"+swapNames, x.Name()) {
			return false
		}
	}
	return !matches(absentNames, f.Name())
}

func (d *drafter) leaseResults(f types.Object, operation string) string {
	var values []string
	for _, r := range listOf(signatureOf(f).Results()) {
		switch t := r.Type(); {
		case isError(t):
			values = append(values, "$err")
		case query.IsBasic(t, types.IsBoolean):
			values = append(values, "$ok")
		case operation == reading && (query.IsBasic(t, types.IsString) || isBytes(t)):
			values = append(values, d.converted(t, "$held"))
		case query.IsBasic(t, types.IsInteger) && operation != reading:
			values = append(values, "map[bool]"+d.typeText(t)+"{true: 1}[$ok]")
		default:
			values = append(values, d.fillIn(t, "what "+f.Name()+" returns"))
		}
	}
	text := "return " + commas(values)
	if !strings.Contains(text, "$held") && !strings.Contains(text, "$ok") && operation != freeing ||
		operation == reading && !strings.Contains(text, "$ok") && d.ownError(missingNames) != "" {
		text = "if !$ok && $err == nil {\n$err = " + d.refusalOf(operation) + "\n}\n" + text
	}
	return text
}

const missingNames = "notfound|nil|noleader|notexist"

// ownError returns a variable such as ErrNotHeld that the election looks for, or "".
func (d *drafter) ownError(words string) string {
	for _, x := range d.visible {
		if d.code[x] && isError(x.Type()) && matches("err.*("+words+").*", x.Name()) {
			return d.nameText(x)
		}
	}
	return ""
}

func (d *drafter) refusalOf(operation string) string {
	words := "lost|not(held|leader|owner|holder)|expired|conflict"
	if operation == taking {
		words = "(lock|lease|already)held|taken|locked|exists|not(acquired|obtained)|conflict"
	} else if operation == reading {
		words = missingNames
	}
	if own := d.ownError(words); own != "" {
		return own
	}
	return d.standard("errors") + `.New("the node does not hold the lease")`
}

var replacedStore = ofStore.guess("each call of the store does what its name says; " +
	"its code is not checked")

// leaseStore implements an interface. It embeds that for the methods which the election never
// calls.
func (d *drafter) leaseStore(t types.Type, me string) string {
	fields, value := d.typeText(t)+"\nme string", "{me: "+me+"}"
	// A field must not have the name of a method. Without the field, a typo does not compile.
	if hasMethod(t, typeNameOf(t)) ||
		firstOf(methodsIn(t), func(m *types.Func) bool { return !d.code[m] }) == nil {
		fields = "me string"
	}
	if name := d.typeNames[t.String()]; name != "" {
		return name + value
	}
	name := d.newType(t, "store")
	d.typeNames[t.String()], d.madeUp = name, append(d.madeUp, t)
	d.declare("%s\ntype %s struct {\n%s\n}", replacedStore, name, fields)
	keepsRecord := firstOf(d.methodsNamed(t, recordWriters), func(m *types.Func) bool {
		return recordOf(neededParameters(m)) != nil
	}) != nil
	if keepsRecord {
		d.declare("%s\nvar $seen string",
			ofStore.guess("an update fails if the record has changed since this node saw it"))
	}
	for _, m := range d.withOptionalMethods(t) {
		text := ""
		if !d.code[m] && !hasMethod(t, typeNameOf(t)) {
			continue
		} else if keepsRecord {
			text = d.recordMethod(m)
		}
		if text == "" {
			text = d.leaseFunction(m, "$t.me")
		}
		d.declare("func ($t %s) %s%s", name, m.Name(), text)
	}
	return name + value
}

func (o *outline) callsOtherStore(f types.Object) bool {
	return o.bodies[f] != nil && query.Contains(o.bodies[f], func(call *ast.CallExpr) bool {
		return o.isOfOtherStore(o.objectOf(call.Fun))
	})
}

// replaceStoreCalls replaces the functions that do nothing but talk to a store which the runtime
// lacks. One that also changes a field may hold the election's own logic, so the user must write
// it.
func (d *drafter) replaceStoreCalls() {
	for _, f := range d.functionsIn(d.code) {
		if !d.callsOtherStore(f) || d.blocks(f) || matches("new.*|main", f.Name()) {
			continue
		}
		text := d.unwrittenMethod(f)
		if !query.Contains(d.bodies[f], func(e *ast.SelectorExpr) bool {
			return matches(leadsNames+"|setleader.*", e.Sel.Name)
		}) {
			text = d.leaseFunction(f, d.hostName(self))
		}
		d.noteOnce(replacedStore)
		d.replace(f, text)
	}
}
