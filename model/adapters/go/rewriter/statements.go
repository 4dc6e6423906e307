// The new text of statements.

package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"strings"
)

// statement returns a member of a list of statements, which may have others before and after it.
func (r *rewriter) statement(n ast.Stmt) string {
	gotoLabels, loopLabel := "", ""
	for labelled, ok := n.(*ast.LabeledStmt); ok; labelled, ok = n.(*ast.LabeledStmt) {
		// A goto has to pass the At, but break and continue need a label on the statement itself.
		if n = labelled.Stmt; r.isTarget(labelled.Label, true) {
			gotoLabels += labelled.Label.Name + ": "
		}
		if r.isTarget(labelled.Label, false) {
			loopLabel = "__" + labelled.Label.Name + ": "
		}
	}
	before := ""
	if branch, ok := n.(*ast.BranchStmt); ok && r.goesBack(branch) {
		before = r.mayRest(n.Pos())
	} else if r.waits(head(n)) {
		before = r.at(n.Pos()) + "; "
	}
	switch n := n.(type) {
	case *ast.EmptyStmt:
		return gotoLabels
	case *ast.RangeStmt:
		first, text := r.rangeLoop(n)
		return gotoLabels + before + first + loopLabel + r.line(n.Pos()) + text
	}
	after := r.afterWrites(n)
	if after != "" {
		before += "if __s.Watching { __s.WillWrite() }; "
	}
	return gotoLabels + before + loopLabel + r.line(n.Pos()) + r.text(n) + after
}

// head returns the part of a statement that runs before any part with an At of its own.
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
		if branch, ok := n.(*ast.BranchStmt); ok && r.info.Uses[branch.Label] == r.info.Defs[label] {
			is = is || (branch.Tok == token.GOTO) == ofGoto
		}
		return !is
	})
	return is
}

func (r *rewriter) mayRest(at token.Pos) string {
	return fmt.Sprintf("if __s.Spins() { %s; __s.Rest() }; ", r.at(at))
}

func (r *rewriter) statements(list []ast.Stmt) string {
	var all strings.Builder
	for _, one := range list {
		all.WriteString(r.statement(one) + ";\n")
	}
	return all.String()
}

func (r *rewriter) statementAlone(n ast.Stmt) string {
	switch n := n.(type) {
	case *ast.BlockStmt:
		return "{" + r.statements(n.List) + r.line(n.Rbrace) + "}"
	case *ast.BranchStmt:
		if n.Label != nil && n.Tok != token.GOTO {
			return fmt.Sprint(n.Tok, " __", n.Label)
		}
	case *ast.IfStmt:
		text := fmt.Sprintf("if %s; %s %s", r.text(n.Init), r.noting(n.Cond), r.text(n.Body))
		if n.Else != nil {
			text += " else { " + r.statement(n.Else) + " }"
		}
		return text
	case *ast.SwitchStmt:
		return fmt.Sprintf("switch %s; %s %s", r.text(n.Init), r.noting(n.Tag), r.clauses(n.Body))
	case *ast.TypeSwitchStmt:
		return fmt.Sprintf("switch %s; %s %s", r.text(n.Init), r.typeGuard(n.Assign), r.clauses(n.Body))
	case *ast.ForStmt:
		return r.forLoop(n)
	case *ast.SelectStmt:
		return r.selection(n)
	case *ast.SendStmt:
		return fmt.Sprintf("__s.Select(%s)", r.sendCase(n))
	case *ast.GoStmt:
		return r.goStatement(n)
	case *ast.DeferStmt:
		if r.builtin(n.Call) == "recover" { // it recovers nothing, but Recovered around it would
			return r.raw(n.Pos(), n.End())
		}
	}
	return r.splice(n, r.text)
}

func (r *rewriter) clauses(block *ast.BlockStmt) string {
	text := "{\n"
	for _, one := range block.List {
		clause := one.(*ast.CaseClause)
		var values []string
		for _, value := range clause.List {
			values = append(values, r.line(value.Pos())+r.noting(value))
		}
		if values == nil {
			text += "default: "
		} else {
			text += "case " + strings.Join(values, ", ") + ": "
		}
		text += r.statements(clause.Body) + "\n"
	}
	return text + "}"
}

