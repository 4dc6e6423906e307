// Go offers no way to read a goroutine's stack, but the node's state must include it. So a function
// that may wait gets a frame. Before each statement that may wait, it calls the frame's method At
// with a site and the addresses of its live variables. A site is a static description of that place
// in the source.

package rewrite

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"hash/fnv"
	"regexp"
	"sort"
	"strings"

	"scrutineer/rewriter/analyse"
	"scrutineer/rewriter/query"
)

// A hiddenVariable is a variable that the rewriter adds, and that belongs to the state.
type hiddenVariable struct {
	label string // A dump of the state shows the variable under this name.
	text  string // The expression must be addressable, or be a star before an address of any type.
}

type function struct {
	kind      *ast.FuncType
	body      *ast.BlockStmt
	loops     []analyse.Loop
	positions []hiddenVariable // These variables say how far the enclosing range loops have come.
	ranges    int              // The method newRange has added this many variables.
	hasFrame  bool
}

// nameAt returns a variable's name. A shadowed variable gets a new name, since a frame may need
// both it and the variable that hides it.
//
//	{ x := x + 1; work(x) }
//	=> { x := x__... + 1; work(x) }
func (r *rewriter) nameAt(name string, declared token.Pos) string {
	if r.IsShadowed[declared] {
		return fmt.Sprintf("%s__%d", name, declared)
	}
	return name
}

// site declares a site, whose literal also gets the fields in more. It returns an argument list
// with the addresses of the site and of the variables.
//
//	x++; c <- x
//	=> __f.At(&__sites[0], &c, &x)
//	=> {Where: "node.go:4", Order: 1, Key: ..., Names: []__program.Name{"c", "&x"}}
//
//	use(n.run)
//	=> &__sites[0], __state.Receiver(
//	=> Names: []__program.Name{"(receiver)"}
func (r *rewriter) site(at token.Pos, variables []types.Object, more string,
	hidden ...hiddenVariable) string {
	sort.Slice(variables, func(i, j int) bool { return variables[i].Pos() < variables[j].Pos() })
	arguments := []string{fmt.Sprintf("&__sites[%d]", len(r.sites))}
	var names []string
	isTaken := map[string]bool{}
	add := func(name, text string, mayChange bool) {
		for isTaken[name] {
			name += "'"
		}
		if isTaken[name] = true; mayChange {
			name = "&" + name
		}
		names = append(names, fmt.Sprintf("%q", name))
		arguments = append(arguments, strings.TrimPrefix("&"+text, "&*"))
	}
	for i, v := range variables {
		if i == 0 || v != variables[i-1] {
			add(v.Name(), r.nameAt(v.Name(), v.Pos()), r.Changes[v])
		}
	}
	for _, one := range hidden {
		add("("+one.label+")", one.text, false)
	}
	where := r.ShortPlace(r.source, at)
	order := r.siteCount + 1
	if r.IsOperator && r.IsWholeClient(r.source.ListedPackage) {
		order = 1 // Projects share the compiled library only if its text is the same in all.
	}
	r.siteCount++
	if r.sitesPerLine[where]++; r.sitesPerLine[where] > 1 {
		more += fmt.Sprintf(", Name: %q", fmt.Sprint(where, "#", r.sitesPerLine[where]))
	}
	r.sites = append(r.sites, fmt.Sprintf(
		"{Where: %q, Order: %d, Key: %d, Names: []__program.Name{%s}%s}",
		where, order, r.siteKey(at), strings.Join(names, ", "), more))
	return strings.Join(arguments, ", ")
}

// leadingName finds Lock in `n.mutex.Lock()`, and select in `select {`.
var leadingName = regexp.MustCompile(`^(?:\w+\.)*(\w*)`)

// siteKey hashes the site's function, the name with which its code begins, and its ordinal among
// the sites that share both. So a fix that adds a lock does not change the key of a select.
//
//	c <- x
//	=> Key: 2935884874,
//
//	work(ask())
//	c <- x
//	=> Key: 2935884874,
func (r *rewriter) siteKey(at token.Pos) uint32 {
	name := ""
	for _, parsed := range r.source.Files {
		for i := 0; parsed.Pos() <= at && at < parsed.End() && i < len(parsed.Decls); i++ {
			if f, ok := parsed.Decls[i].(*ast.FuncDecl); ok && f.Pos() <= at && at < f.End() {
				name = parsed.Name.Name + "." + query.DeclaredName(f)
			}
		}
	}
	file := r.Fset.File(at)
	name += " " + string(leadingName.FindSubmatch(r.Texts[file][file.Offset(at):])[1])
	if r.IsOperator {
		name = r.source.Path + name
	}
	r.sitesPerName[name]++
	hash := fnv.New32a()
	fmt.Fprint(hash, name, " ", r.sitesPerName[name])
	return hash.Sum32()
}

