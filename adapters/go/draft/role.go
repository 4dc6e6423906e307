// This file guesses how the view can tell whether the node leads.

package draft

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"

	"scrutineer/rewriter/query"
)

func isFlag(t types.Type) bool {
	return query.IsBasic(t, types.IsBoolean) || matches("u?int32", t.String())
}

// panicsOnSomeRole reports whether the type's String method omits one of its constants and may
// panic.
func (d *drafter) panicsOnSomeRole(t *types.Named) bool {
	reached := d.reachOf(d.methodsNamed(t, "String")...)
	for _, one := range d.visible {
		if c, ok := one.(*types.Const); ok && c.Type() == t && !reached[c] {
			return reached[types.Universe.Lookup("panic")]
		}
	}
	return false
}

// roleIn returns the expression that derives the role from a member. It returns "" if it cannot
// tell which value means that the node leads.
func (d *drafter) roleIn(m *member) string {
	scope := m.Pkg().Scope()
	named, hasOwnType := m.kind.(*types.Named)
	if hasOwnType {
		scope = named.Obj().Pkg().Scope()
	}
	for _, name := range scope.Names() {
		c, ok := scope.Lookup(name).(*types.Const)
		switch {
		case !ok || !matches(leaderNames, name) ||
			query.IsBasic(c.Type(), types.IsString) != query.IsBasic(m.kind, types.IsString):
		case query.IsBasic(m.kind, types.IsString) && matches(`"leader"`, c.Val().String()),
			query.IsBasic(m.kind, types.IsInteger) && c.Type() == m.kind && hasOwnType &&
				matches(".*leader.*", name) && (!d.isVisible(c) || !d.panicsOnSomeRole(named)):
			return d.memberText(m)
		case d.isVisible(c) && types.AssignableTo(c.Type(), m.kind):
			return fmt.Sprintf("sim.Role(%s == %s)", d.typedText(m), d.nameText(c))
		}
	}
	if query.IsBasic(m.kind, types.IsString) &&
		(d.hasTerms() || matches(".*(role|state)", m.Name())) {
		return d.memberText(m)
	}
	return ""
}

// global finds a variable of a program that keeps its state outside any struct.
func (d *drafter) global(pattern string, fits func(types.Type) bool) *member {
	for _, x := range d.visible {
		if v, ok := x.(*types.Var); ok && d.code[v] && matches(pattern, v.Name()) &&
			fits(memberOf(nil, v).kind) {
			return memberOf(nil, v)
		}
	}
	return nil
}

// readable finds a field, a getter that the view may call, or a global.
func (d *drafter) readable(pattern string, fits func(types.Type) bool) *member {
	if m := d.fieldOrGetter(d.node, pattern, fits); m != nil && !d.mayWait(m) {
		return m
	}
	return d.global(pattern, fits)
}

func (d *drafter) mayWait(m *member) bool {
	return d.asksStore(m.Object) && d.leaderTest() == "" ||
		d.doesItself(m.Object, func(n ast.Node) bool {
			_, sends := n.(*ast.SendStmt)
			return sends
		})
}

// flags returns the tests of whether the node leads. The method that a service would call comes
// first, since it may also look at the clock.
func (d *drafter) flags() (all []string) {
	isBool := ofKind(types.IsBoolean)
	for _, m := range []*member{d.getter(d.node, "isleader", isBool),
		d.getter(d.node, leadsNames, isBool), d.field(d.node, leadsNames, isFlag),
		d.global(leadsNames, isFlag)} {
		switch {
		case m == nil || d.mayWait(m) || all != nil && all[0] == d.typedText(m):
		case isBool(m.kind):
			all = append(all, d.typedText(m))
		case !matches(holderNames, m.Name()) || d.isEverSetTo(m.Object, 1) || d.shares:
			all = append(all, d.typedText(m)+" != 0")
		}
	}
	return all
}

