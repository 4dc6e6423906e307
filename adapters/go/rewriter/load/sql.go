// database/sql has goroutines, locks and timers, which must run on our scheduler. A package of the
// standard library cannot be rewritten in place, so all other packages import a copy of it.

package load

import (
	"go/ast"
	"strings"

	"scrutineer/rewriter/patch"
	"scrutineer/rewriter/query"
)

// copySQL turns database/sql into a dependency like any other.
func (p *Project) copySQL() {
	if one := p.Listed[patch.SQL]; one != nil {
		one.Standard, one.Path, p.Listed[patch.CopyOfSQL] = false, patch.CopyOfSQL, one
	}
}

// withoutLinknames removes the directives by which other packages reach the original's variables.
func withoutLinknames(files []patch.File) {
	for i := range files {
		files[i].Text = strings.ReplaceAll(files[i].Text, "//go:linkname", "//")
	}
}

// callsSQL reports whether a package may call the database. Most importers of database/sql only
// implement its Scanner, and need not be rewritten.
func callsSQL(one *ListedPackage) bool {
	for _, f := range one.Sources {
		isCall := func(s *ast.SelectorExpr) bool {
			x, _ := s.X.(*ast.Ident)
			return x != nil && strings.Contains(x.Name, "sql") &&
				query.HasName("Open OpenDB DB Conn Tx Stmt Rows Row", s.Sel.Name)
		}
		if strings.Contains(f.Text, `"`+patch.SQL+`"`) && query.Contains(f.Parsed(0), isCall) {
			return true
		}
	}
	return false
}
