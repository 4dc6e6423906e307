// This file rewrites loops. Each function takes the loop's label, since it may wrap the loop in a
// block.
//
// The compiler cannot always decide whether the iterations of a loop share its variables:
//   - Go 1.22 to 1.25 forget a file's version after a line directive, and we write one before each
//     statement. They then renew the variables, whatever go.mod says.
//   - The same compilers crash on some loops that renew several variables, if the body takes an
//     address, as our frames do.
//   - An older compiler cannot renew them.

package rewrite

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"strings"

	"scrutineer/rewriter/analyse"
	"scrutineer/rewriter/load"
	"scrutineer/rewriter/query"
	"scrutineer/rewriter/workspace"
)

// enter records a loop while its body is rewritten. The position is empty if the state needs none.
func (r *rewriter) enter(one analyse.Loop, position hiddenVariable) (leave func()) {
	f := r.function
	loops, positions := f.loops, f.positions
	f.loops = append(loops, one)
	if position.text != "" {
		f.positions = append(positions, position)
	}
	return func() { f.loops, f.positions = loops, positions }
}

// mustShare reports whether we must declare the variables outside the loop, so that all iterations
// share them. After a line directive in the original file, the compiler treats our loop like the
// original one, so nothing is needed.
func (r *rewriter) mustShare(n ast.Stmt) bool {
	isBehindDirective := r.file.LineDirective.IsValid() && r.file.LineDirective < n.Pos()
	return !r.file.RenewsVariables && workspace.Toolchain >= load.FirstRenewing && !isBehindDirective
}

// mustRenew reports whether we must copy the variables in each iteration, because the compiler is
// too old to do it.
func (r *rewriter) mustRenew() bool {
	return r.file.RenewsVariables && workspace.Toolchain < load.FirstRenewing
}

func (r *rewriter) names(declared ...ast.Expr) (names []string) {
	for _, e := range declared {
		if !isBlank(e) {
			names = append(names, r.text(e))
		}
	}
	return names
}

// forLoop rewrites a loop that has a condition or three clauses.
//
//	for i := 0; i < x; i++ { work(i) }
//	=> for i := 0; i < x; i++ { { work(i) } }
//
//	for i := 0; i < x; i += ask() {}
//	=> for i := 0; i < x; func() { __f.At(..., &x, &i); i += ask() }() { {} }
//
//	(go.mod 1.21, Go 1.22)
//	for i := 0; i < x; i++ { work(i) }
//	=> { i := 0; for ; i < x; i++ { { work(i) } } }
func (r *rewriter) forLoop(n *ast.ForStmt, label string) string {
	first, repeated := r.text(n.Init), n.Pos()
	if n.Init != nil {
		repeated = n.Init.End()
	}
	defer r.enter(analyse.Loop{Repeated: repeated, Renewed: n.Body.Pos()}, hiddenVariable{})()
	post, rest := "", ""
	if r.Waits(n.Post) {
		post = fmt.Sprintf("func() { %s; %s }()", r.frameUpdate(n.Post.Pos(), n.Post), r.text(n.Post))
	} else {
		post = r.text(n.Post)
	}
	if r.MaySpin(n) {
		rest = r.mayRest(n.Body.Pos())
	}
	condition := r.withFrameUpdate(n.Cond)
	body := rest + r.text(n.Body)
	if declared, ok := n.Init.(*ast.AssignStmt); ok && declared.Tok == token.DEFINE {
		outside := r.line(declared.Pos()) + first
		if r.mustShare(n) {
			return fmt.Sprintf("{ %s; %sfor ; %s; %s { %s } }", outside, label, condition, post, body)
		} else if r.mustRenew() || r.file.RenewsVariables && len(declared.Lhs) > 1 {
			if n.Post != nil {
				post = r.line(n.Post.Pos()) + post
			}
			if n.Cond != nil {
				body = fmt.Sprintf("if !(%s%s) { break }; %s", r.line(n.Cond.Pos()), condition, body)
			}
			return renewingLoop(r.names(declared.Lhs...), outside, label, post, body)
		}
	}
	return fmt.Sprintf("%sfor %s; %s; %s { %s }", label, first, condition, post, body)
}

// renewingLoop returns a loop in which each iteration has its own variables. As in Go 1.22, they
// are copied from the previous iteration before the post statement runs.
//
//	(go.mod 1.22, Go 1.19)
//	for i := 0; i < x; i++ { work(i) }
//	=> { i := 0; __last0 := &i; __again := !__program.Yes; for ; ; __again = __program.Yes {
//	   i := *__last0; __last0 = &i; if __again { i++ }; if !(i < x) { break }; { work(i) } } }
func renewingLoop(names []string, first, label, post, body string) string {
	copying := ""
	for i, name := range names {
		first += fmt.Sprintf("; __last%d := &%s", i, name)
		copying += fmt.Sprintf("%s := *__last%d; __last%[2]d = &%[1]s; ", name, i)
	}
	return fmt.Sprintf("{ %s; __again := %s; %sfor ; ; __again = %s { %sif __again { %s }; %s } }",
		first, boolText(false), label, boolText(true), copying, post, body)
}

// newRange adds a hidden variable to the current function, and returns its name.
//
//	for range m {}
//	=> var __range0 __s.Range; ... range __s.RangeMap(&__range0, m)
func (r *rewriter) newRange() string {
	r.function.ranges++
	return fmt.Sprint("__range", r.function.ranges-1)
}

