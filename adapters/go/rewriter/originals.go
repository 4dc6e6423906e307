// A replacement may wrap the method that it replaces, so its own calls must reach the original.

package main

import (
	"go/ast"
	"go/types"
)

// findOriginals returns the places at which a replacement, or a function of the adapter that it
// uses, names its own method. Each has the key of that method.
func (r *rewriter) findOriginals() map[*ast.SelectorExpr]string {
	found := map[*ast.SelectorExpr]string{}
	replacements, functions := r.partsOfAdapter()
	for _, call := range replacements {
		method := r.replacedBy(call)
		isVisited := map[types.Object]bool{method: true}
		var visit func(ast.Node) bool
		visit = func(n ast.Node) bool {
			if selector, ok := n.(*ast.SelectorExpr); ok && r.mayBe(selector, method) {
				found[selector] = keyOf(method)
			} else if name, ok := n.(*ast.Ident); ok && !isVisited[r.info.Uses[name]] {
				isVisited[r.info.Uses[name]] = true
				for _, code := range functions[r.info.Uses[name]] {
					ast.Inspect(code, visit)
				}
			}
			return true
		}
		if receiverOf(method) != nil {
			ast.Inspect(call.Args[1], visit)
		}
	}
	return found
}

func (r *rewriter) mayBe(selector *ast.SelectorExpr, method types.Object) bool {
	f, ok := r.info.Uses[selector.Sel].(*types.Func)
	return ok && (f == method || f.Name() == method.Name() && receiverOf(f) != nil && isOfInterface(f))
}

// partsOfAdapter returns the calls of sim.Replace, and the code behind each name of a function.
func (r *rewriter) partsOfAdapter() (calls []*ast.CallExpr, code map[types.Object][]ast.Node) {
	code = map[types.Object][]ast.Node{}
	define := func(target ast.Expr, value ast.Node) {
		name, _ := target.(*ast.Ident)
		if o := r.info.ObjectOf(name); o != nil && is[*types.Signature](o.Type()) {
			code[o] = append(code[o], value)
		}
	}
	visit := func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.CallExpr:
			if r.isOfSim(n.Fun, "Replace") {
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
	for _, one := range r.packages {
		for _, parsed := range one.files {
			if importsSim(parsed) {
				ast.Inspect(parsed, visit)
			}
		}
	}
	return calls, code
}
