// Decides which packages to rewrite, and reads and type-checks those.

package main

import (
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/scanner"
	"go/token"
	"go/types"
	"io"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"

	"scrutineer/loggers"
)

const (
	buildTag         = "scrutineer"
	rewriteDirective = "//scrutineer:rewrite"
	simPath          = "scrutineer/sim"
)

// A sourcePackage is one that we rewrite.
type sourcePackage struct {
	*listedPackage
	files       []*ast.File
	types       *types.Package
	initOrder   []*types.Initializer
	shortFolder string // what traces put before the name of a file
	isOwn       bool   // it is the user's, and no logger
}

type project struct {
	*workspace
	fset     *token.FileSet
	info     *types.Info
	texts    map[*token.File][]byte
	listed   map[string]*listedPackage
	packages []*sourcePackage // each after those that it imports
	root     *sourcePackage
	foreign  map[string]bool // imports beyond the standard library that run as they are
	mainPath string
	coverage coverage
	// fileConflict is a line that does not compile with the stand-in of os.File, since it mixes that
	// type with a dependency's. The code then keeps the real type, and may open no file.
	fileConflict string
}

func isSim(importPath string) bool { return importPath == simPath || importPath == "sim" }

// These start goroutines or wait, on behalf of their callers.
var alwaysRewritten = []string{"golang.org/x/sync", "golang.org/x/time"}

func namedPackages(root *listedPackage) []string {
	directive := regexp.MustCompile(`(?m)^` + rewriteDirective + ` +(\S+)`)
	var named []string
	for _, name := range root.GoFiles {
		text := must(os.ReadFile(filepath.Join(root.Dir, name)))
		for _, match := range directive.FindAllSubmatch(text, -1) {
			named = append(named, string(match[1]))
		}
	}
	return named
}

func withoutVendor(importPath string) string {
	parts := strings.Split("/"+importPath, "/vendor/")
	return strings.TrimPrefix(parts[len(parts)-1], "/")
}

func isBelow(importPath, top string) bool {
	return strings.HasPrefix(withoutVendor(importPath)+"/", top+"/")
}

func isBelowAny(importPath string, tops []string) bool {
	for _, top := range tops {
		if isBelow(importPath, top) {
			return true
		}
	}
	return false
}

func isLocal(p *listedPackage) bool { return strings.HasPrefix(p.ImportPath, "_/") }

// In a GOPATH, the user's own code has no host in its path, or lies in the root's repository.
func isOwn(p, root *listedPackage) bool {
	if root.Module != nil {
		return p.Module != nil && p.Module.Path == root.Module.Path
	}
	parts := strings.Split(root.ImportPath+"//", "/")
	isNear := !strings.Contains(strings.Split(p.ImportPath, "/")[0], ".") ||
		isBelow(p.ImportPath, path.Join(parts[:3]...))
	return p == root || isLocal(p) ||
		p.Root == root.Root && isNear && withoutVendor(p.ImportPath) == p.ImportPath
}

func load(w *workspace) *project {
	p := &project{workspace: w, fset: token.NewFileSet(), texts: map[*token.File][]byte{},
		listed: map[string]*listedPackage{}, foreign: map[string]bool{}}
	all := w.listPackages()
	root := all[len(all)-1]
	named := namedPackages(root)
	p.layOut(all)
	rewritten, isMet := map[string]bool{}, map[string]bool{}
	for _, one := range all {
		if one.Standard {
			continue
		}
		isRewritten := isOwn(one, root) || isBelowAny(one.ImportPath, append(named, alwaysRewritten...))
		for _, top := range named {
			isMet[top] = isMet[top] || isBelow(one.ImportPath, top)
		}
		for _, imported := range one.Imports {
			isRewritten = isRewritten || rewritten[imported]
		}
		rewritten[one.ImportPath] = isRewritten
		if p.add(one, isRewritten); isOwn(one, root) && !loggers.Has(one.path, true) {
			p.packages[len(p.packages)-1].isOwn = true
		}
	}
	for _, top := range named {
		if !isMet[top] {
			fail("%s: %s names %s, which the package does not import", w.typed, rewriteDirective, top)
		}
	}
	p.root = p.packages[len(p.packages)-1]
	return p
}

