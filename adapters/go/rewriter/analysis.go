// What the rewriter has to know first: which code may wait, and which variables are live there.

package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"strings"

	"scrutineer/loggers"
)

type analysis struct {
	*project
	isSource   map[*types.Package]bool
	mayWait    map[types.Object]bool
	bodies     map[types.Object]*ast.BlockStmt
	changes    map[types.Object]bool // variables that are written after their declaration
	isShadowed map[token.Pos]bool    // local variables, by their declaration
	isReplaced map[types.Object]bool // by sim.Replace
	usesStore  bool
	sharing    *sharing // only while the code is rewritten
	races
}

func analyse(p *project) *analysis {
	a := &analysis{p, map[*types.Package]bool{}, map[types.Object]bool{},
		map[types.Object]*ast.BlockStmt{}, map[types.Object]bool{}, map[token.Pos]bool{},
		map[types.Object]bool{}, p.client.name != "", nil, races{}}
	for _, one := range p.packages {
		a.isSource[one.types] = true
		for _, file := range one.files {
			ast.Inspect(file, a.survey)
		}
	}
	for _, o := range p.info.Defs {
		a.noteShadow(o)
	}
	for _, o := range p.info.Implicits {
		a.noteShadow(o)
	}
	a.spread(a.mayWait)
	a.findRaces()
	return a
}

// spread adds each function that waits to the set, which `waits` reads in turn.
func (a *analysis) spread(set map[types.Object]bool) {
	for hasGrown := true; hasGrown; {
		hasGrown = false
		for function, body := range a.bodies {
			if !set[function] && a.waits(body) {
				set[function], hasGrown = true, true
			}
		}
	}
}

func (a *analysis) survey(n ast.Node) bool {
	for _, target := range a.writtenBy(n) {
		a.changes[a.variableOf(target)] = true
	}
	switch n := n.(type) {
	case *ast.FuncDecl:
		if n.Body != nil {
			a.bodies[a.info.Defs[n.Name]] = n.Body
		}
	case *ast.CallExpr:
		a.usesStore = a.usesStore || a.isOfSim(n.Fun, "UseStore")
		if a.isOfSim(n.Fun, "Replace") {
			a.isReplaced[a.replacedBy(n)], a.mayWait[a.replacedBy(n)] = true, true
		}
	}
	return true
}

