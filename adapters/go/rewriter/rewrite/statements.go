// This file rewrites statements.

package rewrite

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"strings"

	"scrutineer/rewriter/query"
)

// statement rewrites one element of a statement list. The result may be several statements.
//
//	x = <-c
//	=> __f.At(&__sites[0], &c, &x); x = __s.Receive(c).Value()
//
//	n.term++
//	=> if __trail.Watching { __hook.WillWrite() }; n.term++; if __trail.Watching {...}
//
//	again: select { case <-c: goto again; default: break again }
//	=> again: __f.At(...); __again: switch ... {... goto again; default: break __again }
func (r *rewriter) statement(n ast.Stmt) string {
	gotoLabels, loopLabel := "", ""
	for labelled, ok := n.(*ast.LabeledStmt); ok; labelled, ok = n.(*ast.LabeledStmt) {
		gotoLabels += r.counter(n.Pos())
		// A goto must run the frame update, but break and continue need a label directly on the
		// statement.
		if n = labelled.Stmt; r.isTarget(labelled.Label, true) {
			gotoLabels += labelled.Label.Name + ": "
		}
		if r.isTarget(labelled.Label, false) {
			loopLabel = "__" + labelled.Label.Name + ": "
		}
	}
	before := r.counter(n.Pos()) + r.passesCall(n)
	if branch, ok := n.(*ast.BranchStmt); ok && r.GoesBack(branch) {
		before += r.mayRest(n.Pos())
	} else if r.Waits(head(n)) {
		before += r.frameUpdate(n.Pos(), head(n)) + "; "
	}
	before += r.touchCall(n)
	switch n := n.(type) {
	case *ast.EmptyStmt:
		return gotoLabels + before
	case *ast.ForStmt:
		return gotoLabels + before + r.forLoop(n, loopLabel+r.line(n.Pos()))
	case *ast.RangeStmt:
		return gotoLabels + before + r.rangeLoop(n, loopLabel+r.line(n.Pos()))
	}
	after := r.afterWrites(n)
	if after != "" {
		before += "if __trail.Watching { __hook.WillWrite() }; "
	}
	return gotoLabels + before + loopLabel + r.line(n.Pos()) + r.text(n) + after + r.afterFlags(n)
}

// head returns the part of a statement that the frame update before it covers. Conditions and
// bodies get their own updates.
func head(n ast.Stmt) ast.Node {
	switch n := n.(type) {
	case *ast.BlockStmt:
		return nil
	case *ast.IfStmt:
		return n.Init
	case *ast.ForStmt:
		return n.Init
	case *ast.SwitchStmt:
		return n.Init
	case *ast.TypeSwitchStmt:
		return n.Init
	case *ast.RangeStmt:
		return &ast.RangeStmt{X: n.X, Body: &ast.BlockStmt{}}
	}
	return n
}

func (r *rewriter) isTarget(label *ast.Ident, ofGoto bool) (is bool) {
	ast.Inspect(r.function.body, func(n ast.Node) bool {
		if branch, ok := n.(*ast.BranchStmt); ok && r.Info.Uses[branch.Label] == r.Info.Defs[label] {
			is = is || (branch.Tok == token.GOTO) == ofGoto
		}
		return !is
	})
	return is
}

// mayRest returns a statement that lets the scheduler suspend a busy wait.
//
//	for x > 0 { work(x) }
//	=> for ; x > 0; { if __s.Spins() { __f.At(...); __s.Rest() }; { work(x) } }
//
//	again: work(x); goto again
//	=> if __s.Spins() { __f.At(...); __s.Rest() }; goto again
func (r *rewriter) mayRest(at token.Pos) string {
	return fmt.Sprintf("if __s.Spins() { %s; __s.Rest() }; ", r.frameUpdate(at, nil))
}

// statements rewrites a list. The position end is its closing brace, or the colon of its clause.
func (r *rewriter) statements(list []ast.Stmt, end token.Pos) string {
	if len(list) == 0 {
		return r.counter(end)
	}
	var all strings.Builder
	for _, one := range list {
		all.WriteString(r.statement(one) + ";\n")
	}
	return all.String()
}

// opening returns the code that starts a block. Only main's body needs any, because returning from
// main ends the process.
//
//	func main() { work(1) }
//	=> func __main() { __s.Admit(); defer __s.MainReturns(); work(1) }
func (r *rewriter) opening(n *ast.BlockStmt) string {
	if r.source.Name == "main" && n == r.Bodies[r.source.Types.Scope().Lookup("main")] {
		return "defer __s.MainReturns(); "
	}
	return ""
}