func (r *rewriter) typeGuard(guard ast.Stmt) string {
	if assignment, ok := guard.(*ast.AssignStmt); ok {
		return r.text(assignment.Lhs[0]) + " := " + r.typeGuard(&ast.ExprStmt{X: assignment.Rhs[0]})
	}
	return r.noting(unparen(guard.(*ast.ExprStmt).X).(*ast.TypeAssertExpr).X) + ".(type)"
}

func (r *rewriter) enter(one loop) (leave func()) {
	f := r.function
	f.loops = append(f.loops, one)
	return func() { f.loops = f.loops[:len(f.loops)-1] }
}

func (r *rewriter) forLoop(n *ast.ForStmt) string {
	first, repeated := r.text(n.Init), n.Pos()
	if n.Init != nil {
		repeated = n.Init.End()
	}
	defer r.enter(loop{repeated: repeated, renewed: n.Body.Pos()})()
	post, rest := r.text(n.Post), ""
	if r.waits(n.Post) {
		post = fmt.Sprintf("func() { %s; %s }()", r.at(n.Post.Pos()), post)
	}
	if r.maySpin(n) {
		rest = r.mayRest(n.Body.Pos())
	}
	condition := r.noting(n.Cond)
	if declared, ok := n.Init.(*ast.AssignStmt); ok && declared.Tok == token.DEFINE {
		if names := r.renewedByHand(declared.Lhs...); names != nil {
			hidden, addresses := r.newRange(), "&"+strings.Join(names, ", &")
			rest += fmt.Sprintf("%s%s.Over = __s.Values{%s}; ", copies(names), hidden, addresses)
			post = fmt.Sprintf("func() { %s.CopyTo(%s); %s }()", hidden, addresses, post)
		}
	}
	return fmt.Sprintf("for %s; %s; %s { %s%s }", first, condition, post, rest, r.text(n.Body))
}

// Since Go 1.22 each turn of a loop has its own variables. If go.mod asks for that and the compiler
// is older, each turn copies them.
func (r *rewriter) renewedByHand(declared ...ast.Expr) (names []string) {
	for _, e := range declared {
		if r.source.version() > 21 && toolchain <= 21 && !isBlank(e) {
			names = append(names, r.text(e))
		}
	}
	return names
}

func copies(names []string) (text string) {
	for _, name := range names {
		text += fmt.Sprintf("%s := %s; _ = %s; ", name, name, name)
	}
	return text
}

func (r *rewriter) newRange() string {
	r.function.ranges++
	return fmt.Sprint("__range", r.function.ranges-1)
}

func (r *rewriter) rangeBody(n *ast.RangeStmt) string {
	if n.Tok != token.DEFINE {
		return r.text(n.Body)
	}
	return copies(r.renewedByHand(n.Key, n.Value)) + r.text(n.Body)
}

func isBlank(e ast.Expr) bool {
	name, ok := e.(*ast.Ident)
	return e == nil || ok && name.Name == "_"
}

// rangeLoop also returns a statement that has to come before the loop and its label.
func (r *rewriter) rangeLoop(n *ast.RangeStmt) (before, text string) {
	kind := r.info.Types[n.X]
	if is[*types.Chan](kind.Type) {
		return "", r.channelLoop(n)
	}
	over := r.moved(n.X)
	isMap := is[*types.Map](kind.Type)
	hidden, first := "", ""
	// The frame of an iterator has the position of a loop over a function.
	if isMap || r.waits(n.Body) && !is[*types.Signature](kind.Type) {
		hidden = r.newRange()
	}
	defer r.enter(loop{n.Body.Pos(), n.Pos(), hidden})()
	variables := ""
	if n.Key != nil {
		variables = r.text(n.Key)
		if n.Value != nil {
			variables += ", " + r.text(n.Value)
		}
		variables += " " + n.Tok.String()
	}
	switch {
	case isMap:
		over = fmt.Sprintf("__s.RangeMap(&%s, %s)", hidden, over)
		variables, first = r.mapVariables(n, hidden, variables)
	case hidden == "":
	// Go does not evaluate an array that gives only its length, and a constant has no type yet.
	case kind.Value != nil || isBlank(n.Value) && (is[*types.Array](kind.Type) || is[*types.Pointer](kind.Type)):
		before, first = hidden+".Turn = 0; ", hidden+".Turn++; "
	default:
		over, first = fmt.Sprintf("__s.Keep(&%s, %s)", hidden, over), hidden+".Turn++; "
	}
	return before, fmt.Sprintf("for %s range %s { %s%s }", variables, over, first, r.rangeBody(n))
}