// writtenBy returns the expressions that the node may write, now or through a pointer.
func (a *analysis) writtenBy(n ast.Node) []ast.Expr {
	switch n := n.(type) {
	case *ast.AssignStmt:
		var old []ast.Expr
		for _, target := range n.Lhs {
			if name, ok := target.(*ast.Ident); !ok || a.info.Uses[name] != nil {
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
		if s := a.info.Selections[n]; s != nil && s.Kind() == types.MethodVal {
			if is[*types.Pointer](receiverOf(s.Obj())) && !is[*types.Pointer](s.Recv()) {
				return []ast.Expr{n.X}
			}
		}
	}
	return nil
}

// variableOf returns the variable whose own memory has the expression; else nil.
func (a *analysis) variableOf(e ast.Expr) types.Object {
	switch e := unparen(e).(type) {
	case *ast.Ident:
		return a.info.ObjectOf(e)
	case *ast.SelectorExpr:
		if a.info.Selections[e] == nil {
			return a.info.Uses[e.Sel]
		} else if is[*types.Struct](a.info.TypeOf(e.X)) {
			return a.variableOf(e.X)
		}
	case *ast.IndexExpr:
		if is[*types.Array](a.info.TypeOf(e.X)) {
			return a.variableOf(e.X)
		}
	}
	return nil
}

// A variable may be live where another name hides it. It then gets a new name.
func (a *analysis) noteShadow(o types.Object) {
	if o == nil || o.Parent() == nil || o.Parent().Parent() == nil {
		return
	}
	if _, outer := o.Parent().Parent().LookupParent(o.Name(), o.Pos()); isLocalVariable(outer) {
		a.isShadowed[outer.Pos()] = true
	}
}

func isLocalVariable(o types.Object) bool {
	v, ok := o.(*types.Var)
	return ok && !v.IsField() && v.Parent() != nil && v.Parent() != v.Pkg().Scope() && v.Name() != "_"
}

func unparen(e ast.Expr) ast.Expr {
	for {
		inner, ok := e.(*ast.ParenExpr)
		if !ok {
			return e
		}
		e = inner.X
	}
}

// is says whether a type is of this kind, or is a type parameter that allows this kind.
func is[Kind types.Type](t types.Type) bool {
	if t == nil {
		return false
	}
	if _, ok := t.Underlying().(Kind); ok {
		return true
	}
	constraint, ok := t.Underlying().(*types.Interface)
	for i := 0; ok && i < constraint.NumEmbeddeds(); i++ {
		union, isUnion := constraint.EmbeddedType(i).(*types.Union)
		for k := 0; isUnion && k < union.Len(); k++ {
			if is[Kind](union.Term(k).Type()) {
				return true
			}
		}
		if !isUnion && is[Kind](constraint.EmbeddedType(i)) {
			return true
		}
	}
	return false
}

// receiverOf returns nil unless the object is a method.
func receiverOf(o types.Object) types.Type {
	if f, ok := o.(*types.Func); ok && f.Type().(*types.Signature).Recv() != nil {
		return f.Type().(*types.Signature).Recv().Type()
	}
	return nil
}

func isOfInterface(f *types.Func) bool {
	return receiverOf(f) != nil && types.IsInterface(receiverOf(f))
}

// named returns what an expression such as f, p.F, x.m or f[int] names; else nil.
func (a *analysis) named(e ast.Expr) types.Object {
	switch e := unparen(e).(type) {
	case *ast.Ident:
		return a.info.Uses[e]
	case *ast.SelectorExpr:
		return a.info.Uses[e.Sel]
	case *ast.IndexListExpr:
		return a.named(e.X)
	case *ast.IndexExpr:
		if f, isFunction := a.named(e.X).(*types.Func); isFunction {
			return f
		}
	}
	return nil
}

func (a *analysis) isOfSim(e ast.Expr, name string) bool {
	o := a.named(e)
	return o != nil && o.Pkg() != nil && o.Pkg().Path() == simPath && o.Name() == name
}

func (a *analysis) replacedBy(call *ast.CallExpr) types.Object {
	place := a.place(a.fset.Position(call.Pos()))
	f, ok := a.named(call.Args[0]).(*types.Func)
	if ok && receiverOf(f) == nil {
		return f
	}
	selector, _ := unparen(call.Args[0]).(*ast.SelectorExpr)
	if !ok || a.info.Selections[selector].Kind() != types.MethodExpr ||
		!types.Identical(receiverOf(f), a.info.TypeOf(selector.X)) || isOfInterface(f) {
		fail("%s: sim.Replace needs a function, or a method with its own receiver, as in (*Peer).Send",
			place)
	}
	if !a.isSource[f.Pkg()] {
		fail("%s: sim.Replace cannot change a method of %s, which runs as it is; replace the function "+
			"that calls it", place, f.Pkg().Path())
	}
	return f
}

// waits says whether the code may wait or be preempted, or needs its place, as a new timer does.
func (a *analysis) waits(code ast.Node) (does bool) {
	if code == nil {
		return false
	}
	ast.Inspect(code, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncLit:
			return false
		case *ast.GoStmt:
			for _, argument := range n.Call.Args {
				does = does || a.waits(argument)
			}
			does = does || a.waits(n.Call.Fun)
			return false
		case *ast.SendStmt, *ast.SelectStmt:
			does = true
		case *ast.BranchStmt:
			does = does || a.goesBack(n)
		case *ast.ForStmt:
			does = does || a.maySpin(n)
		case *ast.UnaryExpr:
			does = does || n.Op == token.ARROW
		case *ast.RangeStmt:
			over := a.info.TypeOf(n.X)
			does = does || is[*types.Chan](over) || is[*types.Signature](over)
		case *ast.CallExpr:
			does = does || a.callStops(n)
		}
		return !does
	})
	return does
}

func (a *analysis) callWaits(call *ast.CallExpr) bool {
	if literal, ok := unparen(call.Fun).(*ast.FuncLit); ok {
		return a.waits(literal.Body)
	}
	f, ok := a.named(call.Fun).(*types.Func)
	if !ok {
		return a.info.Types[call.Fun].IsValue()
	}
	if a.mayWait[f.Origin()] || isOfInterface(f) {
		return true
	}
	if a.isSource[f.Pkg()] {
		return false
	}
	// Beside a store, a draw of jitter waits for its value.
	if a.usesStore && hasName("math/rand math/rand/v2 crypto/rand", f.Pkg().Path()) {
		return true
	}
	// A dependency may serve a port, or call the user's code through an interface.
	if path := f.Pkg().Path(); !a.isStandard(path) && !loggers.Has(path, false) {
		return true
	}
	for _, argument := range call.Args {
		if is[*types.Signature](a.info.TypeOf(argument)) {
			return true
		}
	}
	return strings.Contains(waitingNames[f.Pkg().Path()], " "+f.Name()+" ")
}

