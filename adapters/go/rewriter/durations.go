// What the clock of a store needs to know of the code's durations.

package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"strings"
)

func (a *analysis) isDuration(e ast.Expr) bool {
	t := a.info.TypeOf(e)
	return t != nil && t.String() == "time.Duration"
}

// durations returns the constant ones, as the elements of a list.
//
//	(beside a store)
//	var lease time.Duration = 3e9
//	=> Durations: __s.Durations{3000000000}
func (a *analysis) durations() string {
	found := map[string]bool{}
	for e, known := range a.info.Types {
		if a.usesStore && known.Value != nil && a.isDuration(e) && !a.isInClient(e.Pos()) {
			found[known.Value.ExactString()] = true
		}
	}
	return strings.Join(sortedKeys(found), ", ")
}

// isInClient says whether this place is in the client library, whose constants, comparisons and
// variables mean nothing to the user.
func (a *analysis) isInClient(at token.Pos) bool {
	for _, one := range a.packages {
		if one.files[0].Pos() <= at && at <= one.files[len(one.files)-1].End() {
			return matchesAny(one.path, a.client.rewritten)
		}
	}
	return false
}

// comparedDurations lets the runtime see both sides of a comparison. It returns "" for any other
// expression.
//
//	(beside a store)
//	use(d < time.Second)
//	=> use(__s.Compared(d) < __s.Compared(time.Second))
func (r *rewriter) comparedDurations(n *ast.BinaryExpr) string {
	isOrder := n.Op == token.LSS || n.Op == token.LEQ || n.Op == token.GTR || n.Op == token.GEQ
	if !r.usesStore || !isOrder || r.info.Types[n].Value != nil || !r.isDuration(n.X) ||
		r.isInClient(n.Pos()) {
		return ""
	}
	return r.splice(n, func(side ast.Node) string {
		return fmt.Sprintf("__s.Compared(%s)", r.text(side))
	})
}
