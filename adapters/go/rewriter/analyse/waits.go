// This file finds the code at which a goroutine may wait.

package analyse

import (
	"go/ast"
	"go/token"
	"go/types"
	"strings"

	"scrutineer/loggers"
	"scrutineer/rewriter/importpath"
	"scrutineer/rewriter/query"
)

// waitingNames lists the functions and methods of the runtime that wait or create a timer. A method
// of an interface, or a function that takes a function, needs no entry: callWaits covers both.
var waitingNames = map[string]string{
	"sync":    " Lock RLock Wait ",
	"time":    " Sleep After NewTimer NewTicker Tick ",
	"context": " WithTimeout WithDeadline WithTimeoutCause WithDeadlineCause ",
	"net":     " Accept AcceptTCP Read ReadFrom ReadFromUDP ",
	"net/rpc": " Call Accept ",
	"net/http": " Serve ServeTLS ListenAndServe ListenAndServeTLS Shutdown ServeHTTP " +
		"Do Get Head Post PostForm RoundTrip ",
	importpath.Sim: " Call CallContext Get Set Delete Expire CompareAndSet SetIfAbsent " +
		"DeleteIfEqual Acquire SetFenced Pick WaitFor BreakConnections ",
	importpath.Datastore: " AnyTicks Ask AskOn ",
}

// spread adds every function that waits to the set. Waits consults the same set for callees, so the
// loop repeats until nothing changes.
func (a *Analysis) spread(set map[types.Object]bool) {
	for hasGrown := true; hasGrown; {
		hasGrown = false
		for function, body := range a.Bodies {
			if !set[function] && a.Waits(body) {
				set[function], hasGrown = true, true
			}
		}
	}
}

// Waits reports whether the code may wait or be preempted. Creating a timer counts too, because the
// runtime needs to know where that happens.
func (a *Analysis) Waits(code ast.Node) (does bool) {
	if code == nil {
		return false
	}
	ast.Inspect(code, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncLit:
			return false
		case *ast.GoStmt:
			for _, argument := range n.Call.Args {
				does = does || a.Waits(argument)
			}
			does = does || a.Waits(n.Call.Fun)
			return false
		case *ast.SendStmt, *ast.SelectStmt:
			does = true
		case *ast.BranchStmt:
			does = does || a.GoesBack(n)
		case *ast.ForStmt:
			does = does || a.MaySpin(n)
		case *ast.UnaryExpr:
			does = does || n.Op == token.ARROW
		case *ast.RangeStmt:
			over := a.Info.TypeOf(n.X)
			does = does || query.Is[*types.Chan](over) || query.Is[*types.Signature](over)
		case *ast.CallExpr:
			does = does || a.CallStops(n)
		}
		return !does
	})
	return does
}

func (a *Analysis) callWaits(call *ast.CallExpr) bool {
	if literal, ok := query.Unparen(call.Fun).(*ast.FuncLit); ok {
		return a.Waits(literal.Body)
	}
	f, ok := a.Named(call.Fun).(*types.Func)
	if !ok {
		return a.Info.Types[call.Fun].IsValue()
	}
	if a.mayWait[f.Origin()] || query.IsOfInterface(f) {
		return true
	}
	if a.IsSource[f.Pkg()] {
		return false
	}
	// With a store, drawing a random delay waits until the search has chosen the value.
	if a.UsesStore && query.HasName("math/rand math/rand/v2 crypto/rand", f.Pkg().Path()) {
		return true
	}
	// A dependency may serve a port, or call the user's code through an interface.
	if path := f.Pkg().Path(); !a.IsStandard(path) && !loggers.Has(path, false) {
		return true
	}
	for _, argument := range call.Args {
		if query.Is[*types.Signature](a.Info.TypeOf(argument)) {
			return true
		}
	}
	return strings.Contains(waitingNames[f.Pkg().Path()], " "+f.Name()+" ")
}

// MaySpin reports whether a loop may be a busy wait. A counting loop, whose condition reads a
// variable that its post statement writes, is not one.
func (a *Analysis) MaySpin(loop *ast.ForStmt) bool {
	counts := false
	for _, target := range a.WrittenBy(loop.Post) {
		a.eachUse(loop.Cond, func(_ token.Pos, v types.Object) {
			counts = counts || v == a.variableOf(target)
		})
	}
	return !counts
}

// GoesBack reports whether the statement is a goto to an earlier label.
func (a *Analysis) GoesBack(branch *ast.BranchStmt) bool {
	return branch.Tok == token.GOTO && a.Info.Uses[branch.Label].Pos() < branch.Pos()
}

// UnlocksFirst reports whether the function of a go statement unlocks a mutex before it locks one.
func (a *Analysis) UnlocksFirst(started ast.Expr) bool {
	var body ast.Node = started
	if declared := a.Bodies[a.Named(started)]; declared != nil {
		body = declared
	}
	first := ""
	ast.Inspect(body, func(n ast.Node) bool {
		if s, ok := n.(*ast.SelectorExpr); ok && first == "" {
			if name := strings.TrimPrefix(s.Sel.Name, "R"); name == "Lock" || name == "Unlock" {
				first = name
			}
		}
		return first == ""
	})
	return first == "Unlock"
}
