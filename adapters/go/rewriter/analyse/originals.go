// A replacement may wrap the method that it replaces, so its own calls must reach the original.

package analyse

import (
	"go/ast"
	"go/types"

	"scrutineer/rewriter/query"
)

// FindOriginals finds the selectors by which a replacement names the method that it replaces,
// either directly or through other functions of the adapter. It maps each to the method's key.
func (a *Analysis) FindOriginals() map[*ast.SelectorExpr]string {
	found := map[*ast.SelectorExpr]string{}
	replacements, functions := a.partsOfAdapter()
	for _, call := range replacements {
		method := a.ReplacedBy(call)
		isVisited := map[types.Object]bool{method: true}
		var visit func(ast.Node) bool
		visit = func(n ast.Node) bool {
			if selector, ok := n.(*ast.SelectorExpr); ok && a.mayBe(selector, method) {
				found[selector] = query.KeyOf(method)
			} else if name, ok := n.(*ast.Ident); ok && !isVisited[a.Info.Uses[name]] {
				isVisited[a.Info.Uses[name]] = true
				for _, code := range functions[a.Info.Uses[name]] {
					ast.Inspect(code, visit)
				}
			}
			return true
		}
		if query.ReceiverOf(method) != nil {
			ast.Inspect(call.Args[1], visit)
		}
	}
	return found
}

func (a *Analysis) mayBe(selector *ast.SelectorExpr, method types.Object) bool {
	f, ok := a.Info.Uses[selector.Sel].(*types.Func)
	return ok && (f == method || f.Name() == method.Name() && query.ReceiverOf(f) != nil &&
		query.IsOfInterface(f))
}

// partsOfAdapter returns the adapter's calls of sim.Replace, and the code of its functions and
// function variables.
func (a *Analysis) partsOfAdapter() (calls []*ast.CallExpr, code map[types.Object][]ast.Node) {
	code = map[types.Object][]ast.Node{}
	define := func(target ast.Expr, value ast.Node) {
		name, _ := target.(*ast.Ident)
		if o := a.Info.ObjectOf(name); o != nil && query.Is[*types.Signature](o.Type()) {
			code[o] = append(code[o], value)
		}
	}
	visit := func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.CallExpr:
			if a.IsOfSim(n.Fun, "Replace") {
				calls = append(calls, n)
			}
		case *ast.FuncDecl:
			define(n.Name, n)
		case *ast.AssignStmt:
			for i, value := range n.Rhs {
				define(n.Lhs[i], value)
			}
		case *ast.ValueSpec:
			for i, value := range n.Values {
				define(n.Names[i], value)
			}
		}
		return true
	}
	for _, one := range a.Packages {
		for _, parsed := range one.Files {
			if query.ImportsSim(parsed) {
				ast.Inspect(parsed, visit)
			}
		}
	}
	return calls, code
}