var waitingNames = map[string]string{
	"sync":    " Lock RLock Wait ",
	"time":    " Sleep After NewTimer NewTicker Tick ",
	"context": " WithTimeout WithDeadline WithTimeoutCause WithDeadlineCause ",
	"net/rpc": " Call Accept ",
	"net/http": " Serve ServeTLS ListenAndServe ListenAndServeTLS Shutdown ServeHTTP " +
		"Do Get Head Post PostForm RoundTrip ",
	simPath: " Call Get Set Delete Expire CompareAndSet SetIfAbsent DeleteIfEqual Acquire " +
		"SetFenced Ask Pick WaitFor ",
	"scrutineer/sched": " AnyTicks Sleep ",
}

// A loop may be a busy wait unless its condition reads what its last clause counts.
func (a *analysis) maySpin(loop *ast.ForStmt) bool {
	counts := false
	for _, target := range a.writtenBy(loop.Post) {
		a.eachUse(loop.Cond, func(_ token.Pos, v types.Object) {
			counts = counts || v == a.variableOf(target)
		})
	}
	return !counts
}

func (a *analysis) goesBack(branch *ast.BranchStmt) bool {
	return branch.Tok == token.GOTO && a.info.Uses[branch.Label].Pos() < branch.Pos()
}

func (a *analysis) eachUse(code ast.Node, see func(token.Pos, types.Object)) {
	if code == nil {
		return
	}
	ast.Inspect(code, func(n ast.Node) bool {
		if name, ok := n.(*ast.Ident); ok && isLocalVariable(a.info.ObjectOf(name)) {
			see(name.Pos(), a.info.ObjectOf(name))
		}
		return true
	})
}

// captured returns the variables that the code uses, and does not declare.
func (a *analysis) captured(code ast.Node) (all []types.Object) {
	a.eachUse(code, func(_ token.Pos, v types.Object) {
		if v.Pos() < code.Pos() {
			all = append(all, v)
		}
	})
	return all
}

// live returns the variables in scope at this place that the function may still use: further down,
// in a loop around, in a deferred call, or as a result.
func (a *analysis) live(f *function, at token.Pos) (all []types.Object) {
	add := func(_ token.Pos, v types.Object) {
		if v.Pos() < at && v.Parent().Contains(at) {
			all = append(all, v)
		}
	}
	if f.kind.Results != nil {
		a.eachUse(f.kind.Results, add)
	}
	from := at
	ast.Inspect(f.body, func(n ast.Node) bool {
		if _, isDeferred := n.(*ast.DeferStmt); isDeferred {
			a.eachUse(n, add)
		} else if branch, ok := n.(*ast.BranchStmt); ok && a.goesBack(branch) {
			from = f.body.Pos()
		}
		return true
	})
	a.eachUse(f.body, func(use token.Pos, v types.Object) {
		isLive := use >= from
		for _, loop := range f.loops {
			isLive = isLive || use >= loop.repeated && v.Pos() < loop.renewed
		}
		if isLive {
			add(use, v)
		}
	})
	return all
}

// temporaries returns the calls and receives whose value a statement holds while it waits again,
// as the first one in `ask(a) + ask(b)`. The cases of a select are left out: they wait together.
func (a *analysis) temporaries(code ast.Node) (all []ast.Expr) {
	if _, isSelect := code.(*ast.SelectStmt); isSelect || code == nil {
		return nil
	}
	var waiting []ast.Expr
	ast.Inspect(code, func(n ast.Node) bool {
		if call, ok := n.(*ast.CallExpr); ok && a.callStops(call) {
			waiting = append(waiting, call)
		} else if receive, ok := n.(*ast.UnaryExpr); ok && receive.Op == token.ARROW {
			waiting = append(waiting, receive)
		}
		_, isLater := n.(*ast.FuncLit)
		return !isLater
	})
	for _, e := range waiting {
		_, isTuple := a.info.TypeOf(e).(*types.Tuple)
		if !isTuple && e.End() <= waiting[len(waiting)-1].Pos() {
			all = append(all, e)
		}
	}
	return all
}

// unlocksFirst says whether a goroutine gives a lock back before it takes one.
func (a *analysis) unlocksFirst(started ast.Expr) bool {
	var body ast.Node = started
	if declared := a.bodies[a.named(started)]; declared != nil {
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
