// This file guesses from the user's statements what a function does, and how a setting is treated.

package draft

import (
	"go/ast"
	"go/token"
	"go/types"
	"strconv"
	"strings"

	"scrutineer/rewriter/query"
)

// These functions of libraries return only after a long time.
const lasting = `.*/(leaderelection\.Run(OrDie)?|concurrency\.(Campaign|Lock)|wait\..*Until.*)`

func (o *outline) isLoop(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.ForStmt:
		_, counts := n.Post.(*ast.IncDecStmt)
		return n.Cond == nil || !counts && query.Contains(n, o.isWait)
	case *ast.RangeStmt:
		return query.Is[*types.Chan](o.Info.TypeOf(n.X))
	case *ast.CallExpr:
		return isFunctionOf(lasting, o.objectOf(n.Fun))
	}
	return false
}

func isReceive(n ast.Node) bool {
	e, ok := n.(*ast.UnaryExpr)
	return ok && e.Op == token.ARROW
}

func (o *outline) isWait(n ast.Node) bool {
	call, ok := n.(*ast.CallExpr)
	return isReceive(n) || ok && isFunctionOf(`.*\.(.*sleep.*|wait.*)`, o.objectOf(call.Fun))
}

// loops reports whether some of this code goes on for a long time.
func (o *outline) loops(code reach) bool {
	for x := range code {
		if _, isKnown := o.hasLoop[x]; !isKnown && o.bodies[x] != nil {
			o.hasLoop[x] = query.Contains(o.bodies[x], o.isLoop)
		}
		if o.hasLoop[x] {
			return true
		}
	}
	return code.calls(`time\.AfterFunc`)
}

func startsGoroutine(n ast.Node) bool {
	if call, isCall := n.(*ast.CallExpr); isCall {
		return matches(`(.*\.)?((safe)?go(safe)?|afterfunc)`, types.ExprString(call.Fun))
	}
	_, isGo := n.(*ast.GoStmt)
	return isGo
}

// doesItself reports whether the function or a callee has such a node outside new goroutines.
func (o *outline) doesItself(f types.Object, fits func(ast.Node) bool) (does bool) {
	seen := reach{}
	var visit func(types.Object)
	visit = func(x types.Object) {
		if seen[x] || o.bodies[x] == nil {
			return
		}
		seen[x] = true
		ast.Inspect(o.bodies[x], func(n ast.Node) bool {
			if does || n == nil || startsGoroutine(n) {
				return false
			} else if call, ok := n.(*ast.CallExpr); ok {
				visit(o.objectOf(call.Fun))
			}
			does = does || fits(n)
			return true
		})
	}
	visit(f)
	return does
}

// blocks reports whether the function runs the election itself, and does not just start it.
func (o *outline) blocks(f types.Object) bool {
	return o.doesItself(f, func(n ast.Node) bool {
		s, ok := n.(*ast.BlockStmt)
		for i := 0; ok && i < len(s.List); i++ {
			if e, ok := s.List[i].(*ast.ExprStmt); ok &&
				matches(`<-.*done.*|.*\.wait\(\)`, types.ExprString(e.X)) {
				return true
			}
		}
		return o.isLoop(n)
	})
}

func (o *outline) asksStore(f types.Object) bool {
	return o.doesItself(f, func(n ast.Node) bool {
		call, ok := n.(*ast.CallExpr)
		return ok && o.isCallOfStore(o.objectOf(call.Fun))
	})
}

// runsInGoroutine reports whether a new goroutine calls a function of this name.
func (o *outline) runsInGoroutine(name string) (runs bool) {
	eachNode(o, func(g *ast.GoStmt) {
		runs = runs || !query.Contains(g, o.isLoop) &&
			query.Contains(g, func(n *ast.Ident) bool { return matches(name, n.Name) })
	})
	return runs
}

// A zeroRule says what the code does if a field or a parameter is zero.
type zeroRule int

