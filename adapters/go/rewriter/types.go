// Type-checks the packages that are rewritten.

package main

import (
	"go/ast"
	"go/importer"
	"go/parser"
	"go/types"
	"io"
	"os"
	"strings"
)

type importerFunc func(string) (*types.Package, error)

func (f importerFunc) Import(importPath string) (*types.Package, error) { return f(importPath) }

// compiledPackages reads what the compiler has exported of the packages that need no source.
func (p *project) compiledPackages() types.Importer {
	wanted := map[string]bool{simPath: true}
	for _, one := range p.listed {
		for i := 0; one.needsSource && i < len(one.Imports); i++ {
			resolved := p.resolve(one, one.Imports[i])
			other := p.listed[resolved]
			if other == nil || !other.needsSource {
				wanted[resolved] = true
			}
			if one.isRewritten && !p.isStandard(resolved) && !other.isRewritten &&
				!isBelow(resolved, clientsPath) {
				p.foreign[withoutVendor(resolved)] = true
			}
		}
	}
	words := append([]string{"-export", "-f", "{{.ImportPath}} {{.Export}}"}, sortedKeys(wanted)...)
	exports := map[string]string{}
	for _, line := range strings.Split(string(must(p.runInside("list", words...))), "\n") {
		importPath, file, _ := strings.Cut(line, " ")
		exports[importPath] = file
	}
	return importer.ForCompiler(p.fset, "gc", func(importPath string) (io.ReadCloser, error) {
		return os.Open(exports[importPath])
	})
}

func (p *project) typeCheck() { p.typeCheckWith(p.compiledPackages()) }

func (p *project) typeCheckWith(compiled types.Importer) {
	p.info = &types.Info{Types: map[ast.Expr]types.TypeAndValue{},
		Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{},
		Implicits: map[ast.Node]types.Object{}, Selections: map[*ast.SelectorExpr]*types.Selection{}}
	c := typeChecker{p, compiled, map[string]*types.Package{}}
	for _, one := range p.packages {
		one.types = c.check(one.listedPackage, one.files, p.info)
		one.initOrder = append(one.initOrder, p.info.InitOrder...)
	}
}

type typeChecker struct {
	*project
	compiled types.Importer
	checked  map[string]*types.Package
}

func (c typeChecker) imported(importPath string) (*types.Package, error) {
	one := c.listed[importPath]
	if one == nil || !one.needsSource {
		return c.compiled.Import(importPath)
	} else if c.checked[importPath] == nil {
		var files []*ast.File
		for _, f := range one.sources {
			files = append(files, must(parser.ParseFile(c.fset, f.origin, f.text, 0)))
		}
		c.check(one, files, nil)
	}
	return c.checked[importPath], nil
}

// Without `info`, it checks only the declarations.
func (c typeChecker) check(one *listedPackage, files []*ast.File, info *types.Info) *types.Package {
	var problems []string
	config := types.Config{IgnoreFuncBodies: info == nil,
		Importer: importerFunc(func(importPath string) (*types.Package, error) {
			return c.imported(c.resolve(one, importPath))
		}),
		Error: func(err error) {
			if problem, ok := err.(types.Error); ok && len(problems) < 10 {
				problems = append(problems, c.place(c.fset.Position(problem.Pos))+": "+problem.Msg)
			}
		}}
	if c.checked[one.path], _ = config.Check(one.path, c.fset, files, info); problems != nil {
		fail("%s", strings.Join(problems, "\n"))
	}
	return c.checked[one.path]
}
