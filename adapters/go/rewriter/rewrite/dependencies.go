// This file copies the dependencies that are not rewritten. They keep their real goroutines, locks
// and clock. Only their calls for files and sockets change, so that none of those calls fails
// silently or touches a real file.

package rewrite

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"regexp"
	"strconv"
	"strings"

	"scrutineer/advice"
	"scrutineer/rewriter/importpath"
	"scrutineer/rewriter/load"
	"scrutineer/rewriter/patch"
	"scrutineer/rewriter/query"
	"scrutineer/rewriter/try"
)

// swapped lists the names whose stand-ins have the real types, so they fit without type checking.
var swapped = map[string]string{
	"os": "ReadFile WriteFile ReadDir Stat Lstat Mkdir MkdirAll MkdirTemp Remove RemoveAll Rename " +
		"Truncate Chmod Exit",
	"io/ioutil":   "ReadFile WriteFile ReadDir TempDir",
	"net":         "Listen",
	"net/http":    "ListenAndServe ListenAndServeTLS Serve",
	"crypto/rand": "Read Reader",
}

// guarded lists the functions that have no fitting stand-in. A node must not call them.
var guarded = map[string]string{
	"os":        "Open OpenFile Create CreateTemp Link Symlink",
	"io/ioutil": "TempFile",
	"net":       "Dial DialTimeout DialTCP DialUDP ListenTCP ListenUDP ListenPacket",
}

var (
	// Go enforces an import comment only in a GOPATH, so the copy must not have one.
	importComment = regexp.MustCompile(`(?m)^(package \w+) +// import ".*"`)
	// Most files import none of these packages, and need not be parsed.
	importsSystem = regexp.MustCompile(`"(os|io/ioutil|net|net/http|crypto/rand)"`)
)

// CopyDependencies empties the workspace, and writes everything but the rewritten Go files into it.
func CopyDependencies(p *load.Project) {
	p.Clear()
	for _, f := range p.Overlays {
		p.Overlay(f.Origin, f.Text)
	}
	for _, one := range p.Needed {
		for _, f := range one.Assets {
			p.Write(one.Path, f.Name, f.Text)
		}
		if !one.IsRewritten {
			copyDependency(p, one)
		}
	}
}

func copyDependency(p *load.Project, one *load.ListedPackage) {
	for _, f := range one.Sources {
		text := f.Text
		if strings.Contains(text, `// import "`) {
			text = importComment.ReplaceAllString(text, "$1")
		}
		for written, resolved := range one.ImportMap { // For example, a GOPATH may drop a /v2.
			other := p.Listed[resolved]
			if other != nil && other.Path == importpath.WithoutVendor(resolved) {
				text = strings.ReplaceAll(text, strconv.Quote(written), strconv.Quote(other.Path))
			}
		}
		if p.Listed[patch.CopyOfSQL] != nil {
			text = strings.ReplaceAll(text, strconv.Quote(patch.SQL), strconv.Quote(patch.CopyOfSQL))
		}
		if importsSystem.MatchString(text) {
			text = withoutSystem(text, importpath.WithoutVendor(one.Path))
		}
		p.Write(one.Path, f.Name, text)
	}
}

// withoutSystem redirects or guards a file's uses of the operating system. Line numbers stay the
// same.
//
//	(in a dependency)
//	os.Remove("a"); use(&http.Transport{})
//	=> __os.Remove("a"); use(__net_http.Routed(&http.Transport{}))
//	=> var _ = os.Remove
//	   var _ = __s.Me
//
//	(in a dependency)
//	os.Open("a")
//	=> __hook.Guarded(os.Open, "library runs as it is, and calls os.Open; ...")("a")
//
//	(in a dependency)
//	new(net.Dialer).Dial("tcp", "n1")
//	=> __hook.Watched(new(net.Dialer).Dial, ...)("tcp", "n1")
func withoutSystem(text, ownPath string) string {
	parsed, err := parser.ParseFile(token.NewFileSet(), "", text, 0)
	if err != nil {
		return text // The compiler will report the error.
	}
	paths := map[string]string{} // The name of each import maps to its path.
	for _, spec := range parsed.Imports {
		imported := try.Must(strconv.Unquote(spec.Path.Value))
		if spec.Name != nil {
			paths[spec.Name.Name] = imported
		} else {
			paths[path.Base(imported)] = imported
		}
	}
	nameIn := func(e ast.Expr) (importPath, name string) {
		if s, ok := e.(*ast.SelectorExpr); ok {
			if x, ok := s.X.(*ast.Ident); ok && x.Obj == nil {
				return paths[x.Name], s.Sel.Name
			}
		}
		return "", ""
	}
	raw := func(from, to token.Pos) string { return text[from-1 : to-1] }
	f, done := &file{standIns: map[string]bool{}}, parsed.Name.End()
	var body strings.Builder
	put := func(n ast.Node, format string, values ...any) bool {
		fmt.Fprintf(&body, "%s"+format, append([]any{raw(done, n.Pos())}, values...)...)
		done = n.End()
		return false
	}
	isDial := dialsIn(parsed)
	ast.Inspect(parsed, func(n ast.Node) bool {
		if address, ok := n.(*ast.UnaryExpr); ok && address.Op == token.AND {
			if made, ok := address.X.(*ast.CompositeLit); ok {
				if importPath, name := nameIn(made.Type); importPath == "net/http" && name == "Transport" {
					return put(n, "%s.Routed(%s)", f.standIn(importPath), raw(n.Pos(), n.End()))
				}
			}
		}
		e, _ := n.(ast.Expr)
		importPath, name := nameIn(e)
		if name != "" && query.HasName(swapped[importPath], name) {
			f.extra += fmt.Sprintf("var _ = %s\n", raw(n.Pos(), n.End())) // The import stays in use.
			return put(n, "%s.%s", f.standIn(importPath), name)
		} else if name != "" && query.HasName(guarded[importPath], name) {
			return put(n, "__hook.Guarded(%s, %q)", raw(n.Pos(), n.End()), fmt.Sprintf("%s runs as it "+
				"is, and calls %s.%s; %s, or use sim.Replace", ownPath, path.Base(importPath), name,
				advice.Rewrite(ownPath)))
		} else if server := localServerIn(n); server != "" && paths["http"] == "net/http" &&
			!strings.Contains(text, ".Shutdown(") {
			return put(n, "%s.ListenAndServeOf(&%s, %s.ListenAndServe)()", f.standIn("net/http"),
				server, server)
		} else if isDial[n] {
			return put(n, "__hook.Watched(%s, %q)", raw(n.Pos(), n.End()), fmt.Sprintf("%s runs as it "+
				"is, and dials; if it dials a node, add %s %s, or else use sim.Replace", ownPath,
				advice.RewriteDirective, ownPath))
		}
		return true
	})
	if body.Len() == 0 {
		return text
	}
	imports := strings.Join(f.runtimeImports(), "; ")
	return fmt.Sprintf("%s; %s%s%s\n%s", text[:parsed.Name.End()-1], imports, &body, text[done-1:],
		f.extra)
}
