// Package analyse computes what package rewrite needs to know about type-checked code: which calls
// may wait, which variables are live there, which statements touch shared memory, and what random
// numbers are used for. It changes no code.
package analyse

import (
	"go/ast"
	"go/token"
	"go/types"

	"scrutineer/rewriter/importpath"
	"scrutineer/rewriter/load"
	"scrutineer/rewriter/query"
)

// An Analysis holds the facts about all rewritten packages of a project.
type Analysis struct {
	*load.Project
	IsSource   map[*types.Package]bool
	mayWait    map[types.Object]bool
	Bodies     map[types.Object]*ast.BlockStmt
	Changes    map[types.Object]bool     // These variables are written after their declaration.
	IsShadowed map[token.Pos]bool        // An inner name hides the locals that are declared here.
	IsReplaced map[types.Object]bool     // The adapter passes these functions to sim.Replace.
	Work       map[*ast.BlockStmt]string // Each body of the leader's work maps to its function's name.
	UsesStore  bool
	Adapter    *ast.FuncDecl
	races
}

// Project analyses a type-checked project.
func Project(p *load.Project) *Analysis {
	a := &Analysis{p, map[*types.Package]bool{}, map[types.Object]bool{},
		map[types.Object]*ast.BlockStmt{}, map[types.Object]bool{}, map[token.Pos]bool{},
		map[types.Object]bool{}, map[*ast.BlockStmt]string{}, p.Client.HasStore(), nil, races{}}
	for _, one := range p.Packages {
		a.IsSource[one.Types] = true
		for _, file := range one.Files {
			ast.Inspect(file, a.noteNode)
		}
	}
	for _, o := range p.Info.Defs {
		a.noteShadow(o)
	}
	for _, o := range p.Info.Implicits {
		a.noteShadow(o)
	}
	a.findWork()
	a.spread(a.mayWait)
	a.findRaces()
	return a
}

func (a *Analysis) noteNode(n ast.Node) bool {
	for _, target := range a.WrittenBy(n) {
		a.Changes[a.variableOf(target)] = true
	}
	switch n := n.(type) {
	case *ast.FuncDecl:
		if n.Body != nil {
			a.Bodies[a.Info.Defs[n.Name]] = n.Body
		}
	case *ast.CallExpr:
		a.UsesStore = a.UsesStore || a.IsOfSim(n.Fun, "UseStore")
		if a.IsOfSim(n.Fun, "Replace") {
			a.IsReplaced[a.ReplacedBy(n)], a.mayWait[a.ReplacedBy(n)] = true, true
		}
	}
	return true
}

// WrittenBy returns the expressions that the node may write, now or through a pointer.
func (a *Analysis) WrittenBy(n ast.Node) []ast.Expr {
	switch n := n.(type) {
	case *ast.AssignStmt:
		var old []ast.Expr
		for _, target := range n.Lhs {
			if name, ok := target.(*ast.Ident); !ok || a.Info.Uses[name] != nil {
				old = append(old, target)
			}
		}
		return old
	case *ast.IncDecStmt:
		return []ast.Expr{n.X}
	case *ast.RangeStmt:
		return []ast.Expr{n.Key, n.Value}
	case *ast.SliceExpr:
		return []ast.Expr{&ast.IndexExpr{X: n.X}}
	case *ast.UnaryExpr:
		if n.Op == token.AND {
			return []ast.Expr{n.X}
		}
	case *ast.SelectorExpr:
		if s := a.Info.Selections[n]; s != nil && s.Kind() == types.MethodVal {
			if query.Is[*types.Pointer](query.ReceiverOf(s.Obj())) &&
				!query.Is[*types.Pointer](s.Recv()) {
				return []ast.Expr{n.X}
			}
		}
	}
	return nil
}

// variableOf returns the variable that contains the expression's memory, such as v for v.field. It
// returns nil if the memory lies behind a pointer, a slice or a map.
func (a *Analysis) variableOf(e ast.Expr) types.Object {
	switch e := query.Unparen(e).(type) {
	case *ast.Ident:
		return a.Info.ObjectOf(e)
	case *ast.SelectorExpr:
		if a.Info.Selections[e] == nil {
			return a.Info.Uses[e.Sel]
		} else if query.Is[*types.Struct](a.Info.TypeOf(e.X)) {
			return a.variableOf(e.X)
		}
	case *ast.IndexExpr:
		if query.Is[*types.Array](a.Info.TypeOf(e.X)) {
			return a.variableOf(e.X)
		}
	}
	return nil
}

// noteShadow records the local variable that this declaration hides. The hidden variable may still
// be live, so it needs a new name by which the frame can refer to it.
func (a *Analysis) noteShadow(o types.Object) {
	if o == nil || o.Parent() == nil || o.Parent().Parent() == nil {
		return
	}
	if _, outer := o.Parent().Parent().LookupParent(o.Name(), o.Pos()); query.IsLocalVariable(outer) {
		a.IsShadowed[outer.Pos()] = true
	}
}

// Named returns the object that an expression such as f, p.F, x.m or f[int] refers to, or nil.
func (a *Analysis) Named(e ast.Expr) types.Object {
	switch e := query.Unparen(e).(type) {
	case *ast.Ident:
		return a.Info.Uses[e]
	case *ast.SelectorExpr:
		return a.Info.Uses[e.Sel]
	case *ast.IndexListExpr:
		return a.Named(e.X)
	case *ast.IndexExpr:
		if f, isFunction := a.Named(e.X).(*types.Func); isFunction {
			return f
		}
	}
	return nil
}

// IsDuration reports whether the expression has the type time.Duration.
func (a *Analysis) IsDuration(e ast.Expr) bool {
	t := a.Info.TypeOf(e)
	return t != nil && t.String() == "time.Duration"
}

// IsInClient reports whether a position lies in the store's client library. The constants,
// comparisons and variables there would mean nothing to the user.
func (a *Analysis) IsInClient(at token.Pos) bool {
	for _, one := range a.Packages {
		if one.Files[0].Pos() <= at && at <= one.Files[len(one.Files)-1].End() {
			return importpath.MatchesAny(one.Path, a.Client.Rewritten)
		}
	}
	return false
}

// Builtin returns the name of the built-in function that is called, or "" for any other call.
func (a *Analysis) Builtin(call *ast.CallExpr) string {
	if b, ok := a.Named(call.Fun).(*types.Builtin); ok {
		return b.Name()
	}
	return ""
}

// IsPure reports whether the expression can be evaluated again without side effects.
func (a *Analysis) IsPure(e ast.Expr) bool {
	isPure := !a.Info.Types[e].IsType()
	ast.Inspect(e, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.CallExpr:
			isPure = isPure && (a.Info.Types[n.Fun].IsType() || a.Builtin(n) == "len")
		case *ast.UnaryExpr:
			isPure = isPure && n.Op != token.ARROW
		}
		return isPure
	})
	return isPure
}
