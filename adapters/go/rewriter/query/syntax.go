package query

import (
	"go/ast"
	"go/types"
	"strconv"

	"scrutineer/rewriter/importpath"
	"scrutineer/rewriter/try"
)

func Unparen(e ast.Expr) ast.Expr {
	for {
		inner, ok := e.(*ast.ParenExpr)
		if !ok {
			return e
		}
		e = inner.X
	}
}

// DeclaredName returns "ask", "Node.ask" or "(*Node).ask".
func DeclaredName(f *ast.FuncDecl) string {
	if f.Recv == nil {
		return f.Name.Name
	}
	receiver := types.ExprString(Unparen(f.Recv.List[0].Type))
	if receiver[0] == '*' {
		receiver = "(" + receiver + ")"
	}
	return receiver + "." + f.Name.Name
}

func ImportsSim(parsed *ast.File) bool {
	for _, spec := range parsed.Imports {
		if importpath.IsSim(try.Must(strconv.Unquote(spec.Path.Value))) {
			return true
		}
	}
	return false
}

func FunctionsIn(parsed *ast.File) (all []*ast.FuncDecl) {
	for _, declaration := range parsed.Decls {
		if f, ok := declaration.(*ast.FuncDecl); ok && f.Name.Name != "init" && f.Body != nil {
			all = append(all, f)
		}
	}
	return all
}

// Contains reports whether the code has a node of type N that satisfies the predicate.
func Contains[N ast.Node](code ast.Node, satisfies func(N) bool) (isFound bool) {
	ast.Inspect(code, func(n ast.Node) bool {
		one, ok := n.(N)
		isFound = isFound || ok && satisfies(one)
		return !isFound
	})
	return isFound
}
