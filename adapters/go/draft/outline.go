// This file answers the drafter's questions about the user's types and functions.

package draft

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"strings"

	"scrutineer/draft/survey"
	"scrutineer/loggers"
	"scrutineer/rewriter/load"
	"scrutineer/rewriter/patch"
	"scrutineer/rewriter/query"
)

const idKinds = types.IsInteger | types.IsString

func isError(t types.Type) bool   { return t.String() == "error" }
func isContext(t types.Type) bool { return t.String() == "context.Context" }
func isRecord(t types.Type) bool  { return query.Is[*types.Struct](query.Pointee(t)) }
func isBytes(t types.Type) bool   { return t.Underlying().String() == "[]byte" }

func isAny(t types.Type) bool {
	methods, ok := t.Underlying().(*types.Interface)
	return ok && methods.Empty()
}

// isAlike reports whether two types are identical, treating T and *T as the same.
func isAlike(a, b types.Type) bool { return types.Identical(query.Pointee(a), query.Pointee(b)) }

func typeNameOf(t types.Type) string {
	if named, ok := query.Pointee(t).(*types.Named); ok {
		return named.Obj().Name()
	}
	return ""
}

func elementOf(t types.Type) types.Type {
	return t.Underlying().(interface{ Elem() types.Type }).Elem()
}

func signatureOf(o types.Object) *types.Signature {
	return o.Type().Underlying().(*types.Signature)
}

func listOf(tuple *types.Tuple) (all []*types.Var) {
	for i := 0; i < tuple.Len(); i++ {
		all = append(all, tuple.At(i))
	}
	return all
}

// neededParameters returns a function's parameters, except for a variadic one.
func neededParameters(f types.Object) []*types.Var {
	all := listOf(signatureOf(f).Params())
	if signatureOf(f).Variadic() {
		return all[:len(all)-1]
	}
	return all
}

// valueResults returns a function's results, except for a final error.
func valueResults(s *types.Signature) []*types.Var {
	all := listOf(s.Results())
	if len(all) > 0 && isError(all[len(all)-1].Type()) {
		return all[:len(all)-1]
	}
	return all
}

func fieldsIn(t types.Type) (all []*types.Var) {
	structure, _ := query.Pointee(t).Underlying().(*types.Struct)
	for i := 0; structure != nil && i < structure.NumFields(); i++ {
		all = append(all, structure.Field(i))
	}
	return all
}

// A server's struct may have a thousand methods, and go/types would sort them at each call.
var methodSets = map[types.Type][]*types.Func{}

func methodsIn(t types.Type) []*types.Func {
	receiver := t
	if !types.IsInterface(t) {
		receiver = types.NewPointer(query.Pointee(t))
	}
	all, isKnown := methodSets[t]
	if !isKnown {
		methods := types.NewMethodSet(receiver)
		for i := 0; i < methods.Len(); i++ {
			all = append(all, methods.At(i).Obj().(*types.Func))
		}
		methodSets[t] = all
	}
	return all[:len(all):len(all)] // A caller may append to it.
}

func hasMethod(t types.Type, pattern string) bool {
	isNamed := func(m *types.Func) bool { return matches(pattern, m.Name()) }
	return firstOf(methodsIn(t), isNamed) != nil
}

// firstOf returns the first element that fits, or nil.
func firstOf[T any](all []*T, fits func(*T) bool) *T {
	for _, one := range all {
		if fits(one) {
			return one
		}
	}
	return nil
}

// An outline indexes the declarations of the user's own packages.
type outline struct {
	*load.Project
	visible  []types.Object // The adapter may use these top-level names. Its own package comes first.
	bodies   map[types.Object]*ast.BlockStmt
	assigned map[types.Object][]ast.Expr // The code assigns these values to each field.
	isSource map[*types.Package]bool
	project  *survey.Project
	ifZero   map[types.Object]zeroRule
	// Each method by which the code calls a shared store maps to its interface.
	leaseCalls map[types.Object]*types.Named
	methods    map[string][]types.Object // Each name maps to the methods that have it.
	isSelected map[types.Object]bool     // Some code uses each of these fields and methods.
	mayBeNil   map[string]bool           // Some code compares these lower-case names with nil.

	hasPostgres bool // The server behind the project's SQL is PostgreSQL.
	// The libraries that match otherStores call the store of this client, unless it is nil.
	ofOthers *patch.Client

	// These maps keep answers.
	reaches map[*types.Func]reach
	behind  map[*types.Named]reach
	makers  map[*types.Named][]*types.Func
	hasLoop map[types.Object]bool
	nodes   map[any]any // A nil *N maps to the []N of eachNode.
}