// layOut gives each package its path in the workspace. A vendored package leaves its vendor folder
// unless another has its path, so that the stand-ins can import it too.
func (p *project) layOut(all []*listedPackage) {
	copies := map[string]int{}
	for _, one := range all {
		if !one.Standard {
			copies[withoutVendor(one.ImportPath)]++
		}
	}
	for i, one := range all {
		one.path = one.ImportPath
		if plain := withoutVendor(one.path); isLocal(one) {
			one.path = fmt.Sprintf("local/%s%d", one.Name, i)
		} else if !one.Standard && copies[plain] == 1 {
			one.path = plain
		}
		p.listed[one.ImportPath], p.listed[one.path] = one, one
	}
}

func (p *project) add(one *listedPackage, isRewritten bool) {
	p.chooseLanguage(one)
	p.note(one.path, fmt.Sprint(one.version, isRewritten))
	p.copyFiles(one, one.EmbedFiles, one.SFiles, one.HFiles)
	if !isRewritten {
		p.copyFiles(one, one.CFiles)
		p.copyDependency(one)
		return
	}
	if len(one.CgoFiles) > 0 {
		fail("%s: cgo cannot be rewritten; put the file behind //go:build !%s",
			p.shown(filepath.Join(one.Dir, one.CgoFiles[0])), buildTag)
	}
	source := &sourcePackage{listedPackage: one, shortFolder: filepath.Base(one.Dir) + "/"}
	for _, other := range p.packages {
		if other.shortFolder == source.shortFolder {
			source.shortFolder = one.path + "/"
		}
	}
	if one.Dir == p.folder {
		source.shortFolder = ""
	}
	for _, name := range one.GoFiles {
		name = filepath.Join(one.Dir, name)
		text := must(os.ReadFile(name))
		p.note(name, digest(text))
		file, err := parser.ParseFile(p.fset, name, text, parser.ParseComments)
		if list, ok := err.(scanner.ErrorList); ok {
			fail("%s: %s", p.place(list[0].Pos), list[0].Msg)
		}
		p.texts[p.fset.File(file.Pos())] = text
		source.files = append(source.files, file)
	}
	p.packages = append(p.packages, source)
}

func (p *project) isStandard(path string) bool {
	return path == simPath || p.listed[path] == nil || p.listed[path].Standard
}

func (p *project) place(position token.Position) string {
	return fmt.Sprintf("%s:%d", p.shown(position.Filename), position.Line)
}

// resolve returns the path in the workspace of what a package imports.
func (p *project) resolve(from *sourcePackage, importPath string) string {
	if mapped, ok := from.ImportMap[importPath]; ok {
		importPath = mapped
	}
	if one := p.listed[importPath]; one != nil {
		return one.path
	}
	return simPath
}

type importerFunc func(string) (*types.Package, error)

func (f importerFunc) Import(importPath string) (*types.Package, error) { return f(importPath) }

// compiledPackages reads what the compiler has exported of the packages that stay as they are.
func (p *project) compiledPackages() types.Importer {
	words := []string{"-export", "-f", "{{.ImportPath}} {{.Export}}", simPath}
	isSource := map[string]bool{}
	for _, one := range p.packages {
		isSource[one.path] = true
		for _, imported := range one.Imports {
			if resolved := p.resolve(one, imported); !isSource[resolved] {
				words = append(words, resolved)
				if listed := p.listed[imported]; listed != nil && !listed.Standard {
					p.foreign[withoutVendor(resolved)] = true
				}
			}
		}
	}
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
	checked := map[string]*types.Package{}
	for _, one := range p.packages {
		var problems []string
		config := types.Config{
			Importer: importerFunc(func(importPath string) (*types.Package, error) {
				if importPath = p.resolve(one, importPath); checked[importPath] != nil {
					return checked[importPath], nil
				}
				return compiled.Import(importPath)
			}),
			Error: func(err error) {
				if problem, ok := err.(types.Error); ok && len(problems) < 10 {
					problems = append(problems, p.place(p.fset.Position(problem.Pos))+": "+problem.Msg)
				}
			}}
		one.types, _ = config.Check(one.path, p.fset, one.files, p.info)
		if problems != nil {
			fail("%s", strings.Join(problems, "\n"))
		}
		checked[one.path], one.initOrder = one.types, append(one.initOrder, p.info.InitOrder...)
	}
}
