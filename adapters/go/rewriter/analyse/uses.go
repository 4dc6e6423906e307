// This file indexes where each variable is used, and where each function is called.

package analyse

import (
	"go/ast"
	"go/token"
	"go/types"
	"sort"

	"scrutineer/rewriter/query"
)

// An index leads from a value to its next use.
type index struct {
	*Analysis
	parent map[ast.Node]ast.Node
	reads  map[types.Object][]ast.Expr // The uses of each variable and field are in source order.
	calls  map[any][]*ast.CallExpr     // The keys come from callKey.
	params map[any][]*types.Tuple      // Each callKey maps to the parameters of its possible callees.
}

func newIndex(a *Analysis) *index {
	x := &index{a, map[ast.Node]ast.Node{}, map[types.Object][]ast.Expr{},
		map[any][]*ast.CallExpr{}, map[any][]*types.Tuple{}}
	var stack []ast.Node
	for _, one := range a.Packages {
		for _, file := range one.Files {
			ast.Inspect(file, func(n ast.Node) bool {
				if n == nil {
					stack = stack[:len(stack)-1]
					return true
				} else if len(stack) > 0 {
					x.parent[n] = stack[len(stack)-1]
				}
				stack = append(stack, n)
				x.note(n)
				return true
			})
		}
	}
	for _, all := range x.reads {
		sort.Slice(all, func(i, j int) bool { return all[i].Pos() < all[j].Pos() })
	}
	return x
}

func (x *index) note(n ast.Node) {
	switch n := n.(type) {
	case *ast.Ident:
		v, ok := x.Info.Uses[n].(*types.Var)
		if s, isSelected := x.parent[n].(*ast.SelectorExpr); ok && isSelected && s.Sel == n {
			x.reads[v.Origin()] = append(x.reads[v.Origin()], s)
		} else if ok && !v.IsField() {
			x.reads[v] = append(x.reads[v], n)
		}
	case *ast.CallExpr:
		x.calls[x.callKey(n)] = append(x.calls[x.callKey(n)], n)
	case *ast.FuncLit:
		x.noteFunction(n, x.Info.TypeOf(n))
	case *ast.FuncDecl:
		x.noteFunction(n, x.Info.Defs[n.Name].Type())
	}
}

func (x *index) noteFunction(n ast.Node, t types.Type) {
	for _, key := range x.calleeKeys(n) {
		x.params[key] = append(x.params[key], t.(*types.Signature).Params())
	}
}

// callKey identifies the callee as exactly as the call allows. The key is the function itself, the
// name and signature of an interface's method, or the signature of a function value.
func (x *index) callKey(call *ast.CallExpr) any {
	if f, ok := x.Named(call.Fun).(*types.Func); ok && query.IsOfInterface(f) {
		return f.Name() + shapeOf(f.Type())
	} else if ok {
		return f.Origin()
	} else if x.Info.Types[call.Fun].IsValue() {
		return shapeOf(x.Info.TypeOf(call.Fun))
	}
	return "a conversion or a builtin"
}

// shapeOf returns the text of a signature without the names of its parameters and results.
func shapeOf(t types.Type) (text string) {
	s, ok := t.Underlying().(*types.Signature)
	if !ok {
		return ""
	}
	for _, list := range []*types.Tuple{s.Params(), s.Results()} {
		for i := 0; i < list.Len(); i++ {
			text += " " + list.At(i).Type().String()
		}
		text += ";"
	}
	return text
}

// calleeKeys returns the keys of the calls that may reach the function around this node.
func (x *index) calleeKeys(n ast.Node) []any {
	for ; n != nil; n = x.parent[n] {
		switch n := n.(type) {
		case *ast.FuncLit:
			return []any{shapeOf(x.Info.TypeOf(n))}
		case *ast.FuncDecl:
			f := x.Info.Defs[n.Name]
			return []any{f, f.Name() + shapeOf(f.Type()), shapeOf(f.Type())}
		}
	}
	return []any{nil}
}

func (x *index) isWritten(e ast.Expr) bool {
	for _, target := range x.WrittenBy(x.parent[e]) {
		if target == e {
			return true
		}
	}
	return false
}

// IsWrittenBetween reports whether the code between two positions may write the variable.
func (x *index) IsWrittenBetween(v types.Object, from, to token.Pos) bool {
	for _, read := range x.reads[v] {
		if from < read.Pos() && x.parent[read].End() < to && x.isWritten(read) {
			return true
		}
	}
	return false
}
