// Package load finds the user's packages and their dependencies, decides which of them to rewrite,
// and parses and type-checks those.
package load

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/scanner"
	"go/token"
	"go/types"
	"path"
	"path/filepath"
	"strings"

	"scrutineer/advice"
	"scrutineer/loggers"
	"scrutineer/rewriter/importpath"
	"scrutineer/rewriter/patch"
	"scrutineer/rewriter/try"
	"scrutineer/rewriter/workspace"
)

// A SourcePackage is a package that will be rewritten.
type SourcePackage struct {
	*ListedPackage
	Files       []*ast.File
	Types       *types.Package
	InitOrder   []*types.Initializer
	ShortFolder string // Traces print this prefix before a file's name.
	IsOwn       bool   // The package belongs to the user's project, and is not a logger.
}

// A Project is the user's package with everything that it imports.
type Project struct {
	*workspace.Workspace
	Fset  *token.FileSet
	Info  *types.Info // TypeCheck sets Info.
	Texts map[*token.File][]byte

	// Listed finds any package by its import path or by its path in the workspace.
	Listed map[string]*ListedPackage
	// Needed has the packages outside the standard library, each after its imports.
	Needed   []*ListedPackage
	Packages []*SourcePackage // These packages are rewritten, each after its imports.
	Root     *SourcePackage   // Root is the package in the user's folder.
	Overlays []patch.File     // Overlays replace files of the standard library and the runtime.
	// Client is the library of the adapter's store, or zero if there is none.
	Client patch.Client
	// NamesClient is set if the adapter asks for a store that has client libraries.
	NamesClient bool
	// NoSearch says why the build with patched clients has failed, if this one replaces it.
	NoSearch string
	// IsOperator is set if the code makes a manager of controller-runtime, on our API server.
	IsOperator bool
	// IsForDraft is set if the package is read to draft its adapter.
	IsForDraft bool

	// The report lists these facts among its assumptions.
	Foreign map[string]bool // These direct dependencies are not rewritten.
	// Untested has a sentence for each module that is newer than we tested.
	Untested         []string
	SharedIDs        []string // All nodes share the random globals of these packages; see ids.go.
	HasOtherVersions bool     // The dependencies come from a GOPATH, not from go.mod.

	// FileConflict names a line that mixes our stand-in for os.File with a dependency's real one, and
	// so does not compile. If it is set, all code keeps the real type and cannot open files.
	FileConflict string
	// Disabled maps each result of CodeAt that cannot run to the reason.
	Disabled map[ast.Node]string
	Remedies Remedies // Set the remedies before ReadPackages.
	// HasForeignDraws is set if the code may reach math/rand in a package that runs as it is.
	HasForeignDraws bool

	listings     workspace.Fingerprint        // This fingerprint covers the output of `go list`.
	standInNames map[string]map[string]string // StandIns caches its results here.
}

// These libraries start goroutines or wait on behalf of their callers.
var alwaysRewritten = []string{"golang.org/x/sync", "golang.org/x/time"}

func isLocal(p *ListedPackage) bool { return strings.HasPrefix(p.ImportPath, "_/") }

// isOwn reports whether a package belongs to the user's project. In a GOPATH, that is the case if
// its import path has no host, or if it lies in the root's repository.
func isOwn(p, root *ListedPackage) bool {
	if importpath.IsBelow(p.ImportPath, importpath.Clients) {
		return false
	} else if root.Module != nil {
		return p.Module != nil && p.Module.Path == root.Module.Path
	}
	parts := strings.Split(root.ImportPath+"//", "/")
	isNear := !strings.Contains(strings.Split(p.ImportPath, "/")[0], ".") ||
		importpath.IsBelow(p.ImportPath, path.Join(parts[:3]...))
	return p == root || isLocal(p) ||
		p.Root == root.Root && isNear && importpath.WithoutVendor(p.ImportPath) == p.ImportPath
}

// NewProject returns an empty project, which ReadPackages fills.
func NewProject(w *workspace.Workspace) *Project {
	w.ForgetCompilerFlags()
	return &Project{Workspace: w, Fset: token.NewFileSet(), Texts: map[*token.File][]byte{},
		Listed: map[string]*ListedPackage{}, Foreign: map[string]bool{},
		Disabled:     map[ast.Node]string{},
		standInNames: map[string]map[string]string{}}
}

// ReadPackages reads and patches the result of ListPackages, and parses the packages to rewrite.
func (p *Project) ReadPackages(all []*ListedPackage) {
	root := all[len(all)-1]
	requests := readAdapter(root.readGoFiles())
	p.layOut(all)
	named := append(p.namedPackages(advice.RewriteDirective, requests), p.Remedies.Rewritten...)
	loggers.Declared = p.namedPackages(loggerDirective, requests)
	if requests.stores["Kubernetes"] {
		p.noteOperator(root)
	}
	if requests.viewsRaft {
		p.chooseRaft(requests.stores)
	} else if p.HasWholeClients {
		p.chooseWholeClient(requests.stores, root)
	} else {
		p.chooseClient(requests.stores)
	}
	needed := p.readNeeded(root, named)
	isChosen := func(one *ListedPackage) bool {
		return isOwn(one, root) || importpath.IsBelowAny(one.ImportPath, named) || p.IsWholeClient(one)
	}
	for _, one := range needed {
		one.IsRewritten = isChosen(one) || p.mustRewrite(one)
	}
	for _, one := range needed { // The other importers of a timekeeper stay as they are.
		one.IsRewritten = one.IsRewritten || p.isOwnTimekeeper(one, isChosen)
	}
	p.followIDs(needed)
	for _, one := range needed {
		p.add(one, one.IsRewritten || one.IsRewrittenForIDs)
		if isOwn(one, root) && !loggers.Has(one.Path, true) {
			p.Packages[len(p.Packages)-1].IsOwn = true
		}
	}
	p.Root = p.Packages[len(p.Packages)-1]
	p.Needed = needed
	p.dropUnusedHTTP()
	p.fitOldGRPC()
}

