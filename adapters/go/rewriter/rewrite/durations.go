// This file reports the code's durations to the clock that runs with a store.

package rewrite

import (
	"fmt"
	"go/ast"
	"go/token"
	"strings"

	"scrutineer/lists"
)

// durations returns all constant durations in nanoseconds, separated by commas.
//
//	(beside a store)
//	var lease time.Duration = 3e9
//	=> Durations: __program.Durations{3000000000}
func (r *rewriter) durations() string {
	found := map[string]bool{}
	for e, known := range r.Info.Types {
		if r.UsesStore && known.Value != nil && r.IsDuration(e) && !r.IsInClient(e.Pos()) {
			found[known.Value.ExactString()] = true
		}
	}
	return strings.Join(lists.SortedKeys(found), ", ")
}

// comparedDurations lets the runtime see both sides when the code compares two durations. It
// returns "" for any other expression.
//
//	(beside a store)
//	use(d < time.Second)
//	=> use(__hook.Compared(d) < __hook.Compared(time.Second))
func (r *rewriter) comparedDurations(n *ast.BinaryExpr) string {
	isOrder := n.Op == token.LSS || n.Op == token.LEQ || n.Op == token.GTR || n.Op == token.GEQ
	if !r.UsesStore || !isOrder || r.Info.Types[n].Value != nil || !r.IsDuration(n.X) ||
		r.IsInClient(n.Pos()) {
		return ""
	}
	return r.splice(n, func(side ast.Node) string {
		return fmt.Sprintf("__hook.Compared(%s)", r.text(side))
	})
}
