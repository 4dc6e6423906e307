// Package rewrite writes the changed copy of the user's code into the workspace. It splices text,
// so unchanged code stays as the user wrote it, and line directives keep the original positions.
// Generated names begin with two underscores: __s is package sched, and __f is a function's frame.
//
// Each rule has examples in its comment. An example shows some code, then `=>` and a part of the
// output, in which `...` marks an omission. examples_test.go runs them all.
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
	usedStandIns map[string]bool // The keys are the paths of the real packages.
	writesFiles  bool
	hasClients   bool
	coverage     coverage
	sharing      *analyse.Sharing
	// These refused or wrapped methods may hide behind an interface.
	hiddenMethods map[string][]*types.Func
	isUnawaited   map[ast.Expr]bool            // Analysis.UnawaitedGroups computes this set.
	originals     map[*ast.SelectorExpr]string // Analysis.FindOriginals finds these selectors.
	draws         *analyse.Draws               // The draws are analysed on first use.
	siteCount     int
	sitesPerLine  map[string]int
	sitesPerName  map[string]int          // The method siteKey makes these names.
	skipped       []string                // The initialisations at these places are left out.
	unset         map[types.Object]string // Each of their globals maps to its refusal.

	// The remaining fields describe the code that is being rewritten.
	sites    []string
	source   *load.SourcePackage
	file     *file
	function *function
	position token.Pos
	cleanups int                 // The code lies inside this many defer statements.
	kept     map[ast.Node]string // Each temporary maps to the hidden variable that will hold it.
	isBound  map[ast.Node]bool   // The method bind has marked these method values.
}

func (r *rewriter) raw(from, to token.Pos) string {
	file := r.Fset.File(from)
	return string(r.Texts[file][file.Offset(from):file.Offset(to)])
}

// line returns a directive that gives the following text this position in the original file.
func (r *rewriter) line(at token.Pos) string {
	position := r.Fset.PositionFor(at, false)
	return fmt.Sprintf("/*line :%d:%d*/", position.Line, position.Column)
}

// moved rewrites an expression that may end up on another line, and keeps its original position.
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

// Program writes all rewritten packages, and returns the import path of the main package to build.
// A standalone program runs the user's main function instead of an adapter.
//
//	func main() {}
//	=> func ScrutineerMain() { __s.Run(__main) }
func Program(p *load.Project, isStandalone bool) (mainPath string) {
	r := &rewriter{Analysis: analyse.Project(p), usedStandIns: map[string]bool{},
		sitesPerLine: map[string]int{}, sitesPerName: map[string]int{}, kept: map[ast.Node]string{},
		isBound: map[ast.Node]bool{}}
	r.hiddenMethods = r.refusedMethods()
	r.sharing, r.hasClients = analyse.NewSharing(r.Analysis), r.HasClients()
	entry := "__s.Run(__main)"
	if !isStandalone {
		r.Adapter = r.FindAdapter()
		entry = r.functionName(r.Adapter, nil) + "()"
	}
	r.isUnawaited, r.originals = r.UnawaitedGroups(), r.FindOriginals()
	r.noteSkipped()
	for _, one := range p.Packages {
		r.source, r.sites = one, nil
		steps := &initialisation{values: map[ast.Expr]string{}}
		for i, parsed := range one.Files {
			text := ""
			if r.disablesCode(func() { text = r.fileText(parsed, steps) }) {
				return Program(p, isStandalone)
			}
			p.Write(one.Path, one.Sources[i].Name, text)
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

// boolText returns a boolean constant. It avoids true and false, which the user's package may
// redefine.
//
//	os.WriteFile("vote", nil, 0o600)
//	=> HasFiles: __program.Yes, HasServers: !__program.Yes
func boolText(holds bool) string {
	if holds {
		return "__program.Yes"
	}
	return "!__program.Yes"
}
