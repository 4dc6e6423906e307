// This file finds the wait groups that nothing waits for. Code often counts its goroutines only for
// a Stop method that the adapter never calls. The state can then omit the count, which saves most
// states.
//
// If a Wait runs after all, the runtime refuses the check. So a mistake here changes no verdict.

package analyse

import (
	"go/ast"
	"go/types"

	"scrutineer/rewriter/query"
)

// UnawaitedGroups returns the receivers of all method calls on groups whose Wait never runs.
func (a *Analysis) UnawaitedGroups() map[ast.Expr]bool {
	operands := map[ast.Expr]bool{}
	x, mayRun := newIndex(a), a.declarationsThatMayRun()
	for variable, reads := range x.reads {
		// Calls on an embedded group do not name the field, so we might miss its Wait.
		isUnawaited := variable.Type().String() == "sync.WaitGroup" && !variable.(*types.Var).Embedded()
		for i := 0; isUnawaited && i < len(reads); i++ {
			method, isMethod := x.parent[reads[i]].(*ast.SelectorExpr)
			isUnawaited = isMethod && (method.Sel.Name != "Wait" || !mayRun[x.declarationOf(method)])
		}
		for i := 0; isUnawaited && i < len(reads); i++ {
			operands[reads[i]] = true
		}
	}
	return operands
}

func (x *index) declarationOf(n ast.Node) ast.Node {
	for {
		if _, isFile := x.parent[n].(*ast.File); isFile {
			return n
		}
		n = x.parent[n]
	}
}

// declarationsThatMayRun returns the declarations that the program can reach. Any mention of a
// function counts as a call, and an interface's method reaches all methods of that name.
func (a *Analysis) declarationsThatMayRun() map[ast.Node]bool {
	var open []ast.Node
	named := map[any][]ast.Node{} // The key is a function's object, or a method's name.
	for _, one := range a.Packages {
		for _, file := range one.Files {
			for _, declaration := range file.Decls {
				f, isFunction := declaration.(*ast.FuncDecl)
				if !isFunction || f == a.Adapter || a.mayRunUnmentioned(f) {
					open = append(open, declaration)
				} else if named[a.Info.Defs[f.Name]] = []ast.Node{f}; f.Recv != nil {
					named[f.Name.Name] = append(named[f.Name.Name], f)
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

// mayRunUnmentioned reports whether a function may run although no rewritten code mentions it. A
// server or a library may call any exported method, but is unlikely to call Stop() or Stop(ctx).
func (a *Analysis) mayRunUnmentioned(f *ast.FuncDecl) bool {
	if f.Recv == nil || !f.Name.IsExported() {
		return f.Name.Name == "init" || f.Name.Name == "main" && a.Adapter == nil
	}
	parameters := a.Info.Defs[f.Name].Type().(*types.Signature).Params()
	return parameters.Len() > 1 ||
		parameters.Len() == 1 && parameters.At(0).Type().String() != "context.Context"
}
