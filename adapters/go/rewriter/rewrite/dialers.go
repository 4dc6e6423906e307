// A dependency that runs as it is may dial through a net.Dialer. That fails, since the process can
// open no socket, and the error would look like a peer that is down. Dependencies are copied
// without their types, so each method with the name of a dial is watched for that error.

package rewrite

import (
	"go/ast"

	"scrutineer/rewriter/query"
)

// dialsIn returns the selectors of a file that are called or passed on, and may be such a method.
//
//	(in a dependency)
//	use(new(net.Dialer).DialContext)
//	=> use(__s.Watched(new(net.Dialer).DialContext, "library runs as it is, and dials; ..."))
func dialsIn(parsed *ast.File) map[ast.Node]bool {
	found := map[ast.Node]bool{}
	ast.Inspect(parsed, func(n ast.Node) bool {
		var values []ast.Expr
		switch n := n.(type) {
		case *ast.CallExpr:
			values = append([]ast.Expr{n.Fun}, n.Args...)
		case *ast.AssignStmt:
			values = n.Rhs
		case *ast.ValueSpec:
			values = n.Values
		case *ast.ReturnStmt:
			values = n.Results
		case *ast.KeyValueExpr:
			values = []ast.Expr{n.Value}
		}
		for _, value := range values {
			if s, ok := value.(*ast.SelectorExpr); ok && query.HasName(dialNames, s.Sel.Name) {
				found[s] = true
			}
		}
		return true
	})
	return found
}

const dialNames = "Dial DialContext DialWithDialer"
