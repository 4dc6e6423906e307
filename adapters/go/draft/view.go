// This file guesses which fields of the node belong in the view.

package draft

import (
	"fmt"
	"go/ast"
	"go/types"
	"strings"

	"scrutineer/rewriter/query"
)

const (
	termNames  = "(current|curr?|my)?_?((election)?(term|epoch)(number|num)?|view(id|number|num))"
	roleNames  = "(current|curr?|raft|server|node|my)?_?(role|state|status|identity|mode)"
	leadsNames = "(is|i?am|has|have|holds?)?_?(current(ly)?|the)?" +
		"(leader(ship)?|leading|master|primary|coordinator|elected)(flag)?|leads|" +
		"(has|have|holds?|holding)(lock|lease)|(is)?(held|locked|acquired|holder|owner)|holds"
	holderNames = "(current|curr?|known)?_?(leader|coordinator|master)_?(id|addr|address|name)?"
	leaderNames = "(raft|node|server)?_?(role|state|status)?_?" +
		"(leader|leading|master|primary|coordinator|elected)_?(role|state|status)?"
	voteNames   = "(current|curr?|my)?_?(voted?_?for(id)?|vote)"
	stateNames  = ".*(state|persist|meta|durable|volatile).*"
	innerNames  = stateNames + "|.*(term|log)|core|conf(ig)?|cfg|opt(ion)?s"
	commitNames = "commit(ted)?_?(index|idx|length|len)?"
)

// A member is a field of the node or of a struct in it, or a method that reads one.
type member struct {
	types.Object
	kind   types.Type
	path   []types.Object
	suffix string // Reading the member may need a suffix such as .Load().
}

func ofKind(kind types.BasicInfo) func(types.Type) bool {
	return func(t types.Type) bool { return query.IsBasic(t, kind) }
}

// memberOf describes a field. An atomic, or a value with its lock, is read through Load or Get.
func memberOf(above []types.Object, f *types.Var) *member {
	m := &member{Object: f, kind: f.Type(), path: append(above[:len(above):len(above)], f)}
	named, ok := query.Pointee(m.kind).(*types.Named)
	if !ok || !isRecord(named) || named.Obj().Pkg().Name() != "atomic" && len(fieldsIn(named)) > 2 {
		return m
	}
	for _, reader := range methodsIn(m.kind) {
		s := signatureOf(reader)
		if query.HasName("Load Get", reader.Name()) && s.Params().Len() == 0 &&
			s.Results().Len() == 1 && (reader.Pkg().Name() == "atomic" ||
			query.Is[*types.Basic](s.Results().At(0).Type())) {
			m.kind, m.suffix = s.Results().At(0).Type(), "."+reader.Name()+"()"
		}
	}
	return m
}

// isPrivateState recognises a struct that only groups some fields of its owner.
func isPrivateState(t types.Type) bool {
	return isRecord(t) && methodsIn(t) == nil && firstOf(fieldsIn(t), (*types.Var).Exported) == nil
}

// field returns the least deeply nested field whose name and type fit, or nil. It does not search
// the structs of libraries.
func (o *outline) field(t types.Type, pattern string, fits func(types.Type) bool) *member {
	for queue := []*member{{kind: t}}; len(queue) > 0; queue = queue[1:] {
		for _, f := range fieldsIn(queue[0].kind) {
			m, long := memberOf(queue[0].path, f), f.Name()
			if len(m.path) > 1 { // For example, term.Number counts as termNumber.
				long = queue[0].Name() + long
			}
			if (matches(pattern, f.Name()) || matches(pattern, long)) && fits(m.kind) &&
				(m.suffix == "" || o.isVisible(f)) {
				return m
			} else if len(m.path) < 3 && o.isOurs(m.kind) && (f.Embedded() ||
				matches(innerNames, f.Name()) || len(m.path) == 1 && (isPrivateState(m.kind) ||
				matches(stateNames, typeNameOf(m.kind)) || o.methodsNamed(t, "tick") != nil)) {
				queue = append(queue, m)
			}
		}
	}
	return nil
}

func (o *outline) fieldOrGetter(t types.Type, pattern string, fits func(types.Type) bool) *member {
	if m := o.field(t, pattern, fits); m != nil {
		return m
	}
	return o.getter(t, pattern, fits)
}

func (o *outline) getter(t types.Type, pattern string, fits func(types.Type) bool) *member {
	for _, f := range o.methodsNamed(t, "(get)?("+pattern+")") {
		s := signatureOf(f)
		if s.Params().Len() == 0 && s.Results().Len() == 1 && fits(s.Results().At(0).Type()) {
			return &member{f, s.Results().At(0).Type(), []types.Object{f}, "()"}
		}
	}
	return nil
}

