// Most of a large client is generated code that no election runs, and it takes minutes to compile.
// A hollow file keeps its types, so that the user's code compiles, but its functions only refuse.

package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"sort"
	"strconv"
	"strings"
)

// unseen, as the reason of a hollow file, removes its functions and variables: no code names them.
const unseen = "(unseen)"

type hollowing struct {
	functions map[string]*ast.FuncDecl // that the initialisation does not call
	isUsed    map[string]bool          // names of imports
	edits     map[ast.Node]string
}

// visit walks what stays.
func (h *hollowing) visit(n ast.Node) bool {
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
func (h *hollowing) keepCalled(n ast.Node) bool {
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
func (h *hollowing) refuseCalls(parsed *ast.File, why string) {
	for _, one := range functionsIn(parsed) {
		h.functions[declaredName(one)] = one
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
		h.edits[one.Body] = "{ " + refusing(why) + " }"
	}
}

func (h *hollowing) keepTypes(parsed *ast.File) {
	for _, one := range parsed.Decls {
		if group, ok := one.(*ast.GenDecl); !ok || group.Tok == token.VAR {
			h.edits[one] = ""
		}
	}
}

// hollowText keeps its results, since parsing would be most of the work after an edit.
func (p *project) hollowText(one *listedPackage, f sourceFile, why string) string {
	kept := filepath.Join(p.path, "copies", digest([]byte(why+f.text)))
	if text, err := os.ReadFile(kept); err == nil {
		return string(text)
	}
	text := hollowed(f, why, func(path string) string { return p.listed[p.resolve(one, path)].Name })
	check(os.MkdirAll(filepath.Dir(kept), 0o777))
	p.writeWhole(kept, text)
	return text
}

// hollowed also drops the imports that are no longer used.
func hollowed(f sourceFile, why string, nameOfPackage func(importPath string) string) string {
	parsed := f.parsed(0)
	h := hollowing{map[string]*ast.FuncDecl{}, map[string]bool{"_": true, ".": true},
		map[ast.Node]string{}}
	if why == unseen {
		h.keepTypes(parsed)
	} else {
		h.refuseCalls(parsed, why)
	}
	ast.Inspect(parsed, h.visit)
	for _, spec := range parsed.Imports {
		name := nameOfPackage(must(strconv.Unquote(spec.Path.Value)))
		if spec.Name != nil {
			name = spec.Name.Name
		}
		if !h.isUsed[name] {
			h.edits[spec] = `_ "unsafe"`
		}
	}
	return edited(f.text, h.edits)
}

// edited takes nodes of sourceFile.parsed that do not overlap.
func edited(text string, edits map[ast.Node]string) string {
	var nodes []ast.Node
	for n := range edits {
		nodes = append(nodes, n)
	}
	sort.Slice(nodes, func(i, j int) bool { return nodes[i].Pos() < nodes[j].Pos() })
	var all strings.Builder
	done := 0
	for _, n := range nodes {
		all.WriteString(text[done:n.Pos()-1] + edits[n])
		done = int(n.End() - 1)
	}
	return all.String() + text[done:]
}
