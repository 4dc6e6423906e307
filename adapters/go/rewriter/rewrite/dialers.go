// A dependency that is not rewritten may dial through a net.Dialer. The kernel stops that, but
// only the runtime can have the dependency rewritten instead. Dependencies are not type-checked, so
// the runtime watches every method with a name like Dial.

package rewrite

import (
	"go/ast"

	"scrutineer/rewriter/query"
)

// dialsIn returns the selectors in a file that have one of the dialNames, and are called or used as
// values.
//
//	(in a dependency)
//	use(new(net.Dialer).DialContext)
//	=> use(__hook.Watched(new(net.Dialer).DialContext, "library runs as it is, and dials; ..."))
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

// localServerIn returns the variable in a call like server.ListenAndServe(), if its function has
// made it. Web frameworks serve like that. The runtime would miss a Shutdown of any other server.
//
//	(in a dependency)
//	server := &http.Server{}; server.ListenAndServe()
//	=> __net_http.ListenAndServeOf(&server, server.ListenAndServe)()
func localServerIn(n ast.Node) string {
	if call, ok := n.(*ast.CallExpr); ok && call.Args == nil {
		if method, ok := call.Fun.(*ast.SelectorExpr); ok && method.Sel.Name == "ListenAndServe" {
			if name, ok := method.X.(*ast.Ident); ok && name.Obj != nil {
				if _, isLocal := name.Obj.Decl.(*ast.AssignStmt); isLocal {
					return name.Name
				}
			}
		}
	}
	return ""
}
