// Decides which packages to rewrite, and parses those.

package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/scanner"
	"go/token"
	"go/types"
	"path"
	"path/filepath"
	"regexp"
	"strings"

	"scrutineer/loggers"
)

const (
	buildTag         = "scrutineer"
	rewriteDirective = "//scrutineer:rewrite"
	loggerDirective  = "//scrutineer:logger"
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
	fset      *token.FileSet
	info      *types.Info
	texts     map[*token.File][]byte
	listed    map[string]*listedPackage
	packages  []*sourcePackage // each after those that it imports
	root      *sourcePackage
	client    client          // whose store the adapter uses; empty if none
	foreign   map[string]bool // imports beyond the standard library that run as they are
	untested  []string        // sentences about the client's modules; see versions.go
	sharedIDs []string        // packages whose random globals all nodes share; see ids.go
	mainPath  string
	coverage  coverage
	// fileConflict is a line that does not compile with the stand-in of os.File, since it mixes that
	// type with a dependency's. The code then keeps the real type, and may open no file.
	fileConflict string
}

func isSim(importPath string) bool { return importPath == simPath || importPath == "sim" }

// These start goroutines or wait, on behalf of their callers.
var alwaysRewritten = []string{"golang.org/x/sync", "golang.org/x/time"}

// namedPackages returns the import paths that the adapter gives with this directive.
func (p *project) namedPackages(directive, rootText string) (named []string) {
	line := regexp.MustCompile(`(?m)^` + directive + ` +(\S+)`)
	for _, match := range line.FindAllStringSubmatch(rootText, -1) {
		isImported := false
		for _, one := range p.listed {
			isImported = isImported || !one.Standard && isBelow(one.ImportPath, match[1])
		}
		if !isImported {
			fail("%s: %s names %s, which the package does not import", p.typed, directive, match[1])
		}
		named = append(named, match[1])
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
	if isBelow(p.ImportPath, clientsPath) {
		return false
	} else if root.Module != nil {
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
	rootText := ""
	for _, f := range readFiles(root) {
		rootText += f.text + "\n"
	}
	p.layOut(all)
	named := p.namedPackages(rewriteDirective, rootText)
	loggers.Declared = p.namedPackages(loggerDirective, rootText)
	p.chooseClient(rootText)
	needed := p.needed(root, named)
	for _, one := range needed {
		one.isRewritten = isOwn(one, root) || isBelowAny(one.ImportPath, named) || p.mustRewrite(one)
	}
	p.followIDs(needed)
	for _, one := range needed {
		p.add(one, one.isRewritten || one.isRewrittenForIDs)
		if isOwn(one, root) && !loggers.Has(one.path, true) {
			p.packages[len(p.packages)-1].isOwn = true
		}
	}
	p.root = p.packages[len(p.packages)-1]
	return p
}

// mustRewrite decides on a dependency that the adapter does not name. One that imports a rewritten
// package would mix real channels and timers with ours.
func (p *project) mustRewrite(one *listedPackage) bool {
	if isBelowAny(one.ImportPath, alwaysRewritten) || matchesAny(one.path, p.client.rewritten) {
		return true
	}
	stays := matchesAny(one.path, p.client.asItIs) || isBelow(one.path, clientsPath)
	return !stays && p.importsAny(one, func(other *listedPackage) bool {
		return other.isRewritten || matchesAny(other.path, p.client.spreads)
	})
}

func (p *project) importsAny(one *listedPackage, isMeant func(*listedPackage) bool) bool {
	for _, imported := range one.Imports {
		if other := p.listed[imported]; other != nil && isMeant(other) {
			return true
		}
	}
	return false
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
	one.isRewritten = isRewritten
	one.needsSource = isRewritten ||
		p.importsAny(one, func(other *listedPackage) bool { return other.needsSource })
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
	for _, f := range one.sources {
		name, text := f.origin, []byte(f.text)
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
func (p *project) resolve(from *listedPackage, importPath string) string {
	if mapped, ok := from.ImportMap[importPath]; ok {
		importPath = mapped
	}
	if one := p.listed[importPath]; one != nil {
		return one.path
	} else if isSim(importPath) {
		return simPath
	}
	return importPath // only a patch imports it
}
