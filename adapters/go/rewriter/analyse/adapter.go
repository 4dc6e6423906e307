// This file finds the adapter and its calls of package sim.

package analyse

import (
	"go/ast"
	"go/types"

	"scrutineer/rewriter/importpath"
	"scrutineer/rewriter/query"
	"scrutineer/rewriter/try"
)

// IsOfSim reports whether the expression refers to this name in package sim.
func (a *Analysis) IsOfSim(e ast.Expr, name string) bool {
	o := a.Named(e)
	return o != nil && o.Pkg() != nil && o.Pkg().Path() == importpath.Sim && o.Name() == name
}

// ReplacedBy returns the function that a call of sim.Replace replaces. It fails if that function
// cannot be replaced.
func (a *Analysis) ReplacedBy(call *ast.CallExpr) types.Object {
	place := a.Place(a.Fset.Position(call.Pos()))
	f, ok := a.Named(call.Args[0]).(*types.Func)
	if ok && query.ReceiverOf(f) == nil {
		return f
	}
	selector, _ := query.Unparen(call.Args[0]).(*ast.SelectorExpr)
	if !ok || a.Info.Selections[selector].Kind() != types.MethodExpr ||
		!types.Identical(query.ReceiverOf(f), a.Info.TypeOf(selector.X)) || query.IsOfInterface(f) {
		try.Fail("%s: sim.Replace needs a function, or a method with its own receiver, "+
			"as in (*Peer).Send", place)
	}
	if !a.IsSource[f.Pkg()] {
		try.Fail("%s: sim.Replace cannot change a method of %s, which runs as it is; "+
			"replace the function that calls it", place, f.Pkg().Path())
	}
	return f
}

// IsInAdapter reports whether the node lies inside the function that calls sim.Main.
func (a *Analysis) IsInAdapter(n ast.Node) bool {
	return a.Adapter != nil && a.Adapter.Pos() <= n.Pos() && n.End() <= a.Adapter.End()
}

// FindAdapter returns the function that calls sim.Main.
func (a *Analysis) FindAdapter() (found *ast.FuncDecl) {
	for _, parsed := range a.Root.Files {
		for _, declaration := range parsed.Decls {
			f, _ := declaration.(*ast.FuncDecl)
			isPlain := f != nil && f.Recv == nil && f.Type.Params.NumFields() == 0 &&
				f.Name.Name != "init"
			ast.Inspect(declaration, func(n ast.Node) bool {
				call, ok := n.(*ast.CallExpr)
				if !ok || !a.IsOfSim(call.Fun, "Main") {
					return true
				} else if !isPlain || found != nil {
					try.Fail("%s: accepted: one call of sim.Main, in a plain function "+
						"such as func scrutineer()", a.Place(a.Fset.Position(call.Pos())))
				}
				found = f
				return true
			})
		}
	}
	if found == nil {
		try.Fail("%s has no adapter, since nothing calls sim.Main; 'scrutineer init go %s' drafts one",
			a.TypedDir, a.TypedDir)
	}
	return found
}