func (r *rewriter) statementAlone(n ast.Stmt) string {
	switch n := n.(type) {
	case *ast.BlockStmt:
		return "{" + r.opening(n) + r.statements(n.List, n.Rbrace) + r.line(n.Rbrace) + "}"
	//	outer: for range "ab" { continue outer }
	//	=> __outer: for range "ab" { { continue __outer } }
	case *ast.BranchStmt:
		if n.Label != nil && n.Tok != token.GOTO {
			return fmt.Sprint(n.Tok, " __", n.Label)
		}
	//	if x > 0 { work(1) } else if ask() > 0 { work(2) }
	//	=> if ; x > 0 { work(1) } else { ... if ; __s.After(..., ask() > 0) { work(2) } }
	case *ast.IfStmt:
		text := fmt.Sprintf("if %s; %s %s", r.text(n.Init), r.withFrameUpdate(n.Cond), r.text(n.Body))
		if n.Else != nil {
			text += " else { " + r.statement(n.Else) + " }"
		}
		return text
	case *ast.SwitchStmt:
		return fmt.Sprintf("switch %s; %s %s", r.text(n.Init), r.withFrameUpdate(n.Tag),
			r.clauses(n.Body))
	case *ast.TypeSwitchStmt:
		return fmt.Sprintf("switch %s; %s %s", r.text(n.Init), r.typeGuard(n.Assign, n.Body),
			r.clauses(n.Body))
	case *ast.SelectStmt:
		return r.selection(n)
	//	c <- x
	//	=> __s.Select(__s.Out(c)(x))
	case *ast.SendStmt:
		return fmt.Sprintf("__s.Select(%s)", r.sendCase(n))
	case *ast.GoStmt:
		return r.goStatement(n)
	//	defer close(c)
	//	=> defer __s.Close(c)
	//
	//	defer recover()
	//	=> defer recover()
	case *ast.DeferStmt:
		// A deferred recover() has no effect, and wrapping it would change that.
		if r.Builtin(n.Call) == "recover" {
			return r.raw(n.Pos(), n.End())
		}
		return r.deferred(n)
	}
	return r.splice(n, r.text)
}

// clauses rewrites the body of a switch.
//
//	switch x { case 1, ask(): work(1); default: }
//	=> switch ; x { case 1, __s.After(__f.At(...), ask()): work(1); default: }
func (r *rewriter) clauses(block *ast.BlockStmt) string {
	text := "{\n"
	for _, one := range block.List {
		clause := one.(*ast.CaseClause)
		var values []string
		for _, value := range clause.List {
			values = append(values, r.line(value.Pos())+r.withFrameUpdate(value))
		}
		if values == nil {
			text += "default: "
		} else {
			text += "case " + strings.Join(values, ", ") + ": "
		}
		text += r.statements(clause.Body, clause.Colon) + "\n"
	}
	return text + "}"
}

// typeGuard rewrites the header of a type switch.
//
//	switch v := any(ask()).(type) { case int: work(v) }
//	=> switch ; v := __s.After(__f.At(...), any(ask())).(type) { case int: work(v) }
func (r *rewriter) typeGuard(guard ast.Stmt, body *ast.BlockStmt) string {
	if assignment, ok := guard.(*ast.AssignStmt); ok {
		return r.text(assignment.Lhs[0]) + " := " +
			r.typeGuard(&ast.ExprStmt{X: assignment.Rhs[0]}, body)
	}
	var cases []ast.Expr
	for _, clause := range body.List {
		cases = append(cases, clause.(*ast.CaseClause).List...)
	}
	operand := query.Unparen(guard.(*ast.ExprStmt).X).(*ast.TypeAssertExpr).X
	if r.hasTCPType(cases...) {
		return fmt.Sprintf("%s.AsTCP(%s).(type)", r.file.standIn("net"), r.withFrameUpdate(operand))
	}
	return r.withFrameUpdate(operand) + ".(type)"
}

// sendCase returns a send as a case of a select.
//
//	select { case c <- x + 1: }
//	=> __case0 := __s.Out(c)(x + 1)
func (r *rewriter) sendCase(n *ast.SendStmt) string {
	return fmt.Sprintf("__s.Out(%s)(%s)", r.moved(n.Chan), r.moved(n.Value))
}

// selection turns a select into a switch, so break and labels keep their meaning.
//
//	select { case v := <-c: work(v); case c <- x: }
//	=> switch __case0, __case1 := __s.In(c), __s.Out(c)(x); __s.Select(__case0.Case, __case1) {
//	   case 0: v := __case0.Value(); work(v); case 1: default: for {} }
//
//	select { case <-c: default: work(0) }
//	=> switch __case0 := __s.In(c); __s.TrySelect(__case0.Case) { case 0: default: work(0) }
func (r *rewriter) selection(n *ast.SelectStmt) string {
	var names, cases []string
	arguments, clauses, hasDefault := "", "", false
	receive := func(e ast.Expr) string {
		return "__s.In(" + r.moved(query.Unparen(e).(*ast.UnaryExpr).X) + ")"
	}
	for _, one := range n.Body.List {
		clause := one.(*ast.CommClause)
		name, label := fmt.Sprint("__case", len(names)), fmt.Sprintf("case %d: ", len(names))
		switch s := clause.Comm.(type) {
		case nil:
			label, hasDefault = "default: ", true
		case *ast.SendStmt:
			cases, arguments = append(cases, r.sendCase(s)), arguments+", "+name
		case *ast.ExprStmt:
			cases, arguments = append(cases, receive(s.X)), arguments+", "+name+".Case"
		case *ast.AssignStmt:
			cases, arguments = append(cases, receive(s.Rhs[0])), arguments+", "+name+".Case"
			if label += r.moved(s.Lhs[0]); len(s.Lhs) == 2 {
				label += ", " + r.text(s.Lhs[1])
			}
			label += fmt.Sprintf(" %s %s; ", s.Tok, r.received(name, s.Rhs[0]))
		}
		if clause.Comm != nil {
			names = append(names, name)
		}
		clauses += label + r.statements(clause.Body, clause.Colon) + "\n"
	}
	first, function := "", "TrySelect"
	if names != nil {
		first = strings.Join(names, ", ") + " := " + strings.Join(cases, ", ")
	}
	if !hasDefault { // Only a switch with a default can be a function's final statement.
		function, clauses = "Select", clauses+"default: for {}\n"
	}
	return fmt.Sprintf("switch %s; %s__s.%s(%s) {\n%s}", first, r.line(n.Pos()), function,
		strings.TrimPrefix(arguments, ", "), clauses)
}

