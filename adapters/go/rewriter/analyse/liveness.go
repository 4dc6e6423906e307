// This file finds the local variables that a waiting goroutine still needs. Only those belong to
// the node's state.

package analyse

import (
	"go/ast"
	"go/token"
	"go/types"

	"scrutineer/rewriter/query"
)

// A Loop describes a loop that encloses the position in question.
type Loop struct {
	Repeated token.Pos // The code from here on runs again.
	Renewed  token.Pos // Variables declared from here on are new in each iteration.
}

func (a *Analysis) eachUse(code ast.Node, see func(token.Pos, types.Object)) {
	if code == nil {
		return
	}
	ast.Inspect(code, func(n ast.Node) bool {
		if name, ok := n.(*ast.Ident); ok && query.IsLocalVariable(a.Info.ObjectOf(name)) {
			see(name.Pos(), a.Info.ObjectOf(name))
		}
		return true
	})
}

// Captured returns the variables that the code uses, and does not declare.
func (a *Analysis) Captured(code ast.Node) (all []types.Object) {
	a.eachUse(code, func(_ token.Pos, v types.Object) {
		if v.Pos() < code.Pos() {
			all = append(all, v)
		}
	})
	return all
}

// Live returns the variables in scope at this position that the function may still use. The use may
// be further down, in the next iteration of a loop, in a deferred call, or as a named result.
func (a *Analysis) Live(kind *ast.FuncType, body *ast.BlockStmt, loops []Loop, at token.Pos,
) (all []types.Object) {
	add := func(_ token.Pos, v types.Object) {
		if v.Pos() < at && v.Parent().Contains(at) {
			all = append(all, v)
		}
	}
	if kind.Results != nil {
		a.eachUse(kind.Results, add)
	}
	from := at
	ast.Inspect(body, func(n ast.Node) bool {
		if _, isDeferred := n.(*ast.DeferStmt); isDeferred {
			a.eachUse(n, add)
		} else if branch, ok := n.(*ast.BranchStmt); ok && a.GoesBack(branch) {
			from = body.Pos()
		}
		return true
	})
	a.eachUse(body, func(use token.Pos, v types.Object) {
		isLive := use >= from
		for _, loop := range loops {
			isLive = isLive || use >= loop.Repeated && v.Pos() < loop.Renewed
		}
		if isLive {
			add(use, v)
		}
	})
	return all
}

// Temporaries returns the calls and receives whose results a statement holds while it waits again,
// like the first call in `ask(a) + ask(b)`. A select has none, since its cases wait together.
func (a *Analysis) Temporaries(code ast.Node) (all []ast.Expr) {
	if _, isSelect := code.(*ast.SelectStmt); isSelect || code == nil {
		return nil
	}
	var waiting []ast.Expr
	ast.Inspect(code, func(n ast.Node) bool {
		if call, ok := n.(*ast.CallExpr); ok && a.CallStops(call) {
			waiting = append(waiting, call)
		} else if receive, ok := n.(*ast.UnaryExpr); ok && receive.Op == token.ARROW {
			waiting = append(waiting, receive)
		}
		_, isLater := n.(*ast.FuncLit)
		return !isLater
	})
	for _, e := range waiting {
		_, isTuple := a.Info.TypeOf(e).(*types.Tuple)
		if !isTuple && e.End() <= waiting[len(waiting)-1].Pos() {
			all = append(all, e)
		}
	}
	return all
}
