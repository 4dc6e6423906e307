// This file finds where the project calls a function, or sets a field.

package survey

import (
	"go/ast"
	"go/token"
	"go/types"
	"path"
	"regexp"
	"strings"

	"scrutineer/rewriter/query"
)

type call struct {
	*ast.CallExpr
	in ast.Decl
}

// An assignment gives a value to a field or a variable. Only a literal or a tag names the owner.
type assignment struct {
	owner string
	value ast.Expr
}

type parameter struct {
	of    *ast.FuncDecl
	index int
}

type uses struct {
	calls       map[string][]call
	assignments map[string][]assignment
	parameters  map[*ast.Object]parameter
}

func newUses() uses {
	return uses{map[string][]call{}, map[string][]assignment{}, map[*ast.Object]parameter{}}
}

var (
	defaultTag = regexp.MustCompile(`(?i)default:("[^"]+")`)
	bindsFlag  = regexp.MustCompile(`.VarP?$`)
	endsMain   = regexp.MustCompile(`(?i)^(exit|fatal.*|panic|cancel|stop)$`)
)

func (u uses) assign(owner string, target, value ast.Expr) {
	name := lastName(target)
	u.assignments[name] = append(u.assignments[name], assignment{owner, value})
}

func (u uses) index(f *file) {
	for _, declaration := range f.Decls {
		ast.Inspect(declaration, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.CallExpr:
				name := lastName(n.Fun)
				u.calls[name] = append(u.calls[name], call{n, declaration})
				if len(n.Args) > 3 && bindsFlag.MatchString(name) {
					u.assign("", n.Args[0], n.Args[len(n.Args)-2])
				}
			case *ast.CompositeLit:
				for _, element := range n.Elts {
					if pair, ok := element.(*ast.KeyValueExpr); ok && n.Type != nil {
						u.assign(types.ExprString(n.Type), pair.Key, pair.Value)
					}
				}
			case *ast.AssignStmt:
				if _, ok := n.Lhs[0].(*ast.SelectorExpr); ok && n.Tok == token.ASSIGN {
					u.assign("", n.Lhs[0], n.Rhs[0])
				}
			case *ast.Field:
				if n.Tag != nil && n.Names != nil && defaultTag.MatchString(n.Tag.Value) {
					u.assign("", n.Names[0], &ast.BasicLit{ValuePos: n.Pos(), Kind: token.STRING,
						Value: defaultTag.FindStringSubmatch(n.Tag.Value)[1]})
				}
			case *ast.FuncDecl:
				index := 0
				for _, group := range n.Type.Params.List {
					for _, name := range group.Names {
						u.parameters[name.Obj], index = parameter{n, index}, index+1
					}
				}
			}
			return true
		})
	}
}

// packageName undoes the renaming of an import.
func (f *file) packageName(written string) string {
	for _, spec := range f.Imports {
		if spec.Name != nil && spec.Name.Name == written {
			return path.Base(strings.Trim(spec.Path.Value, `"`))
		}
	}
	return written
}

// means reports whether a text in this file refers to a top-level name of a package.
func (f *file) means(text, pkg, name string) bool {
	prefix, rest, _ := strings.Cut(text, ".")
	return text == name && f.Name.Name == pkg ||
		rest == name && (prefix == pkg || f.packageName(prefix) == pkg)
}

// callsOf finds the calls of a function. A call of a method counts if its file can see the package.
func (p *Project) callsOf(pkg, name string, isMethod bool) (all []call) {
	for _, c := range p.calls[name] {
		f := p.fileOf(c)
		sees := f.Name.Name == pkg
		for _, spec := range f.Imports {
			sees = sees || strings.HasSuffix(spec.Path.Value, pkg+`"`) && spec.Name.String() != "_"
		}
		if isMethod && sees || !isMethod && f.means(types.ExprString(c.Fun), pkg, name) {
			all = append(all, c)
		}
	}
	return all
}

func (p *Project) callsTo(f types.Object) []call {
	return p.callsOf(f.Pkg().Name(), f.Name(), query.ReceiverOf(f) != nil)
}

// IsCalled reports whether production code calls the function.
func (p *Project) IsCalled(f types.Object) bool {
	for _, c := range p.callsTo(f) {
		if p.fileOf(c).purpose == Production {
			return true
		}
	}
	return false
}

// IsCalledByImporter reports whether production code in another package calls the function.
func (p *Project) IsCalledByImporter(f types.Object) bool {
	for _, c := range p.callsTo(f) {
		if file := p.fileOf(c); file.purpose == Production && file.Name.Name != f.Pkg().Name() {
			return true
		}
	}
	return false
}

// IsRepeated reports whether a loop in production code leads to a function of this one's name.
func (p *Project) IsRepeated(f types.Object) bool {
	isSeen := map[string]bool{}
	for queue := []string{f.Name()}; len(queue) > 0; queue = queue[1:] {
		for _, c := range p.calls[queue[0]] {
			caller, isFunction := c.in.(*ast.FuncDecl)
			if !isFunction || p.fileOf(c).purpose != Production {
				continue
			} else if query.Contains(caller, c.isInLoop) {
				return true
			} else if name := caller.Name.Name; !isSeen[name] {
				isSeen[name], queue = true, append(queue, name)
			}
		}
	}
	return false
}

func (c call) isInLoop(n ast.Node) bool {
	switch n.(type) {
	case *ast.ForStmt, *ast.RangeStmt:
		return n.Pos() < c.Pos() && c.End() <= n.End()
	}
	return false
}

// AreCalledTogether reports whether one function outside the tests calls both.
func (p *Project) AreCalledTogether(first, second types.Object) bool {
	for _, a := range p.callsTo(first) {
		for _, b := range p.calls[second.Name()] {
			if a.in == b.in && p.fileOf(a).purpose != Test {
				return true
			}
		}
	}
	return false
}

// IsLeftAlone reports whether production code runs the function in a goroutine, and carries on when
// that ends.
func (p *Project) IsLeftAlone(f types.Object) bool {
	for _, c := range p.callsTo(f) {
		if p.fileOf(c).purpose == Production && query.Contains(c.in, func(g *ast.GoStmt) bool {
			return g.Pos() < c.Pos() && c.End() <= g.End() && !query.Contains(g, reactsToEnd)
		}) {
			return true
		}
	}
	return false
}

func reactsToEnd(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.SendStmt, *ast.ForStmt:
		return true
	case *ast.CallExpr:
		return endsMain.MatchString(lastName(n.Fun))
	}
	return false
}