// roleOfPart asks a part of the node, for a service that wraps its election.
func (d *drafter) roleOfPart() string {
	for _, f := range fieldsIn(d.node) {
		m := d.getter(f.Type(), leadsNames, ofKind(types.IsBoolean))
		if m == nil || !d.isVisible(f) || d.mayWait(m) || d.leaseCalls[m.Object] != nil ||
			d.typeNames[f.Type().String()] != "" {
			continue
		}
		test := "$node." + f.Name() + "." + m.Name() + "()"
		if d.zero(f.Type()) == "nil" {
			return "$node." + f.Name() + " != nil && " + test
		}
		return test
	}
	return ""
}

// namedRole returns the role if the node has one, such as "candidate", or else "".
func (d *drafter) namedRole() string {
	for _, names := range []string{"role", roleNames, roleNames + "(v|val|value)"} {
		if m := d.readable(names, ofKind(idKinds)); m != nil && d.roleIn(m) != "" {
			return d.roleIn(m)
		}
	}
	return ""
}

// widerTest returns the call of IsLeader, if that may be true in other roles than the leader's.
func (d *drafter) widerTest() string {
	m := d.getter(d.node, "isleader", ofKind(types.IsBoolean))
	if m == nil || !m.Exported() || d.mayWait(m) || d.bodies[m.Object] == nil {
		return ""
	}
	isNarrow := query.Contains(d.bodies[m.Object], func(e *ast.BinaryExpr) bool {
		return e.Op == token.EQL && matches(`(\w+\.)?"?`+leaderNames+`"?`, types.ExprString(e.Y))
	})
	if isNarrow &&
		!query.Contains(d.bodies[m.Object], func(e *ast.BinaryExpr) bool { return e.Op == token.LOR }) {
		return ""
	}
	return d.typedText(m)
}

// isOwnLeader compares the leader that the node knows with its own id.
func (d *drafter) isOwnLeader() string {
	holder := d.readable(holderNames, ofKind(idKinds))
	if holder == nil {
		return ""
	}
	names := []string{ownIDNames + "|identity|rank|pid", addressNames}
	for _, pattern := range names[pointsIf(matches(".*addr.*", holder.Name()), 1):] {
		if id := d.readable(pattern, func(t types.Type) bool { return t == holder.kind }); id != nil {
			return d.typedText(holder) + " == " + d.typedText(id)
		}
	}
	return ""
}

func (d *drafter) leaderTest() string {
	if d.client == nil {
		return ""
	}
	return d.client.LeaderTest
}

// roles returns the expressions that could be the view's role, the likeliest first.
func (d *drafter) roles() (all []string) {
	flags, heard := d.flags(), d.heardRole()
	asked := d.getter(d.node, leadsNames, ofKind(types.IsBoolean))
	if asked == nil { // A service may also read an exported field.
		asked = d.field(d.node, leadsNames, isFlag)
	}
	switch {
	case d.hasTerms() && d.field(d.node, leadsNames, isFlag) == nil:
		flags = append([]string{d.namedRole()}, flags...)
	case d.isFunction() && d.entry != d.main(): // The caller never sees the node.
		flags = append([]string{heard, d.leaderTest()}, flags...)
	case heard != "" && asked != nil && asked.Exported() && !d.mayWait(asked) && flags != nil:
		// A service may rely on either, so neither may be true at two nodes.
		flags = append([]string{flags[0] + " || " + heard}, flags...)
	default:
		flags = append([]string{heard}, flags...)
	}
	for _, one := range append(flags, d.leaderTest(), d.namedRole(), d.isOwnLeader(),
		d.roleOfPart()) {
		if one != "" && (all == nil || one != all[0]) {
			all = append(all, one)
		}
	}
	return all
}

// role returns "" if there is no guess.
func (d *drafter) role() string {
	all := append(d.roles(), "")
	return all[pointsIf(len(all) > 2 && d.decide(whetherRoleIsSecond, false), 1)]
}
