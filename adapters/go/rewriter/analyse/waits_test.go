// This test compares waitingNames with the source of the runtime. If a name is missing, a caller
// gets no frame, so states that differ only in the caller's variables would count as one.

package analyse

import (
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"strings"
	"testing"

	"scrutineer/rewriter/importpath"
	"scrutineer/rewriter/query"
	"scrutineer/rewriter/try"
)

// A callGraph records which functions of the runtime mention which others. It does not follow
// calls through interfaces.
type callGraph struct {
	fset     *token.FileSet
	packages map[string]*types.Package
	callees  map[*types.Func][]*types.Func
}

// Import adds a package of the runtime to the graph. For speed it skips the standard library, and
// ignores the type errors that result.
func (g *callGraph) Import(path string) (*types.Package, error) {
	folder := strings.TrimPrefix(path, "scrutineer/")
	if folder == path {
		return nil, errors.New("not a package of the runtime")
	} else if known := g.packages[path]; known != nil {
		return known, nil
	}
	var files []*ast.File
	for _, name := range try.Must(filepath.Glob(filepath.Join("../..", folder, "*.go"))) {
		if !strings.HasSuffix(name, "_test.go") {
			files = append(files, try.Must(parser.ParseFile(g.fset, name, nil, 0)))
		}
	}
	info := &types.Info{Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{}}
	config := types.Config{Importer: g, Error: func(error) {}}
	g.packages[path], _ = config.Check(path, g.fset, files, info)
	for _, file := range files {
		for _, declaration := range file.Decls {
			if f, ok := declaration.(*ast.FuncDecl); ok {
				g.add(f, info)
			}
		}
	}
	return g.packages[path], nil
}

func (g *callGraph) add(f *ast.FuncDecl, info *types.Info) {
	caller, _ := info.Defs[f.Name].(*types.Func)
	ast.Inspect(f, func(n ast.Node) bool {
		if call, ok := n.(*ast.CallExpr); ok && types.ExprString(call.Fun) == "sched.Spawn" {
			return false // The new goroutine may wait, but the caller does not.
		}
		name, _ := n.(*ast.Ident)
		if callee, ok := info.Uses[name].(*types.Func); ok && caller != nil {
			g.callees[caller] = append(g.callees[caller], callee.Origin())
		}
		return true
	})
}

// waits reports whether the function can park its goroutine and return later.
func (g *callGraph) waits(f *types.Func, seen map[*types.Func]bool) bool {
	switch f.FullName() {
	case "scrutineer/sched.Park":
		return true
	case "scrutineer/sched.stop", "scrutineer/sched.exit", "scrutineer/server.Serve":
		return false // These functions never return to a node's code.
	}
	seen[f] = true
	for _, callee := range g.callees[f] {
		if !seen[callee] && g.waits(callee, seen) {
			return true
		}
	}
	return false
}

func TestTheTableListsExactlyTheFunctionsOfSimThatWait(t *testing.T) {
	g := &callGraph{token.NewFileSet(), map[string]*types.Package{}, map[*types.Func][]*types.Func{}}
	sim := try.Must(g.Import(importpath.Sim))
	waiting := map[string]bool{}
	for f := range g.callees {
		if f.Pkg() == sim && f.Exported() && g.waits(f, map[*types.Func]bool{}) {
			waiting[f.Name()] = true
			if !query.HasName(waitingNames[importpath.Sim], f.Name()) {
				t.Errorf("waitingNames lacks %s", f.FullName())
			}
		}
	}
	for _, name := range strings.Fields(waitingNames[importpath.Sim]) {
		if !waiting[name] {
			t.Errorf("waitingNames lists %s, which never waits", name)
		}
	}
}
