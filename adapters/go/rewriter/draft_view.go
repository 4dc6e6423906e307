// Guesses which struct is the node, and which of its fields make the view.

package main

import (
	"fmt"
	"go/types"
	"strings"
)

// A member is a field of the node, or of a struct in it.
type member struct {
	*types.Var
	path []*types.Var
}

// field returns the first field that fits, the nearest first; nil if none does.
func field(t types.Type, pattern string, kind types.BasicInfo, above ...*types.Var) *member {
	structure, _ := pointee(t).Underlying().(*types.Struct)
	for i := 0; structure != nil && i < structure.NumFields(); i++ {
		if f := structure.Field(i); matches(pattern, f.Name()) && isBasic(f.Type(), kind) {
			return &member{f, append(above, f)}
		}
	}
	for i := 0; structure != nil && len(above) < 2 && i < structure.NumFields(); i++ {
		if f := structure.Field(i); f.Embedded() || matches(".*(state|persist|meta).*", f.Name()) {
			if inner := field(f.Type(), pattern, kind, append(above, f)...); inner != nil {
				return inner
			}
		}
	}
	return nil
}

func (d *drafter) isVisible(o types.Object) bool { return o.Exported() || o.Pkg() == d.root.types }

func (d *drafter) nameText(o types.Object) string {
	if o.Pkg() == d.root.types {
		return o.Name()
	}
	return d.qualifier(o.Pkg()) + "." + o.Name()
}

func (d *drafter) memberText(m *member) string {
	var names []string
	isVisible := true
	for _, f := range m.path {
		if isVisible = isVisible && d.isVisible(f); !f.Embedded() {
			names = append(names, f.Name())
		}
	}
	if !isVisible {
		return fmt.Sprintf("sim.Field(node, %q)", strings.Join(names, "."))
	}
	return "node." + strings.Join(names, ".")
}

func method(t types.Type, fits func(string, *types.Signature) bool) *types.Func {
	methods := types.NewMethodSet(t)
	for i := 0; i < methods.Len(); i++ {
		if m := methods.At(i).Obj().(*types.Func); fits(m.Name(), m.Type().(*types.Signature)) {
			return m
		}
	}
	return nil
}

const (
	termNames = "(current|curr?)?_?(term|epoch)"
	roleNames = "(current|curr?|raft|server|node)?_?(role|state|status|identity|mode)"
	voteNames = "voted?_?for"
)

func (d *drafter) stateMethod(t types.Type) *types.Func {
	return method(types.NewPointer(t), func(name string, s *types.Signature) bool {
		return matches("(get)?state", name) && s.Params().Len() == 0 && s.Results().Len() == 2 &&
			isBasic(s.Results().At(0).Type(), types.IsInteger) &&
			isBasic(s.Results().At(1).Type(), types.IsBoolean)
	})
}

// constructor returns the function with the most parameters that returns this type, or the one with
// none.
func constructor(scope *types.Scope, t types.Type, hasParameters bool) (best *types.Func) {
	most := -1
	for _, name := range scope.Names() {
		f, ok := scope.Lookup(name).(*types.Func)
		if !ok {
			continue
		}
		s := f.Type().(*types.Signature)
		if s.Results().Len() > 0 && types.Identical(s.Results().At(0).Type(), t) &&
			s.Params().Len() > most && (hasParameters || s.Params().Len()+s.Results().Len() == 1) {
			best, most = f, s.Params().Len()
		}
	}
	return best
}

// The node is the struct that looks most like one. findNode returns the best score so far.
func (d *drafter) findNode(scope *types.Scope, best int) int {
	for _, name := range scope.Names() {
		_, isType := scope.Lookup(name).(*types.TypeName)
		t, ok := scope.Lookup(name).Type().(*types.Named)
		if !isType || !ok || !is[*types.Struct](t) || t.TypeParams() != nil || !d.isVisible(t.Obj()) ||
			method(types.NewPointer(t), func(name string, _ *types.Signature) bool {
				return name == "ProtoMessage"
			}) != nil {
			continue
		}
		score := 0
		for _, sign := range []bool{
			field(t, termNames, types.IsInteger) != nil, d.stateMethod(t) != nil,
			field(t, roleNames+"|(is)?leader|leads", ^types.IsUntyped) != nil, t.NumMethods() > 2,
			field(t, voteNames, ^types.IsUntyped) != nil} {
			if sign {
				score++
			}
		}
		if score > best && t.NumMethods() > 0 {
			d.node, d.scope, best = t, scope, score
		}
	}
	return best
}

func (d *drafter) role() string {
	if f := field(d.node, "(is)?leader|leads", types.IsBoolean); f != nil {
		return d.memberText(f)
	}
	f := field(d.node, roleNames, types.IsInteger|types.IsString)
	for _, name := range d.scope.Names() {
		c, ok := d.scope.Lookup(name).(*types.Const)
		if !ok || f == nil || !matches("(role|state|status)?_?leader", name) {
			continue
		}
		if _, hasOwnType := c.Type().(*types.Named); hasOwnType && c.Type() == f.Type() {
			return d.memberText(f)
		} else if d.isVisible(c) {
			return fmt.Sprintf("sim.Role(%s == %s)", d.memberText(f), d.nameText(c))
		}
	}
	if f != nil && isBasic(f.Type(), types.IsString) {
		return d.memberText(f)
	}
	return "sim.Role(" + d.fillIn(types.Typ[types.Bool], "whether the node leads") + ")"
}

func (d *drafter) view() string {
	first, role, term := "", d.role(), d.fillIn(types.Typ[types.Int], "the node's term")
	if f := field(d.node, termNames, types.IsInteger); f != nil {
		term = d.memberText(f)
	}
	if m := d.stateMethod(d.node); m != nil && strings.Contains(role+term, "FillIn") {
		first, role, term = "term, leads := node."+m.Name()+"()\n", "sim.Role(leads)", "term"
	}
	vote := ""
	if f := field(d.node, voteNames, types.IsInteger|types.IsString); f != nil {
		vote = `, "voted_for": ` + d.memberText(f)
	}
	return fmt.Sprintf(`%sreturn sim.Object{"role": %s, "term": %s%s}`, first, role, term, vote)
}
