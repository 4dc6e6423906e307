// Package layers has only tests, which keep the imports in this module pointing downwards.
package layers

import (
	"fmt"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"
)

// layers lists the folders from the top down. A package may import only packages of later rows. A
// name with "/..." covers the packages below it that have no row of their own, and these may import
// each other.
var layers = [][]string{
	// The rewriter builds a node program.
	{"rewriter"},
	{"draft", "rewriter/pipeline"},
	{"draft/survey", "rewriter/rewrite", "rewriter/trial"},
	{"rewriter/analyse"},
	{"rewriter/load"},
	{"rewriter/patch", "rewriter/workspace"},
	{"rewriter/query"},
	{"rewriter/importpath", "rewriter/try"},

	// The runtime is linked into the node program.
	{"clients/etcd/...", "clients/grpc/...", "clients/kubernetes/...", "clients/postgres/...",
		"clients/prometheus", "clients/raft/...", "clients/redis/...", "clients/zookeeper"},
	{"sim", "standin/..."},
	{"server"},
	{"crash"},
	{"datastore", "nodeview"},
	{"network"},
	{"codec", "disk", "hook", "random", "settings", "standin/context"},
	{"sched"},
	{"clock"},
	{"state", "step"},
	{"choice", "node", "trail"},
	{"program"},
	{"coverage"},
	{"advice", "console", "gap", "jsonbuf", "lists", "loggers", "."},
}

// find returns the row of a folder and the name that covers it, or -1.
func find(folder string) (row int, name string) {
	row = -1
	for index, names := range layers {
		for _, one := range names {
			top := strings.TrimSuffix(one, "...")
			if one == folder {
				return index, one
			} else if top != one && strings.HasPrefix(folder+"/", top) {
				row, name = index, one
			}
		}
	}
	return row, name
}

// violations reads all source files whatever their build tags, so it covers the patches too. It
// skips tests, which may drive a package from above.
func violations(t *testing.T, module fs.FS) (all []string, usedNames map[string]bool) {
	usedNames = map[string]bool{}
	err := fs.WalkDir(module, ".", func(file string, _ fs.DirEntry, err error) error {
		if err != nil || path.Ext(file) != ".go" || strings.HasSuffix(file, "_test.go") {
			return err
		}
		row, name := find(path.Dir(file))
		if usedNames[name] = true; row < 0 {
			all = append(all, file+" is in no layer")
		}
		for _, imported := range ownImports(t, module, file) {
			if itsRow, itsName := find(imported); itsRow <= row && itsName != name {
				all = append(all, file+" imports "+imported)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return all, usedNames
}

func ownImports(t *testing.T, module fs.FS, file string) (folders []string) {
	text, err := fs.ReadFile(module, file)
	if err != nil {
		t.Fatal(err)
	}
	parsed, err := parser.ParseFile(token.NewFileSet(), file, text, parser.ImportsOnly)
	if err != nil {
		t.Fatal(err)
	}
	for _, spec := range parsed.Imports {
		imported, _ := strconv.Unquote(spec.Path.Value) // The parser has checked the quotes.
		if top, folder, _ := strings.Cut(imported, "/"); top == "scrutineer" {
			folders = append(folders, path.Clean(folder))
		}
	}
	return folders
}

func TestImportsPointDownwards(t *testing.T) {
	all, usedNames := violations(t, os.DirFS(".."))
	for _, one := range all {
		t.Error(one)
	}
	for _, names := range layers {
		for _, name := range names {
			if !usedNames[name] {
				t.Errorf("the table names %s, which has no source files", name)
			}
		}
	}
}

func TestEachKindOfViolationIsFound(t *testing.T) {
	module := fstest.MapFS{}
	for file, imported := range map[string]string{
		"sched/down.go":                 "clock",
		"standin/net/sibling.go":        "standin/os",
		"clients/etcd/patches/other.go": "clients/redis/link",
		"clock/up.go":                   "sched",
		"new/unlisted.go":               "sched",
		"rewriter/load/up.go":           "draft",
		"standin/context/up.go":         "standin/net",
		"state/sideways.go":             "step",
	} {
		text := fmt.Sprintf("//go:build scrutineer\n\npackage p\nimport x \"scrutineer/%s\"", imported)
		module[file] = &fstest.MapFile{Data: []byte(text)}
	}
	want := []string{
		"clients/etcd/patches/other.go imports clients/redis/link",
		"clock/up.go imports sched",
		"new/unlisted.go is in no layer",
		"rewriter/load/up.go imports draft",
		"standin/context/up.go imports standin/net",
		"state/sideways.go imports step",
	}
	if got, _ := violations(t, module); !reflect.DeepEqual(got, want) {
		t.Errorf("\n got %q\nwant %q", got, want)
	}
}
