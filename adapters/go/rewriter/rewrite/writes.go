// This file adds hooks after assignments, so that a trace can show what each line has changed.

package rewrite

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"strings"

	"scrutineer/rewriter/query"
)

// afterWrites returns the hook that reports a statement's writes. It skips the function's own local
// variables.
//
//	n.term = x
//	=> n.term = x;
//	   if __trail.Watching {
//	   __hook.Wrote("n.term", func() __hook.Values { return __hook.Values{n.term} }) }
//
//	use(func() { x++ })
//	=> x++; if __trail.Watching { __hook.WroteCaptured("x", ...) }
func (r *rewriter) afterWrites(n ast.Stmt) string {
	var shown, values []string
	hook := "Wrote"
	for _, target := range r.sharedTargets(n) {
		shown, values = append(shown, types.ExprString(target)), append(values, r.text(target))
		if name, ok := query.Unparen(target).(*ast.Ident); ok &&
			query.IsLocalVariable(r.Info.Uses[name]) {
			hook = "WroteCaptured"
		}
	}
	if shown == nil || r.IsInAdapter(n) || r.IsInClient(n.Pos()) {
		return ""
	}
	reader := "func() __hook.Values { return __hook.Values{" + strings.Join(values, ", ") + "} }"
	return fmt.Sprintf("; if __trail.Watching { %s__hook.%s(%q, %s) }", r.line(n.Pos()), hook,
		strings.Join(shown, ", "), reader)
}

// afterFlags returns the hook by which the runtime sees a role that ends within its step.
//
//	(with counters)
//	var leads bool
//	func win() { leads = true }
//	=> __hook.WroteFlag()
func (r *rewriter) afterFlags(n ast.Stmt) string {
	for _, target := range r.sharedTargets(n) {
		if t := r.Info.TypeOf(target); r.source.IsOwn && t != nil &&
			(query.IsBasic(t, types.IsBoolean) || query.Pointee(t).String() == "sync/atomic.Bool") {
			return "; __hook.WroteFlag()"
		}
	}
	return ""
}

// sharedTargets returns what a statement writes, except for the function's own local variables.
func (r *rewriter) sharedTargets(n ast.Stmt) (all []ast.Expr) {
	var targets []ast.Expr
	switch n := n.(type) {
	case *ast.AssignStmt, *ast.IncDecStmt:
		targets = r.WrittenBy(n)
	case *ast.ExprStmt:
		targets = r.writtenByCall(n.X)
	}
	for _, target := range targets {
		name, isName := query.Unparen(target).(*ast.Ident)
		isOwn := isName && query.IsLocalVariable(r.Info.Uses[name]) &&
			r.Info.Uses[name].Pos() > r.function.kind.Pos()
		if !isOwn && r.IsPure(target) {
			all = append(all, target)
		}
	}
	return all
}

// writtenByCall returns the expression that a call of delete or of package sync/atomic may write.
//
//	var votes map[int]bool
//	func forget() { delete(votes, 1) }
//	=> delete(votes, 1); if __trail.Watching { __hook.Wrote("votes", ...) }
func (r *rewriter) writtenByCall(e ast.Expr) []ast.Expr {
	call, ok := e.(*ast.CallExpr)
	if !ok {
		return nil
	}
	f, ok := r.Named(call.Fun).(*types.Func)
	if r.Builtin(call) == "delete" {
		return call.Args[:1]
	} else if !ok || f.Pkg() == nil || f.Pkg().Path() != "sync/atomic" {
		return nil
	} else if method, ok := call.Fun.(*ast.SelectorExpr); ok && query.ReceiverOf(f) != nil {
		return []ast.Expr{method.X}
	} else if address, ok := call.Args[0].(*ast.UnaryExpr); ok && address.Op == token.AND {
		return []ast.Expr{address.X}
	}
	return call.Args[:1]
}

// passesCall returns the call by which a trace finds the line that has served a client, or "". Only
// the user's project gets these calls, and only if its adapter has clients. A deferred function
// only cleans up, so it gets none.
//
//	(with clients)
//	(with counters)
//	var value string
//	func get() string { return value }
//	=> __s.Passes(__program.Yes, ...); return value
func (r *rewriter) passesCall(n ast.Stmt) string {
	_, isEmpty := n.(*ast.EmptyStmt)
	isOfService := r.file.counters != nil
	if isEmpty || !r.hasClients || r.cleanups > 0 ||
		!isOfService && !(r.source.IsOwn && r.file.isAdapter) {
		return ""
	}
	return fmt.Sprintf("%s__s.Passes(%s, %s); ", r.line(n.Pos()), boolText(isOfService),
		boolText(r.sharing.ReadsText[n]))
}
