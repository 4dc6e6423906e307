// This file finds the functions that sim.Node names in Work.

package analyse

import (
	"go/ast"
	"go/types"

	"scrutineer/rewriter/query"
	"scrutineer/rewriter/try"
)

// findWork fills a.Work. The replacement of such a function is work too.
func (a *Analysis) findWork() {
	named := map[types.Object]bool{}
	note := func(target, list ast.Expr) {
		if !a.IsOfSim(target, "Work") {
			return
		}
		literal, ok := query.Unparen(list).(*ast.CompositeLit)
		if !ok {
			try.Fail("%s: write Work as a list of names, such as []any{work, (*Service).send}",
				a.Place(a.Fset.Position(list.Pos())))
		}
		for _, one := range literal.Elts {
			f, ok := a.Named(one).(*types.Func)
			if !ok || a.Bodies[f.Origin()] == nil {
				try.Fail("%s: Work has %s; accepted: the name of a function or a method whose code is "+
					"yours, such as work or (*Service).send", a.Place(a.Fset.Position(one.Pos())),
					types.ExprString(one))
			}
			named[f] = true
			a.Work[a.Bodies[f.Origin()]], a.mayWait[f.Origin()] = query.NameOf(f), true
		}
	}
	a.inAdapter(func(n ast.Node) {
		if pair, ok := n.(*ast.KeyValueExpr); ok {
			note(pair.Key, pair.Value)
		} else if s, ok := n.(*ast.AssignStmt); ok {
			for i := range s.Lhs {
				note(s.Lhs[i], s.Rhs[i%len(s.Rhs)])
			}
		}
	})
	a.inAdapter(func(n ast.Node) {
		call, ok := n.(*ast.CallExpr)
		if !ok || !a.IsOfSim(call.Fun, "Replace") || !named[a.ReplacedBy(call)] {
			return
		} else if literal, ok := query.Unparen(call.Args[1]).(*ast.FuncLit); ok {
			a.Work[literal.Body] = query.NameOf(a.ReplacedBy(call))
		} else if f := a.Named(call.Args[1]); a.Bodies[f] != nil {
			a.Work[a.Bodies[f]], a.mayWait[f] = query.NameOf(a.ReplacedBy(call)), true
		} else {
			try.Fail("%s: sim.Replace needs a function's name or its code to replace a part of Work",
				a.Place(a.Fset.Position(call.Pos())))
		}
	})
}

func (a *Analysis) inAdapter(see func(ast.Node)) {
	for _, parsed := range a.Root.Files {
		isAdapter := query.ImportsSim(parsed)
		ast.Inspect(parsed, func(n ast.Node) bool {
			see(n)
			return isAdapter
		})
	}
}
