package load

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"

	"scrutineer/rewriter/importpath"
	"scrutineer/rewriter/try"
)

// StandIns returns the names that the stand-in of a package exports, each with its file. It adds
// "init" if there is such a function, and ".Name" for each method.
func (p *Project) StandIns(importPath string) map[string]string {
	names, isKnown := p.standInNames[importPath]
	if isKnown {
		return names
	}
	names = map[string]string{}
	listed := p.runtimeFolder(importpath.StandIns + importPath)
	for _, name := range listed.GoFiles {
		file := try.Must(parser.ParseFile(token.NewFileSet(), filepath.Join(listed.Dir, name), nil, 0))
		for declared := range file.Scope.Objects {
			if ast.IsExported(declared) {
				names[declared] = name
			}
		}
		for _, declaration := range file.Decls {
			if f, ok := declaration.(*ast.FuncDecl); ok && f.Recv != nil && f.Name.IsExported() {
				names["."+f.Name.Name] = name
			} else if ok && f.Name.Name == "init" {
				names["init"] = name
			}
		}
	}
	p.standInNames[importPath] = names
	return names
}

func (p *Project) HasStandIn(path, name string) bool {
	file := p.StandIns(path)[name]
	return file != "" && !(p.FileConflict != "" && file == "file.go")
}

func (p *Project) IsWrapped(path, typeName, method string) bool {
	return p.HasStandIn(path, "Of"+typeName) && p.HasStandIn(path, "."+method)
}