func newOutline(p *load.Project, project *survey.Project, store string) *outline {
	o := &outline{Project: p, bodies: map[types.Object]*ast.BlockStmt{},
		assigned: map[types.Object][]ast.Expr{}, isSource: map[*types.Package]bool{},
		project: project, ifZero: map[types.Object]zeroRule{}, methods: map[string][]types.Object{},
		leaseCalls: map[types.Object]*types.Named{}, reaches: map[*types.Func]reach{},
		behind: map[*types.Named]reach{}, makers: map[*types.Named][]*types.Func{},
		hasLoop: map[types.Object]bool{}, isSelected: map[types.Object]bool{},
		mayBeNil: map[string]bool{}, nodes: map[any]any{}}
	o.ofOthers = firstOf(patch.Clients, func(c *patch.Client) bool {
		return strings.EqualFold(c.Name, store)
	})
	for i := len(p.Packages) - 1; i >= 0; i-- {
		if !p.Packages[i].IsOwn && !loggers.Has(p.Packages[i].Path, true) {
			continue
		}
		scope := p.Packages[i].Types.Scope()
		o.isSource[p.Packages[i].Types] = true
		for _, name := range scope.Names() {
			if t, ok := scope.Lookup(name).Type().(*types.Named); ok && t.Obj() == scope.Lookup(name) {
				o.noteLeaseCalls(t)
			}
			if o.isVisible(scope.Lookup(name)) {
				o.visible = append(o.visible, scope.Lookup(name))
			}
		}
	}
	eachNode(o, func(f *ast.FuncDecl) {
		if o.bodies[p.Info.Defs[f.Name]] = f.Body; f.Recv != nil {
			o.methods[f.Name.Name] = append(o.methods[f.Name.Name], p.Info.Defs[f.Name])
		}
	})
	o.hasPostgres = project.ImportsAny(isPostgresDriver)
	eachNode(o, o.noteZeroRule)
	eachNode(o, o.noteDefault)
	eachNode(o, o.noteForeignLease)
	eachNode(o, o.noteNilTest)
	eachNode(o, func(e *ast.SelectorExpr) { o.isSelected[o.objectOf(e)] = true })
	note := func(target, value ast.Expr) {
		o.assigned[o.objectOf(target)] = append(o.assigned[o.objectOf(target)], value)
	}
	eachNode(o, func(pair *ast.KeyValueExpr) { note(pair.Key, pair.Value) })
	eachNode(o, func(s *ast.AssignStmt) {
		for i := 0; s.Tok == token.ASSIGN && i < len(s.Lhs); i++ {
			note(s.Lhs[i], s.Rhs[i%len(s.Rhs)])
		}
	})
	return o
}

func eachBelow[N ast.Node](top ast.Node, see func(N)) {
	ast.Inspect(top, func(n ast.Node) bool {
		if one, ok := n.(N); ok {
			see(one)
		}
		return true
	})
}

// eachNode walks the user's code only once for each kind of node.
func eachNode[N ast.Node](o *outline, see func(N)) {
	kind := (*N)(nil)
	if o.nodes[kind] == nil {
		var all []N
		for _, one := range o.Packages {
			for _, parsed := range one.Files {
				if o.isSource[one.Types] {
					eachBelow(parsed, func(n N) { all = append(all, n) })
				}
			}
		}
		o.nodes[kind] = all
	}
	for _, one := range o.nodes[kind].([]N) {
		see(one)
	}
}

func (o *outline) objectOf(e ast.Expr) types.Object {
	if s, ok := e.(*ast.SelectorExpr); ok {
		e = s.Sel
	}
	name, _ := e.(*ast.Ident)
	return o.Info.Uses[name]
}

func (o *outline) isVisible(x types.Object) bool { return x.Exported() || x.Pkg() == o.Root.Types }

// isOurs reports whether the type is unnamed, or is declared in one of the user's packages.
func (o *outline) isOurs(t types.Type) bool {
	named, ok := query.Pointee(t).(*types.Named)
	return !ok || o.isSource[named.Obj().Pkg()]
}

func (o *outline) isConstant(e ast.Expr, number int64) bool {
	value := o.Info.Types[e].Value
	return value != nil && value.Kind() == constant.Int &&
		constant.Compare(value, token.EQL, constant.MakeInt64(number))
}

func (o *outline) isEverSetTo(field types.Object, number int64) bool {
	for _, value := range o.assigned[field] {
		if o.isConstant(value, number) {
			return true
		}
	}
	return false
}

func (o *outline) functions() (all []*types.Func) {
	for _, one := range o.visible {
		if f, ok := one.(*types.Func); ok && signatureOf(f).TypeParams() == nil {
			all = append(all, f)
		}
	}
	return all
}

