// Operations that never wait, but whose order among goroutines matters, such as an atomic access.
// The scheduler may stop a goroutine before each, so their statements note their variables too.

package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"path/filepath"

	"scrutineer/loggers"
)

type races struct {
	operations map[*ast.CallExpr]string // with the name that a trace gives each
	mayRace    map[types.Object]bool    // the functions that lead to one
	triesLocks bool
}

const (
	tryNames    = "Mutex.TryLock RWMutex.TryLock RWMutex.TryRLock"
	unlockNames = "Mutex.Unlock RWMutex.Unlock RWMutex.RUnlock"
)

var racingNames = map[string]string{
	"sync":    "Cond.* Map.* WaitGroup.Add WaitGroup.Wait " + tryNames,
	"time":    "Timer.* Ticker.*",
	"context": "Context.Err Cause",
}

// findRaces leaves out the libraries beside a store's client, whose atomics are mostly counters.
func (a *analysis) findRaces() {
	var calls []*ast.CallExpr
	for _, one := range a.packages {
		if loggers.Has(one.path, true) || !one.isOwn && a.client.name != "" {
			continue
		}
		for _, file := range one.files {
			ast.Inspect(file, func(n ast.Node) bool {
				if call, ok := n.(*ast.CallExpr); ok {
					calls = append(calls, call)
					a.triesLocks = a.triesLocks || a.callsOneOf(call, "sync", tryNames)
				}
				return true
			})
		}
	}
	a.operations, a.mayRace = map[*ast.CallExpr]string{}, map[types.Object]bool{}
	for _, call := range calls {
		if name := a.operationOf(call); name != "" {
			a.operations[call] = name
		}
	}
	a.spread(a.mayRace)
}

func (a *analysis) callsOneOf(call *ast.CallExpr, path, names string) bool {
	f, ok := a.named(call.Fun).(*types.Func)
	return ok && f.Pkg() != nil && f.Pkg().Path() == path && hasName(names, nameOf(f))
}

// Only TryLock can tell that an Unlock comes late.
func (a *analysis) operationOf(call *ast.CallExpr) string {
	switch f := a.named(call.Fun).(type) {
	case *types.Builtin:
		if hasName("close len", f.Name()) && is[*types.Chan](a.info.TypeOf(call.Args[0])) {
			return f.Name()
		}
	case *types.Func:
		if f.Pkg() == nil {
			return ""
		} else if path := f.Pkg().Path(); path == "sync/atomic" {
			return "atomic " + f.Name()
		} else if hasName(racingNames[path], nameOf(f)) ||
			a.triesLocks && a.callsOneOf(call, "sync", unlockNames) {
			return f.Name()
		}
	case *types.Var:
		if hasName("context.CancelFunc context.CancelCauseFunc", f.Type().String()) {
			return "cancel"
		}
	}
	return ""
}

// callStops says whether a goroutine may wait or be preempted in this call, or just before it.
func (a *analysis) callStops(call *ast.CallExpr) bool {
	f, ok := a.named(call.Fun).(*types.Func)
	return a.callWaits(call) || a.operations[call] != "" || ok && a.mayRace[f.Origin()]
}

// racing adds the place for a preemption to the At of some code.
//
//	close(c)
//	=> __s.Races(__f.At(&__sites[0], &c), "close at node.go:4", 1); __s.Close(c)
func (r *rewriter) racing(at string, place token.Pos, code ast.Node) string {
	if code == nil {
		return at
	}
	var all []*ast.CallExpr
	var later *ast.CallExpr
	ast.Inspect(code, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncLit, *ast.SelectStmt:
			return false
		case *ast.GoStmt:
			later = n.Call
		case *ast.DeferStmt:
			later = n.Call
		case *ast.CallExpr:
			if n != later && r.operations[n] != "" {
				all = append(all, n)
			}
		}
		return true
	})
	if all == nil {
		return at
	}
	return r.racesCall(at, all[0], len(all)) + r.line(place)
}

// racesCall names the first of so many operations.
//
//	work(len(c) + len(c))
//	=> __s.Races(__f.At(...), "len at node.go:4", 2)
func (r *rewriter) racesCall(at string, call *ast.CallExpr, count int) string {
	position := r.fset.PositionFor(call.Pos(), false)
	what := fmt.Sprintf("%s at %s%s:%d", r.operations[call], r.source.shortFolder,
		filepath.Base(position.Filename), position.Line)
	return fmt.Sprintf("%s__s.Races(%s, %q, %d)", r.line(call.Pos()), at, what, count)
}

// deferred returns a defer statement. A deferred cancel or Stop only tidies up.
//
//	defer close(c)
//	=> defer __s.Close(c); defer __s.Races(__s.Yes, "close at node.go:4", 1)
//
//	func last() int { defer ask(); return 1 }
//	=> defer __s.Deferring(-1); defer ask(); defer __s.Deferring(1)
func (r *rewriter) deferred(n *ast.DeferStmt) string {
	text, name := r.splice(n, r.text), r.operations[n.Call]
	if name == "cancel" || name == "Stop" || !r.callStops(n.Call) {
		return text
	} else if name != "" {
		text += "; defer " + r.racesCall(truth(true), n.Call, 1)
	}
	if results := r.function.kind.Results; results.NumFields() > 0 && results.List[0].Names == nil {
		return "defer __s.Deferring(-1); " + text + "; defer __s.Deferring(1)"
	}
	return text
}
