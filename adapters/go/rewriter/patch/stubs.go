// This file removes code that no election runs. Most of a large client library is generated code
// that takes minutes to compile. A stubbed file keeps its types, so the user's code still compiles,
// but calling one of its functions ends the check.

package patch

import (
	"go/ast"
	"go/token"
	"go/types"
	"path"
	"strconv"
	"strings"

	"scrutineer/rewriter/query"
	"scrutineer/rewriter/try"
)

// A Stub says how to shrink a file.
type Stub struct {
	Reason         string // The file's functions refuse to run with this message.
	KeepsOnlyTypes bool   // No code uses the file's functions and variables, so they are removed.
	KeptMethods    string // The methods with these names keep their bodies.
}

type stubber struct {
	functions map[string]*ast.FuncDecl // These functions will lose their bodies.
	isUsed    map[string]bool          // The imports of these names are still needed.
	edits     map[ast.Node]string
}

// visit records the imports that the remaining code uses.
func (s *stubber) visit(n ast.Node) bool {
	if _, isGone := s.edits[n]; isGone {
		return false
	} else if selector, ok := n.(*ast.SelectorExpr); ok {
		if x, ok := selector.X.(*ast.Ident); ok {
			s.isUsed[x.Name] = true
		}
	}
	return true
}

// keepCalled visits initialisation code, and keeps the bodies of the functions that it mentions.
func (s *stubber) keepCalled(n ast.Node) bool {
	if name, ok := n.(*ast.Ident); ok && s.functions[name.Name] != nil {
		called := s.functions[name.Name]
		delete(s.functions, name.Name)
		ast.Inspect(called.Body, s.keepCalled)
	}
	return true
}

// embedsGeneric reports whether a private struct embeds a generic type. Emptying it saves much
// time, since Go compiles all methods of the generic type again for each such struct.
func embedsGeneric(spec *ast.TypeSpec) bool {
	t, ok := spec.Type.(*ast.StructType)
	if !ok || spec.Name.IsExported() || len(t.Fields.List) == 0 {
		return false
	}
	first := t.Fields.List[0]
	return first.Names == nil && strings.HasSuffix(types.ExprString(first.Type), "]")
}

// refuseCalls replaces each function's body by a refusal, unless the file's initialisation needs
// it.
func (s *stubber) refuseCalls(parsed *ast.File, stub Stub) {
	for _, one := range query.FunctionsIn(parsed) {
		if !query.HasName(stub.KeptMethods, one.Name.Name) {
			s.functions[query.DeclaredName(one)] = one
		}
	}
	ast.Inspect(parsed, func(n ast.Node) bool {
		function, isFunction := n.(*ast.FuncDecl)
		if _, isValue := n.(*ast.ValueSpec); isValue || isFunction && function.Name.Name == "init" {
			ast.Inspect(n, s.keepCalled)
		} else if spec, ok := n.(*ast.TypeSpec); ok && embedsGeneric(spec) {
			s.edits[spec.Type] = "struct{}"
		}
		return !isFunction
	})
	for _, one := range query.FunctionsIn(parsed) {
		if query.HasName(stub.KeptMethods, one.Name.Name) {
			ast.Inspect(one.Body, s.keepCalled)
		}
	}
	for _, one := range s.functions {
		if s.edits[one.Body] = emptyClient(one); s.edits[one.Body] == "" {
			s.edits[one.Body] = "{ " + refusalStatement(stub.Reason, parsed, s.edits) + " }"
		}
	}
}

// emptyClient returns a body for the constructor of a client, or "" for any other function. A
// service makes all its clients at the start, so only their calls are refused.
func emptyClient(f *ast.FuncDecl) string {
	results := f.Type.Results
	if f.Recv != nil || results == nil || !strings.HasPrefix(f.Name.Name, "New") ||
		!strings.Contains(f.Name.Name, "ForConfig") {
		return ""
	} else if made, ok := results.List[0].Type.(*ast.StarExpr); ok {
		return "{ return new(" + types.ExprString(made.X) + ")" +
			strings.Repeat(", nil", results.NumFields()-1) + " }"
	}
	return ""
}

func (s *stubber) keepTypes(parsed *ast.File) {
	for _, one := range parsed.Decls {
		if group, ok := one.(*ast.GenDecl); !ok || group.Tok == token.VAR {
			s.edits[one] = ""
		}
	}
}

func newStubber() *stubber {
	return &stubber{functions: map[string]*ast.FuncDecl{}, edits: map[ast.Node]string{},
		isUsed: map[string]bool{"_": true, ".": true}}
}

// Apply returns the shrunken text of the file.
func (stub Stub) Apply(f File, nameOfPackage func(importPath string) string) string {
	parsed, s := f.Parsed(0), newStubber()
	if stub.KeepsOnlyTypes {
		s.keepTypes(parsed)
	} else {
		s.refuseCalls(parsed, stub)
	}
	s.dropUnusedImports(parsed, nameOfPackage)
	return edited(f.Text, s.edits)
}

// WithoutPackages returns the text of a file without its uses of the packages with these names. If
// only the body of a function uses one, the function stays, but refuses to run for the given
// reason. Any other declaration that uses one is removed.
func WithoutPackages(f File, names, reason string) string {
	parsed, s := f.Parsed(0), newStubber()
	usesOne := func(code ast.Node) bool {
		return query.Contains(code, func(selector *ast.SelectorExpr) bool {
			name, ok := selector.X.(*ast.Ident)
			return ok && query.HasName(names, name.Name)
		})
	}
	for _, one := range parsed.Decls {
		if !usesOne(one) {
			continue
		} else if function, ok := one.(*ast.FuncDecl); ok && !usesOne(function.Type) {
			s.edits[function.Body] = "{ " + refusalStatement(reason, parsed, s.edits) + " }"
		} else {
			s.edits[one] = ""
		}
	}
	s.dropUnusedImports(parsed, path.Base)
	return edited(f.Text, s.edits)
}

func (s *stubber) dropUnusedImports(parsed *ast.File, nameOfPackage func(string) string) {
	ast.Inspect(parsed, s.visit)
	for _, spec := range parsed.Imports {
		name := nameOfPackage(try.Must(strconv.Unquote(spec.Path.Value)))
		if spec.Name != nil {
			name = spec.Name.Name
		}
		if !s.isUsed[name] {
			s.edits[spec] = `_ "unsafe"`
		}
	}
}
