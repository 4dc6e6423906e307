// This file guesses the field Work of sim.Node: the functions that the code calls only under the
// leader's flag, or from the callback for a win.

package draft

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"

	"scrutineer/rewriter/query"
)

const (
	winNames    = "on(startedleading|elected|promoted?|bec[oa]meleader|leader(ship)?(acquired|gained))"
	noWorkNames = lossNames + "|.*(renew|refresh|extend|keepalive|heartbeat|close|shutdown|cancel).*|" +
		"(log|print|debug).*"
)

// lastName returns b for a.b, a.b() and a.b.Load().
func lastName(e ast.Expr) string {
	switch e := query.Unparen(e).(type) {
	case *ast.Ident:
		return e.Name
	case *ast.CallExpr:
		return lastName(e.Fun)
	case *ast.SelectorExpr:
		if matches("load|get", e.Sel.Name) {
			return lastName(e.X)
		}
		return e.Sel.Name
	}
	return ""
}

// impliesLead reports whether the node leads if the test has this outcome.
func impliesLead(test ast.Expr, outcome bool) bool {
	switch e := query.Unparen(test).(type) {
	case *ast.UnaryExpr:
		return e.Op == token.NOT && impliesLead(e.X, !outcome)
	case *ast.BinaryExpr:
		return (e.Op == token.LAND && outcome || e.Op == token.LOR && !outcome) &&
			(impliesLead(e.X, outcome) || impliesLead(e.Y, outcome))
	}
	return outcome && matches(leadsNames, lastName(test))
}

// leadersCode returns the parts of the user's code that only a leader reaches.
func (o *outline) leadersCode() (all []ast.Node) {
	addAfterGuard := func(list []ast.Stmt) {
		isGuarded := false
		for _, one := range list {
			if s, ok := one.(*ast.IfStmt); isGuarded {
				all = append(all, one)
			} else if ok && len(s.Body.List) > 0 && impliesLead(s.Cond, false) {
				switch s.Body.List[len(s.Body.List)-1].(type) {
				case *ast.ReturnStmt, *ast.BranchStmt:
					isGuarded = true
				}
			}
		}
	}
	addIf := func(isOfLeader bool, code ast.Node) {
		if isOfLeader {
			all = append(all, code)
		}
	}
	eachNode(o, func(n ast.Node) {
		switch n := n.(type) {
		case *ast.IfStmt:
			addIf(impliesLead(n.Cond, true), n.Body)
		case *ast.ForStmt:
			addIf(impliesLead(n.Cond, true), n.Body)
		case *ast.KeyValueExpr:
			addIf(matches(winNames, lastName(n.Key)), n.Value)
		case *ast.FuncDecl:
			addIf(n.Body != nil && matches(winNames, n.Name.Name), n.Body)
		case *ast.BlockStmt:
			addAfterGuard(n.List)
		case *ast.CommClause:
			addAfterGuard(n.Body)
		}
	})
	return all
}

// isPlainWork is false for a function that tests the flag, and so is itself a guard. One that
// returns a value is mostly a helper, and one that calls the store is mostly the election.
func (d *drafter) isPlainWork(f *types.Func) bool {
	return !matches(noWorkNames, f.Name()) && len(valueResults(signatureOf(f))) == 0 &&
		!d.reachOf(f).has(func(x types.Object) bool {
			_, isFunction := x.(*types.Func)
			v, isVariable := x.(*types.Var)
			isTest := isFunction || isVariable && isFlag(memberOf(nil, v).kind)
			return isTest && matches(leadsNames, x.Name()) ||
				isFunction && d.isCallOfStore(x) && !d.isOutside(&d.subject, x)
		})
}

// workMember returns "" among peers, where such functions are the election's own heartbeats.
func (d *drafter) workMember() string {
	if !d.shares || d.skipsArguments {
		return ""
	}
	isOfLeader, uses, others := map[*ast.Ident]bool{}, reach{}, reach{}
	for _, code := range d.leadersCode() {
		eachBelow(code, func(name *ast.Ident) { isOfLeader[name] = true })
	}
	eachNode(d.outline, func(name *ast.Ident) {
		uses[d.Info.Uses[name]] = true
		others[d.Info.Uses[name]] = others[d.Info.Uses[name]] || !isOfLeader[name]
	})
	var names []string
	for _, f := range d.functionsIn(d.code) {
		if !uses[f] || others[f] || d.called[f] || !d.isPlainWork(f) {
			continue
		} else if receiver := query.ReceiverOf(f); receiver != nil {
			names = append(names, fmt.Sprintf("(%s).%s", d.typeText(receiver), f.Name()))
		} else {
			names = append(names, d.nameText(f))
		}
	}
	if names == nil {
		return ""
	}
	return fmt.Sprintf("%s\nWork: []any{%s},\n",
		ofView.guess("only a leader may run %s", commas(names)), commas(names))
}