const (
	usesZero zeroRule = iota
	rejectsZero
	replacesZero
)

func (o *outline) noteZeroRule(test *ast.IfStmt) {
	eachBelow(test.Cond, func(e *ast.BinaryExpr) {
		x := o.objectOf(e.X)
		if x == nil || !matches(`(==|<=)(0|""|nil)|<1`, e.Op.String()+types.ExprString(e.Y)) {
			return
		}
		if query.Contains(test.Body, func(s *ast.AssignStmt) bool {
			return o.objectOf(s.Lhs[0]) == x
		}) {
			o.ifZero[x] = replacesZero
		} else if o.ifZero[x] == usesZero && query.Contains(test.Body, func(n *ast.Ident) bool {
			return matches("err.+|panic.*|fatal.*", n.Name)
		}) {
			o.ifZero[x] = rejectsZero
		}
	})
}

// noteNilTest goes by the name, since a setting is often copied into the node before its test.
func (o *outline) noteNilTest(e *ast.BinaryExpr) {
	if x := o.objectOf(e.X); x != nil && o.Info.Types[e.Y].IsNil() {
		o.mayBeNil[strings.ToLower(x.Name())] = true
	}
}

// isSetByCode reports whether the election's own code, or a default, gives the field a value.
func (d *drafter) isSetByCode(field types.Object) bool {
	for _, value := range d.assigned[field] {
		isElsewhere := false
		for f, body := range d.bodies {
			isElsewhere = isElsewhere || body != nil && body.Pos() <= value.Pos() &&
				value.Pos() < body.End() && !d.code[f] && !matches(defaultNames, f.Name())
		}
		if !isElsewhere && !d.Info.Types[value].IsNil() {
			return true
		}
	}
	return false
}

// noteDefault recognises calls such as cmp.Or(c.TTL, usual) and SetDefault(&c.TTL, usual).
func (o *outline) noteDefault(call *ast.CallExpr) {
	if len(call.Args) > 1 && isFunctionOf(`cmp\.Or|.*\.\w*default\w*`, o.objectOf(call.Fun)) {
		eachBelow(call.Args[0], func(e *ast.SelectorExpr) { o.ifZero[o.objectOf(e)] = replacesZero })
	}
}

// firstCase returns the first text that a switch on this setting accepts, or "".
func (o *outline) firstCase(setting *types.Var) (first string) {
	eachNode(o, func(s *ast.SwitchStmt) {
		if o.objectOf(s.Tag) != setting || len(s.Body.List) == 0 {
			return
		}
		for _, e := range s.Body.List[0].(*ast.CaseClause).List {
			if text, _ := o.textOf(e); text != "" && first == "" {
				first = strconv.Quote(text)
			}
		}
	})
	return first
}

// withOptionalMethods returns the methods of an interface, and those of each interface to which the
// code converts it. Without the latter, a feature such as pre-vote would be off.
func (o *outline) withOptionalMethods(t types.Type) []*types.Func {
	all := methodsIn(t)
	add := func(value, kind ast.Expr) {
		optional := o.Info.TypeOf(kind)
		if optional == nil || !types.IsInterface(optional) || !isAlike(o.Info.TypeOf(value), t) {
			return
		}
		for _, m := range methodsIn(optional) {
			if o.isVisible(m) &&
				firstOf(all, func(known *types.Func) bool { return known.Name() == m.Name() }) == nil {
				all = append(all, m)
			}
		}
	}
	eachNode(o, func(e *ast.TypeAssertExpr) { add(e.X, e.Type) })
	eachNode(o, func(s *ast.TypeSwitchStmt) {
		eachBelow(s.Assign, func(e *ast.TypeAssertExpr) {
			for _, clause := range s.Body.List {
				for _, kind := range clause.(*ast.CaseClause).List {
					add(e.X, kind)
				}
			}
		})
	})
	return all
}
