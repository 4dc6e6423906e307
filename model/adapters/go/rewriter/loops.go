// The new text of loops.

package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"strings"
)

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
	post, rest := "", ""
	if r.waits(n.Post) {
		post = fmt.Sprintf("func() { %s; %s }()", r.at(n.Post.Pos(), n.Post), r.text(n.Post))
	} else {
		post = r.text(n.Post)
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
		if r.source.version > 21 && toolchain <= 21 && !isBlank(e) {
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
	isArray := is[*types.Array](kind.Type) || is[*types.Pointer](kind.Type)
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
	case kind.Value != nil || isBlank(n.Value) && isArray:
		before, first = hidden+".Turn = 0; ", hidden+".Turn++; "
	default:
		over, first = fmt.Sprintf("__s.Keep(&%s, %s)", hidden, over), hidden+".Turn++; "
	}
	return before, fmt.Sprintf("for %s range %s { %s%s }", variables, over, first, r.rangeBody(n))
}

// mapVariables returns the variables of the real loop, and the statements that overwrite them.
func (r *rewriter) mapVariables(n *ast.RangeStmt, hidden, declared string) (string, string) {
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
	first := fmt.Sprintf("if !%s.Next(%s) { break }; ", hidden, strings.Join(addresses, ", "))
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
		declared, over, r.at(n.Pos(), nil), hidden, first, r.rangeBody(n))
}