// frameUpdate returns the call that records a place and its live variables in the frame. The given
// code runs next, and may be nil.
//
//	work(x); v := <-c; work(v + n.term)
//	=> work(x); __f.At(&__sites[0], &c, &n); v := __s.Receive(c).Value()
//
//	sim.CallContext(nil, 1, "Node.Vote", 2, nil); work(x)
//	=> __f.At(&__sites[0], &x); sim.CallContext(
//
//	work(ask() + ask())
//	=> __f.At(&__sites[0], __range0.Cleared()); work(__s.Keep(&__range0, ask()) + ask())
func (r *rewriter) frameUpdate(place token.Pos, code ast.Node) string {
	r.function.hasFrame = true
	// No state has a whole client. Only the probe of a loop, which has no code, reads its variables.
	if code != nil && r.IsWholeClient(r.source.ListedPackage) {
		return "__f.At(" + r.site(place, nil, "") + ")"
	}
	hidden := append([]hiddenVariable(nil), r.function.positions...)
	for _, e := range r.Temporaries(code) {
		r.kept[e] = r.newRange()
		hidden = append(hidden, hiddenVariable{"range", "*" + r.kept[e] + ".Cleared()"})
	}
	more := r.touchesLaterField(place)
	live := r.Live(r.function.kind, r.function.body, r.function.loops, place)
	at := "__f.At(" + r.site(place, live, more, hidden...) + ")"
	return r.racing(at, place, code)
}

// withFrameUpdate rewrites an expression in a statement's header. If the expression may wait, it
// updates the frame first.
//
//	if ask() > x {}
//	=> if ; __s.After(__f.At(&__sites[0], &x), ask() > x) {}
func (r *rewriter) withFrameUpdate(e ast.Expr) string {
	if !r.Waits(e) {
		return r.text(e)
	}
	return fmt.Sprintf("__s.After(%s, %s)", r.frameUpdate(e.Pos(), e), r.text(e))
}

// closure wraps a function value, so that the runtime knows which variables it captures.
//
//	use(func() { work(x) })
//	=> use(__state.Closure(func() { __s.Admit(); work(x) }, &__sites[0], &x))
func (r *rewriter) closure(text string, n ast.Node) string {
	variables := r.Captured(n)
	if variables == nil || r.IsWholeClient(r.source.ListedPackage) {
		return text
	}
	return fmt.Sprintf("__state.Closure(%s, %s)", text, r.site(n.Pos(), variables, ""))
}

// body rewrites a function's body, and gives it a frame if it may wait.
//
//	func double(v int) int { return 2 * v }
//	=> func double(v int) int { __s.Admit(); return 2 * v }
//
//	func drain(m map[int]chan int) { for _, c := range m { <-c } }
//	=> { __s.Admit(); var __range0 __s.Range; __f := __s.Enter(); defer __f.Leave(); ... }
//
//	var _ = sim.Node{Work: []any{bill}}
//	func bill(v int) { work(v) }
//	=> __f.At(&__sites[0], &v); defer __hook.LeaveWork(); __hook.EnterWork("bill"); work(v)
func (r *rewriter) body(kind *ast.FuncType, block *ast.BlockStmt, prologue string) string {
	defer func(outer *function) { r.function = outer }(r.function)
	r.function = &function{kind: kind, body: block}
	text := strings.TrimPrefix(r.text(block), "{")
	if name := r.Work[block]; name != "" {
		text = fmt.Sprintf("%s; defer __hook.LeaveWork(); __hook.EnterWork(%q); %s",
			r.frameUpdate(block.Lbrace, nil), name, text)
	}
	for k := 0; k < r.function.ranges; k++ {
		prologue += fmt.Sprintf("var __range%d __s.Range; ", k)
	}
	if r.function.hasFrame {
		prologue += "__f := __s.Enter(); defer __f.Leave(); "
	}
	return "{__s.Admit(); " + prologue + text
}