// mapVariables returns the variables of the real loop, and the statements that overwrite them.
func (r *rewriter) mapVariables(n *ast.RangeStmt, hidden, declared string) (variables, first string) {
	names, addresses := []string{"_", "_"}, []string{"__s.Nothing", "__s.Nothing"}
	var targets, values []string
	for i, e := range []ast.Expr{n.Key, n.Value} {
		if isBlank(e) {
			continue
		}
		if names[i] = r.text(e); n.Tok == token.ASSIGN {
			targets, names[i] = append(targets, names[i]), fmt.Sprint("__entry", i)
			values = append(values, names[i])
		}
		addresses[i] = "&" + names[i]
	}
	first = fmt.Sprintf("if !%s.Next(%s) { break }; ", hidden, strings.Join(addresses, ", "))
	if targets == nil {
		return declared, first
	}
	return strings.Join(names, ", ") + " :=",
		first + strings.Join(targets, ", ") + " = " + strings.Join(values, ", ") + "; "
}

func (r *rewriter) channelLoop(n *ast.RangeStmt) string {
	over, hidden := r.moved(n.X), fmt.Sprint("__channel", len(r.function.loops))
	defer r.enter(loop{n.Body.Pos(), n.Pos(), hidden})()
	declared, first := "_", ""
	if !isBlank(n.Key) {
		first = fmt.Sprintf("%s = %s.Value; ", r.text(n.Key), hidden)
		if n.Tok == token.DEFINE {
			declared = r.text(n.Key)
		}
	}
	return fmt.Sprintf("for %s, %s := __s.RangeChannel(%s); %s && %s.Next(); { %s%s }", hidden,
		declared, over, r.at(n.Pos()), hidden, first, r.rangeBody(n))
}

func (r *rewriter) sendCase(n *ast.SendStmt) string {
	return fmt.Sprintf("__s.Out(%s)(%s)", r.moved(n.Chan), r.moved(n.Value))
}

// A select becomes a switch, so break and labels keep their meaning.
func (r *rewriter) selection(n *ast.SelectStmt) string {
	var names, cases []string
	arguments, clauses, hasDefault := "", "", false
	receive := func(e ast.Expr) string { return "__s.In(" + r.moved(unparen(e).(*ast.UnaryExpr).X) + ")" }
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
		clauses += label + r.statements(clause.Body) + "\n"
	}
	first, function := "", "TrySelect"
	if names != nil {
		first = strings.Join(names, ", ") + " := " + strings.Join(cases, ", ")
	}
	if !hasDefault { // a switch ends a function only if it has a default
		function, clauses = "Select", clauses+"default: for {}\n"
	}
	return fmt.Sprintf("switch %s; %s__s.%s(%s) {\n%s}", first, r.line(n.Pos()), function,
		strings.TrimPrefix(arguments, ", "), clauses)
}

