// This file type-checks the packages that will be rewritten.

package load

import (
	"go/ast"
	"go/importer"
	"go/parser"
	"go/types"
	"io"
	"os"
	"strings"

	"scrutineer/lists"
	"scrutineer/rewriter/importpath"
	"scrutineer/rewriter/try"
)

type importerFunc func(string) (*types.Package, error)

func (f importerFunc) Import(importPath string) (*types.Package, error) { return f(importPath) }

// compiledPackages returns an importer for the packages whose types come from the compiler. It also
// fills p.Foreign.
func (p *Project) compiledPackages() types.Importer {
	wanted := map[string]bool{importpath.Sim: true, importpath.Gap: true}
	for _, one := range p.Listed {
		for i := 0; one.needsSource && i < len(one.Imports); i++ {
			resolved := p.Resolve(one, one.Imports[i])
			other := p.Listed[resolved]
			if other == nil || !other.needsSource {
				wanted[resolved] = true
			}
			if one.IsRewritten && !p.IsStandard(resolved) && !other.IsRewritten &&
				!importpath.IsBelow(resolved, importpath.Clients) {
				p.Foreign[importpath.WithoutVendor(resolved)] = true
			}
		}
	}
	exports := p.ExportFiles(lists.SortedKeys(wanted))
	return importer.ForCompiler(p.Fset, "gc", func(importPath string) (io.ReadCloser, error) {
		return os.Open(exports[importPath])
	})
}

// TypeCheck fills p.Info, or fails with the user's type errors. The dependencies must already be in
// the workspace.
func (p *Project) TypeCheck() { p.TypeCheckWith(p.compiledPackages()) }

// TypeCheckWith is like TypeCheck, but takes the types of compiled packages from this importer.
func (p *Project) TypeCheckWith(compiled types.Importer) {
	p.Info = &types.Info{Types: map[ast.Expr]types.TypeAndValue{},
		Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{},
		Implicits: map[ast.Node]types.Object{}, Selections: map[*ast.SelectorExpr]*types.Selection{}}
	c := typeChecker{p, compiled, map[string]*types.Package{}}
	for _, one := range p.Packages {
		one.Types = c.check(one.ListedPackage, one.Files, p.Info)
		one.InitOrder = append(one.InitOrder, p.Info.InitOrder...)
	}
}

type typeChecker struct {
	*Project
	compiled types.Importer
	checked  map[string]*types.Package
}

func (c typeChecker) imported(importPath string) (*types.Package, error) {
	one := c.Listed[importPath]
	if one == nil || !one.needsSource {
		return c.compiled.Import(importPath)
	} else if c.checked[importPath] == nil {
		var files []*ast.File
		for _, f := range one.Sources {
			files = append(files, try.Must(parser.ParseFile(c.Fset, f.Origin, f.Text, 0)))
		}
		c.check(one, files, nil)
	}
	return c.checked[importPath], nil
}

// check type-checks one package. If info is nil, it skips the function bodies.
func (c typeChecker) check(one *ListedPackage, files []*ast.File, info *types.Info) *types.Package {
	var problems []string
	config := types.Config{IgnoreFuncBodies: info == nil,
		Importer: importerFunc(func(importPath string) (*types.Package, error) {
			return c.imported(c.Resolve(one, importPath))
		}),
		Error: func(err error) {
			if problem, ok := err.(types.Error); ok && len(problems) < 10 {
				problems = append(problems, c.Place(c.Fset.Position(problem.Pos))+": "+problem.Msg)
			}
		}}
	if c.checked[one.Path], _ = config.Check(one.Path, c.Fset, files, info); problems != nil {
		try.Fail("%s", strings.Join(problems, "\n"))
	}
	return c.checked[one.Path]
}