// rangeBody rewrites the body of a range loop, and copies the variables first if mustRenew holds.
//
//	(go.mod 1.22, Go 1.19)
//	for i := range s { work(i) }
//	=> for i := range s { i := i; _ = i; {...} }
func (r *rewriter) rangeBody(n *ast.RangeStmt) (text string) {
	if n.Tok == token.DEFINE && r.mustRenew() {
		for _, name := range r.names(n.Key, n.Value) {
			text += fmt.Sprintf("%s := %[1]s; _ = %[1]s; ", name)
		}
	}
	return text + r.text(n.Body)
}

func isBlank(e ast.Expr) bool {
	name, ok := e.(*ast.Ident)
	return e == nil || ok && name.Name == "_"
}

// rangeLoop rewrites a range loop. The runtime chooses the order of a map. If the body may wait, a
// hidden variable puts the loop's position into the state.
//
//	for _, v := range s { c <- v }
//	=> for _, v := range __s.Keep(&__range0, s) { __range0.Turn++; {...} }
//
//	for i := range [3]int{} { c <- i }
//	=> __range0.Turn = 0; for i := range [3]int{} { __range0.Turn++; {...} }
//
//	for k, v := range m { use(k, v) }
//	=> for k, v := range __s.RangeMap(&__range0, m) { if !__range0.Next(&k, &v) { break }; {...} }
//
//	(go.mod 1.21, Go 1.22)
//	for i, v := range s { use(i, v) }
//	=> { __over := s; for i, v := range __over { for i, v = range __over {...}; break } }
func (r *rewriter) rangeLoop(n *ast.RangeStmt, label string) string {
	kind := r.Info.Types[n.X]
	if query.Is[*types.Chan](kind.Type) {
		return r.channelLoop(n, label)
	}
	over := r.moved(n.X)
	isMap := query.Is[*types.Map](kind.Type)
	isArray := query.Is[*types.Array](kind.Type) || query.Is[*types.Pointer](kind.Type)
	// Go does not evaluate an array if the loop needs only its length.
	givesOnlyLength := isBlank(n.Value) && isArray
	mustShare := n.Tok == token.DEFINE && r.mustShare(n)
	// The index will be declared before the loop, where it must not hide a name in the range
	// expression.
	if mustShare && givesOnlyLength {
		r.IsShadowed[n.Key.Pos()] = true
	}
	hidden, before, first := "", "", ""
	// In a loop over a function, the iterator's own frame holds the position.
	if isMap || r.Waits(n.Body) && !query.Is[*types.Signature](kind.Type) {
		hidden = r.newRange()
	}
	defer r.enter(analyse.Loop{Repeated: n.Body.Pos(), Renewed: n.Pos()},
		hiddenVariable{"range", hidden})()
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
	case givesOnlyLength || kind.Value != nil: // Keep would fix the type of an untyped constant.
		before, first = hidden+".Turn = 0; ", hidden+".Turn++; "
	default:
		over, first = fmt.Sprintf("__s.Keep(&%s, %s)", hidden, over), hidden+".Turn++; "
	}
	body := first + r.rangeBody(n)
	if !mustShare {
		return fmt.Sprintf("%s%sfor %s range %s { %s }", before, label, variables, over, body)
	} else if givesOnlyLength {
		return fmt.Sprintf("{ %s%s := 0; %sfor %[2]s = range %[4]s { %s } }", before, r.text(n.Key),
			label, over, body)
	}
	// We may be unable to name the variables' types here, so an outer loop with one iteration
	// declares them.
	return fmt.Sprintf("{ %s__over := %s; for %s range __over { %sfor %s= range __over { %s }; "+
		"break } }", before, over, variables, label, strings.TrimSuffix(variables, ":="), body)
}

// mapVariables returns the variables of a loop over a map, and the statements that overwrite them
// with the entry that the runtime has chosen.
//
//	for _, x = range m {}
//	=> for _, __entry1 := range ... {
//	   if !__range0.Next(__program.Nothing, &__entry1) { break }; x = __entry1; {} }
func (r *rewriter) mapVariables(n *ast.RangeStmt, hidden, declared string) (string, string) {
	names, addresses := []string{"_", "_"}, []string{"__program.Nothing", "__program.Nothing"}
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

// channelLoop rewrites a range loop over a channel.
//
//	for v := range c { work(v) }
//	=> { __channel0, v := __s.RangeChannel(c);
//	   for v := v; __f.At(..., &__channel0) && __channel0.Next(); {
//	   v = __channel0.Value; { work(v) } } }
func (r *rewriter) channelLoop(n *ast.RangeStmt, label string) string {
	over, hidden := r.moved(n.X), fmt.Sprint("__channel", len(r.function.loops))
	defer r.enter(analyse.Loop{Repeated: n.Body.Pos(), Renewed: n.Pos()},
		hiddenVariable{"channel", hidden})()
	declared, again, first := "_", "", ""
	if !isBlank(n.Key) {
		first = fmt.Sprintf("%s = %s.Value; ", r.text(n.Key), hidden)
		if n.Tok == token.DEFINE {
			if declared = r.text(n.Key); !r.mustShare(n) {
				again = declared + " := " + declared
			}
		}
	}
	return fmt.Sprintf("{ %s, %s := __s.RangeChannel(%s); %sfor %s; %s && %s.Next(); { %s%s } }",
		hidden, declared, over, label, again, r.frameUpdate(n.Pos(), nil), hidden, first,
		r.rangeBody(n))
}
