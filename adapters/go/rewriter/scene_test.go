// The package in which an example is rewritten. Nothing is built, so an example takes milliseconds;
// tests/go/programs shows that the output compiles, and means the same.

package main

import (
	"crypto/sha256"
	"fmt"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// An example may use these names. Its statements become the body of a function with `parameters`.
const (
	parameters = "c chan int, m map[string]int, s []int, n *node, x int, d time.Duration"
	cast       = `
type node struct{ term int }
type flag bool
func (n *node) run() {}
func work(int)       {}
func use(...any)     {}
func ask() int       { return <-make(chan int) }
`
)

// An example imports these by using them.
var importable = []string{"io", "log", "math/rand", "net", "net/http", "os", "regexp", "sync",
	"time", simPath}

const newRand = "math/rand/v2"

// A scene has what the conditions of an example may change.
type scene struct {
	goMod, toolchain    int // minor versions; they do not follow the Go that runs the test
	adapter             string
	isOwn, isDependency bool
	refused             map[string]string
	hasNewRand          bool
}

var conditions = map[string]func(*scene){
	"(go.mod 1.21, Go 1.22)": func(s *scene) { s.goMod = 21 },
	"(go.mod 1.22, Go 1.19)": func(s *scene) { s.toolchain = 19 },
	"(beside a store)":       func(s *scene) { s.adapter = "sim.UseStore(sim.StoreOptions{})" },
	"(work is replaced)":     func(s *scene) { s.adapter = "sim.Replace(work, nil)" },
	"(term is refused)":      func(s *scene) { s.refused = map[string]string{"example.term": "why"} },
	"(in a dependency)":      func(s *scene) { s.isDependency = true },
	"(math/rand/v2)":         func(s *scene) { s.hasNewRand = true },
	// Only the user's own code has them. They would crowd the other examples.
	"(with counters)": func(s *scene) { s.isOwn = true },
}

// A stage has what all examples share.
type stage struct {
	sources  string
	compiled types.Importer
	standIns map[string]map[string]string
}

func newStage(t *testing.T) *stage {
	s := &stage{sources: t.TempDir(), standIns: map[string]map[string]string{}}
	check(os.Mkdir(filepath.Join(s.sources, "src"), 0o777))
	check(os.Symlink(must(filepath.Abs("..")), filepath.Join(s.sources, "src", "scrutineer")))
	list := exec.Command("go", append([]string{"list", "-e", "-export", "-f",
		"{{.ImportPath}} {{.Export}}", newRand}, importable...)...)
	list.Stderr = os.Stderr
	exports := map[string]string{}
	for _, line := range strings.Split(string(must(list.Output())), "\n") {
		importPath, file, _ := strings.Cut(line, " ")
		exports[importPath] = file
	}
	s.compiled = importer.ForCompiler(token.NewFileSet(), "gc",
		func(importPath string) (io.ReadCloser, error) { return os.Open(exports[importPath]) })
	return s
}

func withImports(code string) string {
	head := "package main\n"
	for _, one := range importable {
		if regexp.MustCompile(`\b` + path.Base(one) + `\.[A-Z]`).MatchString(code) {
			head += fmt.Sprintf("import %q\n", one)
		}
	}
	return head + code
}

var isDeclaration = regexp.MustCompile(`^(func|type|var) `)

// play returns the rewritten example, and the files that the rewriter adds to its package.
func (s *stage) play(t *testing.T, one *example) string {
	defer func(real int) {
		toolchain = real
		if cause := recover(); cause != nil {
			t.Fatal(cause)
		}
	}(toolchain)
	setting, code := scene{goMod: 22, toolchain: 22}, one.input
	for _, name := range one.conditions {
		if conditions[name] == nil {
			fail("unknown condition %s", name)
		}
		conditions[name](&setting)
	}
	if !isDeclaration.MatchString(code) {
		code = "func example(" + parameters + ") {\n" + code + "}\n"
	}
	if code = withImports(code); setting.isDependency {
		return withoutSystem(code, "library")
	} else if setting.hasNewRand && toolchain < 22 {
		t.Skip("this Go has no", newRand)
	} else if setting.hasNewRand {
		code = strings.Replace(code, "math/rand", newRand, 1)
	}
	toolchain = setting.toolchain
	p := s.project(t.TempDir(), setting, code)
	p.typeCheckWith(s.compiled)
	rewrite(p, true)
	output := ""
	for _, name := range must(filepath.Glob(filepath.Join(p.path, "src", "example", "*.go"))) {
		if filepath.Base(name) != "cast.go" {
			output += string(must(os.ReadFile(name)))
		}
	}
	return output
}

// project does the work of load, which would ask Go about each example.
func (s *stage) project(folder string, setting scene, code string) *project {
	p := &project{
		workspace: &workspace{sources: s.sources, folder: folder, path: folder, inputs: sha256.New(),
			standInNames: s.standIns},
		fset: token.NewFileSet(), texts: map[*token.File][]byte{}, listed: map[string]*listedPackage{}}
	for _, one := range append([]string{newRand}, importable...) {
		p.listed[one] = &listedPackage{ImportPath: one, path: one, Name: path.Base(one), Standard: true}
	}
	others := withImports(cast + "func scrutineer() { " + setting.adapter + " }\n")
	for name, text := range map[string]string{"node.go": code, "cast.go": others} {
		check(os.WriteFile(filepath.Join(folder, name), []byte(text), 0o666))
	}
	one := &listedPackage{Dir: folder, ImportPath: "example", path: "example", Name: "main",
		GoFiles: []string{"node.go", "cast.go"}, version: setting.goMod}
	p.read(one, true)
	p.add(one, true)
	p.followIDs([]*listedPackage{one})
	p.root, p.client.refused = p.packages[0], setting.refused
	p.root.isOwn = setting.isOwn
	return p
}
