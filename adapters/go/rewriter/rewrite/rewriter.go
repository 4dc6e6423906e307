package rewrite

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"strings"

	"scrutineer/rewriter/analyse"
	"scrutineer/rewriter/load"
)

type rewriter struct {
	*analyse.Analysis
	usedStandIns  map[string]bool // by the path of the real package
	writesFiles   bool
	coverage      coverage
	sharing       *analyse.Sharing
	hiddenMethods map[string][]*types.Func     // see refusedMethods
	isUnawaited   map[ast.Expr]bool            // see unawaitedGroups
	originals     map[*ast.SelectorExpr]string // see findOriginals
	draws         *analyse.Draws               // see random
	siteCount     int
	sitesPerLine  map[string]int // how many sites each line has

	sites    []string // of the current package
	source   *load.SourcePackage
	file     *file
	function *function
	position token.Pos
	kept     map[ast.Node]string // temporaries, with the hidden variables that they go into
}

func (r *rewriter) raw(from, to token.Pos) string {
	file := r.Fset.File(from)
	return string(r.Texts[file][file.Offset(from):file.Offset(to)])
}

// line tells the compiler that the text which follows was here.
func (r *rewriter) line(at token.Pos) string {
	position := r.Fset.PositionFor(at, false)
	return fmt.Sprintf("/*line :%d:%d*/", position.Line, position.Column)
}

// moved returns an expression that may stand on another line than it did.
func (r *rewriter) moved(e ast.Expr) string { return r.line(e.Pos()) + r.text(e) }

// splice returns the node's text, with each child replaced.
func (r *rewriter) splice(n ast.Node, child func(ast.Node) string) string {
	var all strings.Builder
	done := n.Pos()
	ast.Inspect(n, func(c ast.Node) bool {
		_, isComment := c.(*ast.CommentGroup)
		if c != nil && c != n && !isComment && c.Pos() >= done && c.End() <= n.End() {
			all.WriteString(r.raw(done, c.Pos()))
			all.WriteString(child(c))
			done = c.End()
		}
		return c == n
	})
	return all.String() + r.raw(done, n.End())
}

// `isStandalone`: the root is a package main, which runs alone.
//
//	func main() {}
//	=> func ScrutineerMain() { __s.Run(__main) }
func Program(p *load.Project, isStandalone bool) (mainPath string) {
	r := &rewriter{Analysis: analyse.Project(p), usedStandIns: map[string]bool{},
		sitesPerLine: map[string]int{}, kept: map[ast.Node]string{}}
	r.hiddenMethods = r.refusedMethods()
	r.sharing = analyse.NewSharing(r.Analysis)
	entry := "__s.Run(__main)"
	if !isStandalone {
		r.Adapter = r.FindAdapter()
		entry = r.functionName(r.Adapter, nil) + "()"
	}
	r.isUnawaited, r.originals = r.UnawaitedGroups(), r.FindOriginals()
	for _, one := range p.Packages {
		r.source, r.sites = one, nil
		steps := &initialisation{values: map[ast.Expr]string{}}
		for i, parsed := range one.Files {
			p.Write(one.Path, one.Sources[i].Name, r.fileText(parsed, steps))
		}
		p.Write(one.Path, "zz_scrutineer_methods.go", r.forwarders())
		text := r.packageText(steps)
		if one == p.Root {
			text += "func ScrutineerMain() { " + entry + " }\n"
		}
		p.Write(one.Path, "zz_scrutineer_generated.go", text)
	}
	return r.writeMain()
}

// The user's package main may give its own meaning to true and false.
//
//	os.WriteFile("vote", nil, 0o600)
//	=> HasFiles: __s.Yes, HasServers: !__s.Yes
func boolText(holds bool) string {
	if holds {
		return "__s.Yes"
	}
	return "!__s.Yes"
}
