// This file builds a graph of which declarations mention which others. The graph decides what gets
// type-checked, so it can use only names, and may have too many edges.

package load

import (
	"go/ast"
	"go/parser"
	"go/token"
	"strconv"
	"strings"

	"scrutineer/rewriter/try"
)

// A definition is a function, a method, a type or a line of variables at the top of a package.
type definition struct {
	ast.Node
	of       *ListedPackage
	file     *ast.File
	mentions []*definition
	foreign  []string // The definition uses these names of other packages, as "import/path.Name".
}

// mentionGraph parses a package only when something mentions it.
type mentionGraph struct {
	*Project
	isWanted func(*ListedPackage) bool
	byName   map[*ListedPackage]map[string][]*definition // The name of a method begins with a dot.
	reached  map[*definition]bool
}

func (g *mentionGraph) definitionsIn(one *ListedPackage) map[string][]*definition {
	if all, isKnown := g.byName[one]; isKnown || one == nil {
		return all
	}
	all := map[string][]*definition{}
	if g.byName[one] = all; !g.isWanted(one) {
		return all
	}
	for _, f := range one.Sources {
		parsed, err := parser.ParseFile(token.NewFileSet(), "", f.Text, 0)
		if err != nil {
			continue // The loader or the compiler reports the error later.
		}
		ast.Inspect(parsed, func(n ast.Node) bool {
			d, names := &definition{Node: n, of: one, file: parsed}, namesDefinedBy(n)
			for _, name := range names {
				all[name] = append(all[name], d)
			}
			return names == nil
		})
	}
	return all
}

func namesDefinedBy(n ast.Node) (names []string) {
	switch n := n.(type) {
	case *ast.FuncDecl:
		if n.Recv != nil {
			return []string{"." + n.Name.Name}
		}
		return []string{n.Name.Name}
	case *ast.TypeSpec:
		return []string{n.Name.Name}
	case *ast.ValueSpec:
		for _, name := range n.Names {
			names = append(names, name.Name)
		}
	}
	return names
}

// definitionsOf returns the top-level definitions that a name inside d refers to, if any.
func (g *mentionGraph) definitionsOf(d *definition, name *ast.Ident) []*definition {
	if name.Name == "_" || name.Obj != nil && d.file.Scope.Lookup(name.Name) != name.Obj {
		return nil
	}
	return g.definitionsIn(d.of)[name.Name]
}

func (g *mentionGraph) importedAs(d *definition, e ast.Expr) *ListedPackage {
	name, ok := e.(*ast.Ident)
	for i := 0; ok && name.Obj == nil && i < len(d.file.Imports); i++ {
		spec := d.file.Imports[i]
		one := g.Listed[g.Resolve(d.of, try.Must(strconv.Unquote(spec.Path.Value)))]
		if one != nil && (spec.Name.String() == name.Name ||
			spec.Name == nil && one.Name == name.Name) {
			return one
		}
	}
	return nil
}

// reach adds the definition to the graph, with all that it mentions.
func (g *mentionGraph) reach(d *definition) {
	if g.reached[d] {
		return
	}
	g.reached[d] = true
	mention := func(all []*definition) { d.mentions = append(d.mentions, all...) }
	var visit func(ast.Node) bool
	visit = func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.Field: // The names of a field are declarations, not mentions.
			ast.Inspect(n.Type, visit)
		case *ast.Ident:
			mention(g.definitionsOf(d, n))
		case *ast.SelectorExpr:
			if other := g.importedAs(d, n.X); other != nil {
				d.foreign = append(d.foreign, other.Path+"."+n.Sel.Name)
				mention(g.definitionsIn(other)[n.Sel.Name])
				break
			}
			for _, importPath := range append([]string{d.of.Path}, d.of.Imports...) {
				mention(g.definitionsIn(g.Listed[importPath])["."+n.Sel.Name])
			}
			ast.Inspect(n.X, visit)
		default:
			return true
		}
		return false
	}
	if f, ok := d.Node.(*ast.FuncDecl); ok && f.Body != nil {
		ast.Inspect(f.Body, visit)
	} else if ast.Inspect(d.Node, visit); d.isVariable() && !d.of.IsRewritten {
		mention(g.definitionsIn(d.of)["init"]) // An init function may set the variable.
	}
	for _, other := range d.mentions {
		g.reach(other)
	}
}

func (d *definition) isVariable() bool {
	spec, ok := d.Node.(*ast.ValueSpec)
	return ok && spec.Names[0].Obj != nil && spec.Names[0].Obj.Kind == ast.Var
}

func (d *definition) names(prefixes ...string) bool {
	for _, name := range d.foreign {
		for _, prefix := range prefixes {
			if strings.HasPrefix(name, prefix) {
				return true
			}
		}
	}
	return false
}

// leadingTo returns the definitions that match, and all that mention them directly or indirectly.
func (g *mentionGraph) leadingTo(matches func(*definition) bool) map[*definition]bool {
	users := map[*definition][]*definition{}
	for d := range g.reached {
		for _, other := range d.mentions {
			users[other] = append(users[other], d)
		}
	}
	return g.spread(matches, func(d *definition) []*definition { return users[d] })
}

// reachedFrom returns the definitions that match, and all that they mention directly or indirectly.
func (g *mentionGraph) reachedFrom(matches func(*definition) bool) map[*definition]bool {
	return g.spread(matches, func(d *definition) []*definition { return d.mentions })
}

func (g *mentionGraph) spread(matches func(*definition) bool, next func(*definition) []*definition,
) map[*definition]bool {
	found := map[*definition]bool{}
	var visit func(*definition)
	visit = func(d *definition) {
		if !found[d] {
			found[d] = true
			for _, other := range next(d) {
				visit(other)
			}
		}
	}
	for d := range g.reached {
		if matches(d) {
			visit(d)
		}
	}
	return found
}