// goStatement rewrites a go statement. As in Go, the function and its arguments are evaluated at
// once, and only the call happens later.
//
//	go work(x)
//	=> { var __argument0 = x; __s.Go(func() { work(__argument0) }, &__sites[0], &__argument0) }
//	=> {Where: "node.go:4", ..., Starts: "work"}
//
//	go n.run()
//	=> { __function := __state.Bind(n).run; __receiver := __state.Receiver(__state.ByPointer);
//	   __s.Go(func() { __function() }, &__sites[0], __receiver) }
//
//	go []func(){n.run}[x]()
//	=> __s.Go(func() { __function() }, ..., &__function) }
//
//	go func() { work(x) }()
//	=> { __function := func() {...}; __s.Go(func() { __function() }, &__sites[0], &x) }
//
//	func handOver(mutex *sync.Mutex) { go mutex.Unlock() }
//	=> Starts: "mutex.Unlock", Unlocks: __program.Yes
func (r *rewriter) goStatement(n *ast.GoStmt) string {
	first := ""
	var hidden []hiddenVariable
	keep := func(e ast.Expr, count int) string {
		names := make([]string, count)
		for i := range names {
			names[i] = fmt.Sprint("__argument", len(hidden))
			hidden = append(hidden, hiddenVariable{"argument", names[i]})
		}
		list := strings.Join(names, ", ")
		first += fmt.Sprintf("var %s %s = %s; ", list, r.typeFromUse(e), r.moved(e))
		return list
	}
	call, function, receiver := n.Call, "", r.bind(n.Call.Fun)
	if f, isDeclared := r.Named(call.Fun).(*types.Func); r.Builtin(call) == "" &&
		(!isDeclared || query.ReceiverOf(f) != nil) {
		first, function = "__function := "+r.callee(call.Fun)+"; ", "__function"
	}
	variables := r.Captured(call.Fun)
	if receiver != "" {
		first += "__receiver := " + receiver + "; "
		variables, hidden = nil, []hiddenVariable{{"receiver", "*__receiver"}}
	} else if function != "" && r.mayBeAnotherFunction(call.Fun) {
		hidden = []hiddenVariable{{"function", function}}
	}
	argument := func(c ast.Node) string {
		kind := r.Info.Types[c.(ast.Expr)]
		if tuple, ok := kind.Type.(*types.Tuple); ok {
			return keep(c.(ast.Expr), tuple.Len())
		} else if kind.Value != nil || kind.IsNil() {
			return r.text(c)
		}
		return keep(c.(ast.Expr), 1)
	}
	text := r.call(call, function, argument)
	more := ""
	if r.Named(call.Fun) != nil {
		more = fmt.Sprintf(", Starts: %q", types.ExprString(call.Fun))
	}
	if r.UnlocksFirst(call.Fun) {
		more += ", Unlocks: __program.Yes"
	}
	return fmt.Sprintf("{ %s__s.Go(func() { %s%s }, %s) }", first, r.line(n.Pos()), text,
		r.site(n.Pos(), variables, more, hidden...))
}

// mayBeAnotherFunction reports whether the expression may later yield another function than now.
func (r *rewriter) mayBeAnotherFunction(e ast.Expr) bool {
	switch e := e.(type) {
	case *ast.FuncLit:
		return false
	case *ast.Ident:
		return !query.IsLocalVariable(r.Info.Uses[e]) || r.Changes[r.Info.Uses[e]]
	}
	return true
}

// typeFromUse returns the type that an untyped comparison or shift takes from its parameter. It
// returns "" if a variable would infer the right type anyway.
//
//	go func(flag) {}(x > 0)
//	=> var __argument0 flag = x > 0
func (r *rewriter) typeFromUse(e ast.Expr) string {
	switch query.Unparen(e).(type) {
	case *ast.BinaryExpr, *ast.UnaryExpr:
	default:
		return ""
	}
	t, ok := r.Info.TypeOf(e).(*types.Basic)
	if ok && t.Kind() > types.Int && query.IsBasic(t, types.IsInteger) {
		return t.Name()
	}
	return r.ownBasicType(r.Info.TypeOf(e))
}
