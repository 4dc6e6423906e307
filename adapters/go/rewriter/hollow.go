// Most of a large client is generated code that no election runs, and it takes minutes to compile.
// A hollow file keeps its types, so that the user's code compiles, but its functions only refuse.

package main

import (
	"fmt"
	"go/ast"
	"strconv"
	"strings"
)

// hollowed keeps what the file's initialisation calls, and drops the imports that only the other
// functions have used. It adds none, so a change of the runtime does not compile the file again.
func hollowed(f sourceFile, why string, nameOfPackage func(importPath string) string) string {
	parsed := f.parsed(0)
	kept := map[*ast.FuncDecl]bool{}
	isUsed, functions := map[string]bool{"_": true, ".": true}, map[string]*ast.FuncDecl{}
	for _, one := range functionsIn(parsed) {
		kept[one], functions[declaredName(one)] = false, one
	}
	var visit func(ast.Node) bool
	visit = func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			if ast.Inspect(n.Type, visit); n.Name.Name == "init" {
				ast.Inspect(n.Body, visit)
			}
			return false
		case *ast.SelectorExpr:
			if x, ok := n.X.(*ast.Ident); ok {
				isUsed[x.Name] = true
				return false
			}
		case *ast.Ident:
			if called := functions[n.Name]; called != nil && !kept[called] {
				kept[called] = true
				ast.Inspect(called.Body, visit)
			}
		}
		return true
	}
	ast.Inspect(parsed, visit)
	var text strings.Builder
	done := 0
	put := func(n ast.Node, instead string) {
		text.WriteString(f.text[done:n.Pos()-1] + instead)
		done = int(n.End() - 1)
	}
	for _, spec := range parsed.Imports {
		name := nameOfPackage(must(strconv.Unquote(spec.Path.Value)))
		if spec.Name != nil {
			name = spec.Name.Name
		}
		if !isUsed[name] {
			put(spec, `_ "unsafe"`)
		}
	}
	for _, one := range functionsIn(parsed) {
		if !kept[one] {
			put(one.Body, fmt.Sprintf("{ panic(%q) }", "(left out of the build) "+why))
		}
	}
	return text.String() + f.text[done:]
}