// The function and its arguments are evaluated now, and the call is made later.
func (r *rewriter) goStatement(n *ast.GoStmt) string {
	first := ""
	var hidden []string
	keep := func(e ast.Expr, count int) string {
		names := make([]string, count)
		for i := range names {
			names[i] = fmt.Sprint("__argument", len(hidden))
			hidden = append(hidden, names[i])
		}
		list := strings.Join(names, ", ")
		first += fmt.Sprintf("var %s %s = %s; ", list, r.typeFromUse(e), r.moved(e))
		return list
	}
	call, function := n.Call, ""
	if f, isDeclared := r.named(call.Fun).(*types.Func); r.builtin(call) == "" &&
		(!isDeclared || receiverOf(f) != nil) {
		first, function = "__function := "+r.callee(call.Fun)+"; ", "__function"
	}
	argument := func(c ast.Node) string {
		kind := r.info.Types[c.(ast.Expr)]
		if tuple, ok := kind.Type.(*types.Tuple); ok {
			return keep(c.(ast.Expr), tuple.Len())
		} else if kind.Value != nil || kind.IsNil() {
			return r.text(c)
		}
		return keep(c.(ast.Expr), 1)
	}
	text := r.call(call, function, argument)
	more := ""
	if r.named(call.Fun) != nil {
		more = fmt.Sprintf(", Starts: %q", types.ExprString(call.Fun))
	}
	if r.unlocksFirst(call.Fun) {
		more += ", Unlocks: __s.Yes"
	}
	return fmt.Sprintf("{ %s__s.Go(func() { %s%s }, %s) }", first, r.line(n.Pos()), text,
		r.site(n.Pos(), r.captured(call.Fun), hidden, more))
}

// typeFromUse names the type that a comparison or a shift gets from the parameter; else "".
func (r *rewriter) typeFromUse(e ast.Expr) string {
	switch unparen(e).(type) {
	case *ast.BinaryExpr, *ast.UnaryExpr:
	default:
		return ""
	}
	if t, ok := r.info.TypeOf(e).(*types.Basic); ok && t.Kind() > types.Int && isBasic(t, types.IsInteger) {
		return t.Name()
	}
	return r.ownBasicType(r.info.TypeOf(e))
}

// afterWrites lets a trace show what a statement has written, unless only its function can see it.
func (r *rewriter) afterWrites(n ast.Stmt) string {
	var targets []ast.Expr
	switch n := n.(type) {
	case *ast.AssignStmt, *ast.IncDecStmt:
		targets = r.writtenBy(n)
	case *ast.ExprStmt:
		targets = r.writtenByCall(n.X)
	}
	var shown, values []string
	hook := "Wrote"
	for _, target := range targets {
		name, isName := unparen(target).(*ast.Ident)
		isLocal := isName && isLocalVariable(r.info.Uses[name])
		if isLocal && r.info.Uses[name].Pos() > r.function.kind.Pos() || !r.isPure(target) {
			continue
		}
		if shown, values = append(shown, types.ExprString(target)), append(values, r.text(target)); isLocal {
			hook = "WroteCaptured"
		}
	}
	if shown == nil || r.isInAdapter(n) {
		return ""
	}
	return fmt.Sprintf("; if __s.Watching { %s__s.%s(%q, func() __s.Values { return __s.Values{%s} }) }",
		r.line(n.Pos()), hook, strings.Join(shown, ", "), strings.Join(values, ", "))
}

// writtenByCall knows delete, and the functions and methods of sync/atomic.
func (r *rewriter) writtenByCall(e ast.Expr) []ast.Expr {
	call, ok := e.(*ast.CallExpr)
	if !ok {
		return nil
	}
	f, ok := r.named(call.Fun).(*types.Func)
	if r.builtin(call) == "delete" {
		return call.Args[:1]
	} else if !ok || f.Pkg() == nil || f.Pkg().Path() != "sync/atomic" {
		return nil
	} else if method, ok := call.Fun.(*ast.SelectorExpr); ok && receiverOf(f) != nil {
		return []ast.Expr{method.X}
	} else if address, ok := call.Args[0].(*ast.UnaryExpr); ok && address.Op == token.AND {
		return []ast.Expr{address.X}
	}
	return call.Args[:1]
}

// isPure says whether it does no harm to evaluate an expression once more.
func (r *rewriter) isPure(e ast.Expr) bool {
	isPure := !r.info.Types[e].IsType()
	ast.Inspect(e, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.CallExpr:
			isPure = isPure && (r.info.Types[n.Fun].IsType() || r.builtin(n) == "len")
		case *ast.UnaryExpr:
			isPure = isPure && n.Op != token.ARROW
		}
		return isPure
	})
	return isPure
}