func (o *outline) structs() (all []*types.Named) {
	for _, one := range o.visible {
		if t, ok := one.Type().(*types.Named); ok && t.Obj() == one && isRecord(t) &&
			t.TypeParams() == nil {
			all = append(all, t)
		}
	}
	return all
}

func (o *outline) methodsNamed(t types.Type, pattern string) (all []*types.Func) {
	for _, m := range methodsIn(t) {
		if o.isVisible(m) && o.isSource[m.Pkg()] && matches(pattern, m.Name()) {
			all = append(all, m)
		}
	}
	return all
}

// A reach is the set of objects that some functions mention, directly or through their callees.
type reach map[types.Object]bool

func (o *outline) reachOf(functions ...*types.Func) reach {
	never := func(types.Object) bool { return false }
	if len(functions) != 1 {
		return o.reachUntil(functions, never)
	} else if o.reaches[functions[0]] == nil {
		o.reaches[functions[0]] = o.reachUntil(functions, never)
	}
	return o.reaches[functions[0]]
}

// reachUntil does not look into a function at which it stops.
func (o *outline) reachUntil(functions []*types.Func, stopsAt func(types.Object) bool) reach {
	r := reach{}
	var visit func(types.Object)
	visit = func(x types.Object) {
		if x != nil && !r[x] {
			if r[x] = true; o.bodies[x] != nil && !stopsAt(x) {
				eachBelow(o.bodies[x], func(name *ast.Ident) { visit(o.Info.Uses[name]) })
			}
		}
	}
	for _, f := range functions {
		visit(f)
	}
	// A call through an interface may reach that method in any type that the functions mention.
	for size := 0; size != len(r); {
		size = len(r)
		for x := range r {
			if f, ok := x.(*types.Func); ok && query.IsOfInterface(f) {
				for _, m := range o.methods[f.Name()] {
					if t, ok := query.Pointee(query.ReceiverOf(m)).(*types.Named); ok &&
						r[t.Obj()] && types.AssignableTo(types.NewPointer(t), query.ReceiverOf(f)) {
						visit(m)
					}
				}
			}
		}
	}
	return r
}

// calls reports whether a function in the set matches the pattern. Functions are spelled as in
// "net/http.Serve".
func (r reach) calls(pattern string) bool {
	return r.has(func(x types.Object) bool { return isFunctionOf(pattern, x) })
}

func (r reach) has(fits func(types.Object) bool) bool {
	for x := range r {
		if fits(x) {
			return true
		}
	}
	return false
}

func isFunctionOf(pattern string, x types.Object) bool {
	f, ok := x.(*types.Func)
	return ok && f.Pkg() != nil && matches(pattern, f.Pkg().Path()+"."+f.Name())
}

// functionsIn returns the functions and methods in the set that an adapter can replace.
func (o *outline) functionsIn(code reach) (all []*types.Func) {
	known := o.functions()
	for _, t := range o.structs() {
		for i := 0; i < t.NumMethods(); i++ {
			known = append(known, t.Method(i))
		}
	}
	for _, f := range known {
		if code[f] && o.isVisible(f) && o.bodies[f] != nil {
			all = append(all, f)
		}
	}
	return all
}

func (o *outline) main() *types.Func {
	f, _ := o.Root.Types.Scope().Lookup("main").(*types.Func)
	if o.Root.Name != "main" {
		return nil
	}
	return f
}

// constructors returns the functions that make this struct, perhaps behind an interface.
func (o *outline) constructors(t *types.Named) (all []*types.Func) {
	if known, ok := o.makers[t]; ok {
		return known
	}
	defer func() { o.makers[t] = all }()
	for _, f := range o.functions() {
		results := listOf(signatureOf(f).Results())
		takesOne := firstOf(neededParameters(f), func(p *types.Var) bool {
			return isAlike(p.Type(), t)
		})
		if len(results) == 0 || takesOne != nil {
			continue
		}
		made := results[0].Type()
		if isAlike(made, t) || !isAny(made) && !isError(made) &&
			types.AssignableTo(types.NewPointer(t), made) && o.reachOf(f)[t.Obj()] {
			all = append(all, f)
		}
	}
	return all
}

// best returns the first element with the highest score, or nil if no score is positive.
func best[T any](all []*T, score func(*T) int) (winner *T) {
	most := 0
	for _, one := range all {
		if points := score(one); points > most {
			winner, most = one, points
		}
	}
	return winner
}

func pointsIf(condition bool, points int) int {
	if condition {
		return points
	}
	return 0
}
