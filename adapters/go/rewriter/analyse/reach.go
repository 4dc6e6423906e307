// This file finds the code that a run may reach.

package analyse

import (
	"go/ast"
	"go/types"

	"scrutineer/rewriter/query"
)

// Reached returns the roots among the declarations, and the functions that they can reach without
// entering a skipped one. Any mention of a function counts as a call, and an interface's method
// reaches all methods of that name.
func (a *Analysis) Reached(isRoot func(ast.Node) bool, isSkipped map[types.Object]bool,
) map[ast.Node]bool {
	var open []ast.Node
	named := map[any][]ast.Node{} // The key is a function's object, or a method's name.
	for _, one := range a.Packages {
		for _, file := range one.Files {
			for _, declaration := range file.Decls {
				f, isFunction := declaration.(*ast.FuncDecl)
				switch {
				case isFunction && isSkipped[a.Info.Defs[f.Name]]:
				case isRoot(declaration):
					open = append(open, declaration)
				case isFunction:
					if named[a.Info.Defs[f.Name]] = []ast.Node{f}; f.Recv != nil {
						named[f.Name.Name] = append(named[f.Name.Name], f)
					}
				}
			}
		}
	}
	mayRun := map[ast.Node]bool{}
	for ; len(open) > 0; open = open[1:] {
		if mayRun[open[0]] {
			continue
		}
		mayRun[open[0]] = true
		ast.Inspect(open[0], func(n ast.Node) bool {
			name, _ := n.(*ast.Ident)
			if f, ok := a.Info.Uses[name].(*types.Func); ok && query.IsOfInterface(f) {
				open = append(open, named[f.Name()]...)
			} else if ok {
				open = append(open, named[f.Origin()]...)
			}
			return true
		})
	}
	return mayRun
}

// MayRunUnmentioned reports whether code may run although no rewritten code mentions it. A server
// or a library may call any exported method, but is unlikely to call Stop() or Stop(ctx).
func (a *Analysis) MayRunUnmentioned(code ast.Node) bool {
	f, isFunction := code.(*ast.FuncDecl)
	if !isFunction || f == a.Adapter {
		return true
	} else if f.Recv == nil || !f.Name.IsExported() {
		return f.Name.Name == "init" || f.Name.Name == "main" && a.Adapter == nil
	}
	parameters := a.Info.Defs[f.Name].Type().(*types.Signature).Params()
	return parameters.Len() > 1 ||
		parameters.Len() == 1 && parameters.At(0).Type().String() != "context.Context"
}

// Unwrapped returns the replaced functions that never run, since the adapter does not call them.
func (a *Analysis) Unwrapped() map[types.Object]bool {
	all, mentions := map[types.Object]bool{}, map[types.Object]int{}
	a.inAdapter(func(n ast.Node) {
		if name, ok := n.(*ast.Ident); ok {
			mentions[a.Info.Uses[name]]++
		}
	})
	for f := range a.IsReplaced {
		if a.Work[a.Bodies[f]] != "" {
			mentions[f]--
		}
		all[f] = mentions[f] <= 1 // The call of sim.Replace is one mention.
	}
	return all
}

// GlobalsSetBy returns the globals whose value, field or element the code may set.
func (a *Analysis) GlobalsSetBy(code ast.Node) (all []types.Object) {
	ast.Inspect(code, func(n ast.Node) bool {
		for _, target := range a.WrittenBy(n) {
			if global := a.globalBehind(target); global != nil {
				all = append(all, global)
			}
		}
		return true
	})
	return all
}

func (a *Analysis) globalBehind(e ast.Expr) types.Object {
	if v, ok := a.Named(e).(*types.Var); ok && v.Pkg() != nil && v.Parent() == v.Pkg().Scope() {
		return v
	}
	switch e := query.Unparen(e).(type) {
	case *ast.SelectorExpr:
		return a.globalBehind(e.X)
	case *ast.IndexExpr:
		return a.globalBehind(e.X)
	case *ast.StarExpr:
		return a.globalBehind(e.X)
	}
	return nil
}
