// Most of a large client is generated code that no election runs, and it takes minutes to compile.
// A hollow file keeps its types, so that the user's code compiles, but its functions only refuse.

package patch

import (
	"go/ast"
	"go/token"
	"go/types"
	"strconv"
	"strings"

	"scrutineer/rewriter/query"
	"scrutineer/rewriter/try"
)

// Unseen, as the reason of a hollow file, removes its functions and variables: no code names them.
const Unseen = "(unseen)"

type stubber struct {
	functions map[string]*ast.FuncDecl // that the initialisation does not call
	isUsed    map[string]bool          // names of imports
	edits     map[ast.Node]string
}

// visit walks what stays.
func (h *stubber) visit(n ast.Node) bool {
	if _, isGone := h.edits[n]; isGone {
		return false
	} else if selector, ok := n.(*ast.SelectorExpr); ok {
		if x, ok := selector.X.(*ast.Ident); ok {
			h.isUsed[x.Name] = true
		}
	}
	return true
}

// keepCalled walks code that runs at the initialisation.
func (h *stubber) keepCalled(n ast.Node) bool {
	if name, ok := n.(*ast.Ident); ok && h.functions[name.Name] != nil {
		called := h.functions[name.Name]
		delete(h.functions, name.Name)
		ast.Inspect(called.Body, h.keepCalled)
	}
	return true
}

// Go compiles all methods of a generic type for each struct that embeds it.
func embedsGeneric(spec *ast.TypeSpec) bool {
	t, ok := spec.Type.(*ast.StructType)
	if !ok || spec.Name.IsExported() || len(t.Fields.List) == 0 {
		return false
	}
	first := t.Fields.List[0]
	return first.Names == nil && strings.HasSuffix(types.ExprString(first.Type), "]")
}

// refuseCalls spares what the file's initialisation calls.
func (h *stubber) refuseCalls(parsed *ast.File, why string) {
	for _, one := range query.FunctionsIn(parsed) {
		h.functions[query.DeclaredName(one)] = one
	}
	ast.Inspect(parsed, func(n ast.Node) bool {
		function, isFunction := n.(*ast.FuncDecl)
		if _, isValue := n.(*ast.ValueSpec); isValue || isFunction && function.Name.Name == "init" {
			ast.Inspect(n, h.keepCalled)
		} else if spec, ok := n.(*ast.TypeSpec); ok && embedsGeneric(spec) {
			h.edits[spec.Type] = "struct{}"
		}
		return !isFunction
	})
	for _, one := range h.functions {
		h.edits[one.Body] = "{ " + refusalStatement(why) + " }"
	}
}

func (h *stubber) keepTypes(parsed *ast.File) {
	for _, one := range parsed.Decls {
		if group, ok := one.(*ast.GenDecl); !ok || group.Tok == token.VAR {
			h.edits[one] = ""
		}
	}
}

// Stubbed also drops the imports that are no longer used.
func Stubbed(f File, why string, nameOfPackage func(importPath string) string) string {
	parsed := f.Parsed(0)
	h := stubber{map[string]*ast.FuncDecl{}, map[string]bool{"_": true, ".": true},
		map[ast.Node]string{}}
	if why == Unseen {
		h.keepTypes(parsed)
	} else {
		h.refuseCalls(parsed, why)
	}
	ast.Inspect(parsed, h.visit)
	for _, spec := range parsed.Imports {
		name := nameOfPackage(try.Must(strconv.Unquote(spec.Path.Value)))
		if spec.Name != nil {
			name = spec.Name.Name
		}
		if !h.isUsed[name] {
			h.edits[spec] = `_ "unsafe"`
		}
	}
	return edited(f.Text, h.edits)
}