// mustRewrite reports whether a dependency must be rewritten although the adapter does not name it.
// If it imports a rewritten package, it would otherwise mix real channels and timers with ours.
func (p *Project) mustRewrite(one *ListedPackage) bool {
	if importpath.IsBelowAny(one.ImportPath, alwaysRewritten) || p.Client.Rewrites(one.Path) {
		return true
	}
	stays := importpath.MatchesAny(one.Path, p.Client.NotRewritten) ||
		importpath.IsBelow(one.Path, importpath.Clients)
	return !stays && p.importsAny(one, func(other *ListedPackage) bool {
		if other.Path == patch.CopyOfSQL {
			return callsSQL(one)
		}
		return other.IsRewritten || importpath.MatchesAny(other.Path, p.Client.RewritesImporters)
	})
}

func (p *Project) importsAny(one *ListedPackage, matches func(*ListedPackage) bool) bool {
	for _, imported := range one.Imports {
		if other := p.Listed[imported]; other != nil && matches(other) {
			return true
		}
	}
	return false
}

// layOut gives each package its import path in the workspace. A vendored package moves out of its
// vendor folder, so that the stand-ins can import it too, unless that would collide with another
// copy.
func (p *Project) layOut(all []*ListedPackage) {
	copies := map[string]int{}
	for _, one := range all {
		if !one.Standard {
			copies[importpath.WithoutVendor(one.ImportPath)]++
		}
	}
	for i, one := range all {
		one.Path = one.ImportPath
		if plain := importpath.WithoutVendor(one.Path); isLocal(one) {
			one.Path = fmt.Sprintf("local/%s%d", one.Name, i)
		} else if !one.Standard && copies[plain] == 1 {
			one.Path = plain
		}
		p.Listed[one.ImportPath], p.Listed[one.Path] = one, one
	}
}

func (p *Project) add(one *ListedPackage, isRewritten bool) {
	if p.chooseLanguage(one); len(one.CgoFiles) > 0 && (isRewritten || one.needsCgo) {
		p.removeC(one)
	}
	one.Assets = readFiles(one.Dir, one.EmbedFiles, one.SFiles, one.HFiles)
	one.IsRewritten = isRewritten
	one.needsSource = isRewritten ||
		p.importsAny(one, func(other *ListedPackage) bool { return other.needsSource })
	if !isRewritten {
		one.Assets = append(one.Assets, readFiles(one.Dir, one.CFiles)...)
		p.HasCgo = p.HasCgo || len(one.CgoFiles) > 0
		for _, f := range one.Sources {
			one.StartsGoroutines = one.StartsGoroutines || startsGoroutine(f.Text)
		}
		return
	}
	source := &SourcePackage{ListedPackage: one, ShortFolder: filepath.Base(one.Dir) + "/"}
	if p.IsOperator && p.IsWholeClient(one) { // No name may depend on the project's other packages.
		source.ShortFolder = one.Path[strings.Index(one.Path, "/")+1:] + "/"
	} else if p.Client.Name == patch.Raft.Name && p.Client.Patches[one.Path] != nil {
		source.ShortFolder = strings.TrimPrefix(one.Path, "github.com/") + "/" // It may be "v2@v2.3.1/".
	}
	for _, other := range p.Packages {
		if other.ShortFolder == source.ShortFolder {
			source.ShortFolder = one.Path + "/"
		}
	}
	if one.Dir == p.UserDir {
		source.ShortFolder = ""
	}
	for _, f := range one.Sources {
		name, text := f.Origin, []byte(f.Text)
		file, err := parser.ParseFile(p.Fset, name, text, parser.ParseComments)
		if list, ok := err.(scanner.ErrorList); ok {
			try.Fail("%s: %s", p.Place(list[0].Pos), list[0].Msg)
		}
		p.Texts[p.Fset.File(file.Pos())] = text
		source.Files = append(source.Files, file)
	}
	p.Packages = append(p.Packages, source)
}

// IsStandard reports whether a package belongs to the standard library or to our runtime. The
// user's listing contains no package of the runtime.
func (p *Project) IsStandard(path string) bool {
	return path == importpath.Sim || p.Listed[path] == nil || p.Listed[path].Standard
}

// Place formats a position for an error message.
func (p *Project) Place(position token.Position) string {
	return fmt.Sprintf("%s:%d", p.DisplayPath(position.Filename), position.Line)
}

// Resolve translates an import of the given package into its path in the workspace.
func (p *Project) Resolve(from *ListedPackage, importPath string) string {
	if mapped, ok := from.ImportMap[importPath]; ok {
		importPath = mapped
	}
	if one := p.Listed[importPath]; one != nil {
		return one.Path
	} else if importpath.IsSim(importPath) {
		return importpath.Sim
	}
	return importPath // Only a patch imports this package.
}

// Fingerprint returns a digest of everything that the program depends on. It leaves out the
// rewriter and the runtime, since each version of them has its own workspaces.
func (p *Project) Fingerprint() string {
	all := p.listings
	directives, hasNewTimers := p.DebugDirectives()
	all.Add(p.Env.Digest, directives, p.NoSearch,
		fmt.Sprint(hasNewTimers, p.HasOtherVersions, p.FindsImportPaths()))
	for _, one := range p.Needed {
		all.Add(one.Path, fmt.Sprint(one.Version, one.IsRewritten))
		for _, files := range [][]patch.File{one.Sources, one.Assets} {
			for _, f := range files {
				all.Add(f.Origin, f.Text)
			}
		}
	}
	return string(all)
}
