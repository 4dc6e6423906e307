// Package survey reads a whole project by its syntax alone. It finds the packages that may hold an
// election, and the values with which the project calls them. Those callers import the election, so
// the adapter cannot import them, and compiling them for their types could take minutes.
package survey

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"scrutineer/rewriter/query"
	"scrutineer/rewriter/try"
)

// A Purpose says what a file is for. A lower one tells more about how the code is deployed.
type Purpose int

const (
	Production Purpose = iota
	Example
	Test
)

type file struct {
	*ast.File
	folder  *Folder
	purpose Purpose
}

// A Folder describes one package, without its tests.
type Folder struct {
	Dir, Name string

	sign     token.Pos // This name is the first that suggests an election.
	score    int
	purpose  Purpose
	imports  map[string]bool
	calls    map[string]bool
	declared map[string]*ast.Object
	methods  map[string]map[string]bool // Each type maps to the names of its methods.
}

// A Project holds all packages of a module, or all packages below the user's folder.
type Project struct {
	Fset        *token.FileSet
	Dir         string // Dir is the absolute path of the user's folder.
	top, module string // The folder top has the module with this path, if there is one.
	folders     []*Folder
	files       map[*token.File]*file
	names       []string         // These are the paths of all files.
	fields      map[field]*Value // Each variant of a draft asks Field the same questions.
	uses
}

var (
	skipped    = regexp.MustCompile(`^(vendor|testdata|node_modules|third_party|[._].*)$`)
	leftOut    = regexp.MustCompile(`(?m)^//( Code generated |go:build (ignore|scrutineer)$)`)
	ofTests    = regexp.MustCompile(`test(s|ing|only|utils?)?(/|\.go$)|mock|fake|e2e|bench`)
	moduleLine = regexp.MustCompile(`(?m)^module\s+"?([^\s"]+)`)
	ofExample  = regexp.MustCompile(`example|demo|sample`)
)

func moduleOf(dir string) string {
	for above := dir; len(above) > 1; above = filepath.Dir(above) {
		if _, err := os.Stat(filepath.Join(above, "go.mod")); err == nil {
			return above
		}
	}
	return dir
}

// Read skips the files that it cannot read or parse. The build reports those that matter.
func Read(dir string) *Project {
	p := &Project{Fset: token.NewFileSet(), files: map[*token.File]*file{}, uses: newUses(),
		fields: map[field]*Value{}, Dir: try.Must(filepath.EvalSymlinks(try.Must(filepath.Abs(dir))))}
	p.top = moduleOf(p.Dir)
	goMod, _ := os.ReadFile(filepath.Join(p.top, "go.mod"))
	if match := moduleLine.FindSubmatch(goMod); match != nil {
		p.module = string(match[1])
	}
	try.Check(filepath.WalkDir(p.top, func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
		case entry.IsDir() && skipped.MatchString(entry.Name()) && !isBelow(p.Dir, name):
			return filepath.SkipDir
		case entry.Type().IsRegular() || strings.HasSuffix(name, ".go") && !entry.IsDir():
			if p.names = append(p.names, name); strings.HasSuffix(name, ".go") {
				p.add(name, purposeOf(try.Must(filepath.Rel(p.Dir, name))))
			}
		}
		return nil
	}))
	return p
}

// FilesWith returns the paths of the project's files that have this ending.
func (p *Project) FilesWith(ending string) (all []string) {
	for _, name := range p.names {
		if strings.HasSuffix(name, ending) {
			all = append(all, name)
		}
	}
	return all
}

// ImportsAny reports whether a file of the project, even a test, imports a path that fits.
func (p *Project) ImportsAny(fits func(path string) bool) bool {
	for _, f := range p.files {
		for _, spec := range f.Imports {
			if fits(strings.Trim(spec.Path.Value, `"`)) {
				return true
			}
		}
	}
	return false
}

func isBelow(dir, top string) bool { return strings.HasPrefix(dir+"/", top+"/") }

func purposeOf(name string) Purpose {
	if ofExample.MatchString(name) {
		return Example
	} else if ofTests.MatchString(name) {
		return Test
	}
	return Production
}

func (p *Project) folderAt(dir string) *Folder {
	for _, one := range p.folders {
		if one.Dir == dir {
			return one
		}
	}
	p.folders = append(p.folders, &Folder{Dir: dir, purpose: Test, imports: map[string]bool{},
		calls: map[string]bool{}, declared: map[string]*ast.Object{},
		methods: map[string]map[string]bool{}})
	return p.folders[len(p.folders)-1]
}

func (p *Project) add(name string, purpose Purpose) {
	text, _ := os.ReadFile(name)
	if head, _, _ := strings.Cut(string(text), "\npackage "); leftOut.MatchString(head) {
		return
	}
	parsed, err := parser.ParseFile(p.Fset, name, text, 0)
	if err != nil || query.ImportsSim(parsed) {
		return
	}
	f := &file{parsed, p.folderAt(filepath.Dir(name)), purpose}
	p.files[p.Fset.File(parsed.Pos())] = f
	if p.index(f); strings.HasSuffix(name, "_test.go") {
		return
	}
	if f.folder.Name = parsed.Name.Name; purpose < f.folder.purpose {
		f.folder.purpose = purpose
	}
	for _, spec := range parsed.Imports {
		f.folder.imports[strings.Trim(spec.Path.Value, `"`)] = true
	}
	for name, object := range parsed.Scope.Objects {
		f.folder.declared[name] = object
	}
	for _, m := range query.FunctionsIn(parsed) {
		if m.Recv != nil && len(m.Recv.List) == 1 {
			owner := lastName(m.Recv.List[0].Type)
			if f.folder.methods[owner] == nil {
				f.folder.methods[owner] = map[string]bool{}
			}
			f.folder.methods[owner][m.Name.Name] = true
		}
	}
	f.weigh()
}

func (p *Project) fileOf(n ast.Node) *file { return p.files[p.Fset.File(n.Pos())] }

// lastName returns C for the expressions C, a.b.C, *C and &a.C.
func lastName(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	case *ast.StarExpr:
		return lastName(e.X)
	case *ast.UnaryExpr:
		return lastName(e.X)
	}
	return ""
}