// selectorOf returns a text such as "state.term", and whether the adapter may name those fields.
func (d *drafter) selectorOf(m *member) (selector string, isVisible bool) {
	var names []string
	isVisible = true
	for i, f := range m.path {
		v, isField := f.(*types.Var)
		if isField && v.Embedded() && i+1 < len(m.path) && len(names) == 0 {
			next := m.path[i+1]
			if promoted, _, _ := types.LookupFieldOrMethod(d.node, true, next.Pkg(),
				next.Name()); promoted == next {
				continue
			}
		}
		names, isVisible = append(names, f.Name()), isVisible && d.isVisible(f)
	}
	return strings.Join(names, "."), isVisible
}

func (d *drafter) memberText(m *member) string {
	if m.Parent() != nil { // It is a global.
		return d.nameText(m) + m.suffix
	}
	selector, isVisible := d.selectorOf(m)
	if !isVisible {
		return fmt.Sprintf("sim.Field($node, %q)", selector)
	}
	return "$node." + selector + m.suffix
}

// typedText is like memberText, but the expression has the member's type even if the member is
// private, so the view can compute with it.
func (d *drafter) typedText(m *member) string {
	if _, isVisible := d.selectorOf(m); !isVisible {
		return d.memberText(m) + ".(" + d.typeText(m.kind) + ")"
	}
	return d.memberText(m)
}

func (o *outline) vote(t types.Type) *member {
	return o.fieldOrGetter(t, voteNames, func(t types.Type) bool {
		return query.IsBasic(query.Pointee(t), idKinds)
	})
}

func (o *outline) term(t types.Type) *member {
	return o.fieldOrGetter(t, termNames, ofKind(types.IsInteger))
}

// hasTerms is false beside a store, where an epoch does not excuse two leaders.
func (d *drafter) hasTerms() bool {
	return !d.shares && d.term(d.node) != nil
}

func (d *drafter) chooseFirstID() {
	// If 0 means "nobody", no node may have that id.
	id, vote := d.field(d.node, ownIDNames, ofKind(types.IsInteger)), d.vote(d.node)
	if vote != nil && query.IsBasic(vote.kind, types.IsInteger) {
		d.firstID = pointsIf(query.IsBasic(vote.kind, types.IsUnsigned) ||
			d.isEverSetTo(vote.Object, 0) && !d.isEverSetTo(vote.Object, -1), 1)
	} else if vote == nil && id != nil {
		holder := d.field(d.node, holderNames, ofKind(types.IsInteger))
		d.firstID = pointsIf(d.decide(whetherIDsBeginAtOne, query.IsBasic(id.kind, types.IsUnsigned) ||
			holder != nil && !d.isEverSetTo(holder.Object, -1)), 1)
	}
}

func isLog(t types.Type) bool {
	return query.Is[*types.Slice](t) && firstOf(fieldsIn(elementOf(t)), func(f *types.Var) bool {
		return matches(".*term", f.Name()) && query.IsBasic(f.Type(), types.IsInteger)
	}) != nil
}

// hasDummyEntry reports whether the log seems to start with a placeholder. That is the case if the
// code makes it with length 1, or gives it an entry that consists of constants.
func (d *drafter) hasDummyEntry(log *member) (has bool) {
	for _, value := range d.assigned[log.Object] {
		eachBelow(value, func(call *ast.CallExpr) {
			has = has || types.ExprString(call.Fun) == "make" && len(call.Args) > 1 &&
				d.isConstant(call.Args[1], 1)
		})
		eachBelow(value, func(entry *ast.CompositeLit) {
			isDummy := isAlike(d.Info.TypeOf(entry), elementOf(log.kind))
			for _, part := range entry.Elts {
				if pair, ok := part.(*ast.KeyValueExpr); ok {
					part = pair.Value
				}
				isDummy = isDummy && (d.Info.Types[part].Value != nil || d.Info.Types[part].IsNil())
			}
			has = has || isDummy
		})
	}
	return has
}

// logAndCommit returns the view's members "log" and "commit", and any statements that they need
// first.
func (d *drafter) logAndCommit() (first, members string) {
	log := d.field(d.node, "(raft)?_?logs?|(log)?_?entries", isLog)
	commit := d.fieldOrGetter(d.node, commitNames, ofKind(types.IsInteger))
	if log == nil || d.skipsArguments {
		if commit != nil {
			first = ofView.guess(`the log is not checked; to check it, add "log" and "commit"`) + "\n"
		}
		return first, ""
	}
	members = fmt.Sprintf("\"log\": %s, %s\n", d.memberText(log),
		ofView.guess("the log has no dummy entry and no snapshot"))
	hasDummy := d.hasDummyEntry(log)
	if hasDummy {
		first = fmt.Sprintf("$entries := %s\nif len($entries) > 0 {\n$entries = $entries[1:] %s\n}\n",
			d.typedText(log), ofView.guess("the first entry is a dummy"))
		members = "\"log\": $entries, " + ofView.guess("the log has no snapshot") + "\n"
	}
	if commit != nil && d.isEverSetTo(commit.Object, -1) && !hasDummy {
		members += fmt.Sprintf("\"commit\": %s + 1, %s\n", d.typedText(commit),
			ofView.guess("indices begin at 0"))
	} else if commit != nil {
		members += fmt.Sprintf("\"commit\": %s, %s\n", d.memberText(commit),
			ofView.guess("indices begin at 1"))
	}
	return first, members
}

// clientWrite drafts the field Write of sim.Node. Without it, the log would stay empty.
func (d *drafter) clientWrite() string {
	names := "(submit|propose|replicate|apply|append)(command|cmd)?|start"
	for _, m := range d.methodsNamed(d.node, names) {
		var arguments []string
		values := 0
		for _, p := range neededParameters(m) {
			switch t := p.Type(); {
			case isContext(t):
				arguments = append(arguments, d.background())
			case isAny(t) || t == types.Typ[types.String]:
				arguments, values = append(arguments, "$value"), values+1
			case isBytes(t):
				arguments, values = append(arguments, "[]byte($value)"), values+1
			}
		}
		if m.Exported() && values == 1 && len(arguments) == len(neededParameters(m)) {
			return "Write: func($value string) { $node." + m.Name() + "(" + commas(arguments) + ") },\n"
		}
	}
	return ofView.guess("no client writes; add Write to put entries into the log") + "\n"
}

// roleAndTerm returns these members of the view, and any statement that they need first.
func (d *drafter) roleAndTerm() (first string, members []string) {
	role, term := d.role(), ""
	if m := d.readable(termNames, ofKind(types.IsInteger)); m != nil && !d.shares {
		term = d.memberText(m)
	}
	if test := d.widerTest(); test != "" && role != "" && role == d.namedRole() && d.hasTerms() {
		first = fmt.Sprintf("var $role any = %s\nif %s {\n$role = \"leader\"\n}\n", role, test)
		role = "$role"
	}
	if term == "" && !d.shares && (role == "" || d.votes(d.node)) {
		term = d.fillIn(types.Typ[types.Int], "the node's term; delete it if there are no terms")
	}
	if role == "" {
		role = "sim.Role(" + d.fillIn(types.Typ[types.Bool], "whether the node leads") + ")"
	}
	if members = []string{`"role": ` + role}; term == "" {
		return first, members
	}
	members = append(members, `"term": `+term)
	if m := d.vote(d.node); m != nil && d.firstID == 1 && query.IsBasic(m.kind, types.IsInteger) {
		members = append(members, `"voted_for": int(`+d.typedText(m)+") - 1")
	} else if m != nil {
		members = append(members, `"voted_for": `+d.memberText(m))
	}
	return first, members
}

func (d *drafter) viewAndWrite() string {
	first, members := d.roleAndTerm()
	all, log, write := commas(members), "", ""
	comment := ofView.guess("this role is what your service acts on")
	if d.hasTerms() {
		before := ""
		if before, log = d.logAndCommit(); before+log != "" {
			write = d.clientWrite()
		}
		first, comment = before+first, ofView.guess("the view's fields mean what their names say")
	}
	if log != "" || len(all) > 75 {
		all = "\n" + strings.Join(members, ",\n") + ",\n" + log
	}
	if d.isCaught {
		early := []string{`"role": "starting"`, `"term": 0`, `"voted_for": -1`}[:len(members)]
		first = "if $node == nil {\nreturn sim.Object{" + commas(early) + "}\n}\n" + first
	} else if !strings.Contains(first+all, "$node") && strings.Count(commas(d.lines), "$node") == 1 {
		d.addLine("_ = $node")
	}
	return fmt.Sprintf("View: func() sim.Object { %s\n%sreturn sim.Object{%s}\n},\n%s", comment,
		first,
		all, write)
}
