// The new text of expressions and functions. The rewriter splices text, so all that it does not
// change stays as the user wrote it. Comments of the form /*line :12:3*/ keep the user's lines.
//
// Our own names begin with two underscores: __s is package sched, and __f the function's frame.

package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"path/filepath"
	"sort"
	"strings"
)

type rewriter struct {
	*analysis
	usedStandIns  map[string]bool // by the path of the real package
	writesFiles   bool
	adapter       *ast.FuncDecl
	hiddenMethods map[string][]*types.Func     // see refusedMethods
	isUnawaited   map[ast.Expr]bool            // see unawaitedGroups
	originals     map[*ast.SelectorExpr]string // see findOriginals
	chance        *chance                      // see random
	siteCount     int
	twins         map[string]int // how many sites each line has

	sites    []string // of the current package
	source   *sourcePackage
	file     *file
	function *function
	position token.Pos
	kept     map[ast.Node]string // temporaries, with the hidden variables that they go into
}

type function struct {
	kind     *ast.FuncType
	body     *ast.BlockStmt
	loops    []loop
	ranges   int // how many hidden variables it declares
	hasFrame bool
}

// A loop is one around the current place.
type loop struct {
	repeated token.Pos // the code from here on runs again
	renewed  token.Pos // a variable that is declared from here on is new in each turn
	hidden   string    // the variable that has its position, if it is a range loop
}

func (r *rewriter) raw(from, to token.Pos) string {
	file := r.fset.File(from)
	return string(r.texts[file][file.Offset(from):file.Offset(to)])
}

// line tells the compiler that the text which follows was here.
func (r *rewriter) line(at token.Pos) string {
	position := r.fset.PositionFor(at, false)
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

// nameAt renames a variable that another one hides, since a frame may need both.
//
//	{ x := x + 1; work(x) }
//	=> { x := x__... + 1; work(x) }
func (r *rewriter) nameAt(name string, declared token.Pos) string {
	if r.isShadowed[declared] {
		return fmt.Sprintf("%s__%d", name, declared)
	}
	return name
}

// site declares a place with `more` fields, and returns it with the addresses of the variables, as
// arguments. `hidden` has variables of our own.
//
//	x++; c <- x
//	=> __f.At(&__sites[0], &c, &x)
//	=> {Where: "node.go:4", Order: 1, Names: []__s.Name{"c", "&x"}}
//
//	use(n.run)
//	=> &__sites[0], &*__s.Held(n)
//	=> Names: []__s.Name{"(receiver)"}
func (r *rewriter) site(at token.Pos, variables []types.Object, more string,
	hidden ...string) string {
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
		names, arguments = append(names, fmt.Sprintf("%q", name)), append(arguments, "&"+text)
	}
	for i, v := range variables {
		if i == 0 || v != variables[i-1] {
			add(v.Name(), r.nameAt(v.Name(), v.Pos()), r.changes[v])
		}
	}
	for _, text := range hidden {
		name, _, _ := strings.Cut(strings.Replace(text, "__s.Held(", "receiver.", 1), ".")
		add("("+strings.Trim(name, "*_0123456789")+")", text, false)
	}
	position := r.fset.PositionFor(at, false)
	where := fmt.Sprint(r.source.shortFolder, filepath.Base(position.Filename), ":", position.Line)
	r.siteCount++
	if r.twins[where]++; r.twins[where] > 1 {
		more += fmt.Sprintf(", Name: %q", fmt.Sprint(where, "#", r.twins[where]))
	}
	r.sites = append(r.sites, fmt.Sprintf("{Where: %q, Order: %d, Names: []__s.Name{%s}%s}", where,
		r.siteCount, strings.Join(names, ", "), more))
	return strings.Join(arguments, ", ")
}

// at notes the place and its live variables in the frame. `code` runs next, and may be nil.
//
//	work(x); v := <-c; work(v + n.term)
//	=> work(x); __f.At(&__sites[0], &c, &n); v := __s.Receive(c).Value()
//
//	work(ask() + ask())
//	=> __f.At(&__sites[0], &*__range0.Cleared()); work(__s.Keep(&__range0, ask()) + ask())
func (r *rewriter) at(place token.Pos, code ast.Node) string {
	r.function.hasFrame = true
	var hidden []string
	for _, one := range r.function.loops {
		if one.hidden != "" {
			hidden = append(hidden, one.hidden)
		}
	}
	for _, e := range r.temporaries(code) {
		r.kept[e] = r.newRange()
		hidden = append(hidden, "*"+r.kept[e]+".Cleared()")
	}
	more := r.sharing.ofSite(place, r.function.body)
	at := "__f.At(" + r.site(place, r.live(r.function, place), more, hidden...) + ")"
	return r.racing(at, place, code)
}

// noting returns an expression in the head of a statement, with its own At if it may wait.
//
//	if ask() > x {}
//	=> if ; __s.After(__f.At(&__sites[0], &x), ask() > x) {}
func (r *rewriter) noting(e ast.Expr) string {
	if !r.waits(e) {
		return r.text(e)
	}
	return fmt.Sprintf("__s.After(%s, %s)", r.at(e.Pos(), e), r.text(e))
}

func (r *rewriter) text(n ast.Node) string {
	if n == nil {
		return ""
	}
	r.position = n.Pos()
	//	use(<-c, <-c)
	//	=> use(__s.Keep(&__range0, __s.Receive(c).Value()), __s.Receive(c).Value())
	if hidden := r.kept[n]; hidden != "" {
		delete(r.kept, n)
		return fmt.Sprintf("__s.Keep(&%s, %s)", hidden, r.text(n))
	}
	if text := r.random(n); text != "" {
		return text
	}
	switch n := n.(type) {
	case *ast.Ident:
		return r.identifier(n)
	//	use(n.run)
	//	=> use(__s.Closure(n.run, &__sites[0], &*__s.Held(n)))
	case *ast.SelectorExpr:
		text := r.selector(n)
		if s := r.info.Selections[n]; s != nil && s.Kind() == types.MethodVal {
			if bound := r.boundReceiver(n); bound != "" {
				site := r.site(n.Pos(), nil, "", "*__s.Held("+bound+")")
				return fmt.Sprintf("__s.Closure(%s, %s)", text, site)
			}
			return r.closure(text, n)
		}
		return text
	case *ast.FuncLit:
		return r.closure(r.callee(n), n)
	case *ast.CallExpr:
		return r.call(n, "", r.text)
	//	work(<-c)
	//	=> work(__s.Receive(c).Value())
	//
	//	use(&http.Transport{})
	//	=> use(__net_http.Routed(&http.Transport{}))
	case *ast.UnaryExpr:
		if n.Op == token.ARROW {
			return r.received("__s.Receive("+r.moved(n.X)+")", n)
		} else if r.makesTransport(n) {
			return r.file.standIn("net/http") + ".Routed(" + r.splice(n, r.text) + ")"
		}
	case *ast.BinaryExpr:
		if text := r.comparedDurations(n); text != "" {
			return text
		}
	case ast.Stmt:
		return r.statementAlone(n)
	}
	return r.splice(n, r.text)
}

// received returns the one or two values that the receive `e` takes from a sched.Receiver.
//
//	v, ok := <-c; use(v, ok)
//	=> v, ok := __s.Receive(c).Both()
//
//	func poll(c chan int) (v int, ok flag) { v, ok = <-c; return }
//	=> v, ok = __s.BothAs[flag](__s.Receive(c))
func (r *rewriter) received(receiver string, e ast.Expr) string {
	both, hasTwo := r.info.TypeOf(e).(*types.Tuple)
	if !hasTwo {
		return receiver + ".Value()"
	} else if name := r.ownBasicType(both.At(1).Type()); name != "" {
		return fmt.Sprintf("__s.BothAs[%s](%s)", name, receiver)
	}
	return receiver + ".Both()"
}

// ownBasicType returns the name of a type like `type flag bool` in this package; else "".
func (r *rewriter) ownBasicType(t types.Type) string {
	named, ok := t.(*types.Named)
	if !ok || named.Obj().Pkg() != r.source.types || named.TypeArgs() != nil || !is[*types.Basic](t) {
		return ""
	}
	return named.Obj().Name()
}

// identifier follows what has a new name. The program gets a main of its own.
//
//	func main() { use(main) }
//	=> use(__main)
func (r *rewriter) identifier(name *ast.Ident) string {
	o := r.info.Uses[name]
	switch {
	case o == nil:
		return r.nameAt(name.Name, name.Pos())
	case isLocalVariable(o):
		return r.nameAt(name.Name, o.Pos())
	case o.Pkg() == nil || o.Parent() != o.Pkg().Scope():
		return name.Name
	case o.Name() == "main" && o.Pkg().Name() == "main":
		return "__main"
	}
	return r.reference(o, func() string {
		r.file.isUsed[". "+o.Pkg().Path()] = true
		return name.Name
	})
}

// selector lets a replacement reach the method that it replaces.
//
//	sim.Replace((*node).run, func(n *node) { n.run() }); n.run()
//	=> __s.Original("example.node.run", n.run)() }); ... n__....run()
func (r *rewriter) selector(n *ast.SelectorExpr) string {
	if key := r.originals[n]; key != "" {
		return fmt.Sprintf("__s.Original(%q, %s)", key, r.plainSelector(n))
	}
	return r.plainSelector(n)
}

func (r *rewriter) plainSelector(n *ast.SelectorExpr) string {
	if field := r.refusedField(n); field != "" {
		return field
	} else if wrapped := r.wrappedReceiver(n); wrapped != "" {
		return wrapped + r.raw(n.X.End(), n.End())
	} else if group := r.groupReceiver(n); group != "" {
		return group + r.raw(n.X.End(), n.End())
	}
	return r.reference(r.info.Uses[n.Sel], func() string {
		if imported, ok := r.named(n.X).(*types.PkgName); ok {
			r.file.isUsed[imported.Name()+" "+imported.Imported().Path()] = true
		}
		return r.receiver(n) + r.raw(n.X.End(), n.End())
	})
}

// closure tells the runtime what a function captures.
//
//	use(func() { work(x) })
//	=> use(__s.Closure(func() { __s.Admit(); work(x) }, &__sites[0], &x))
func (r *rewriter) closure(text string, n ast.Node) string {
	variables := r.captured(n)
	if variables == nil {
		return text
	}
	return fmt.Sprintf("__s.Closure(%s, %s)", text, r.site(n.Pos(), variables, ""))
}

// callee returns a function that is called at once, so no variable ever holds it.
func (r *rewriter) callee(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.FuncLit:
		return r.text(e.Type) + " " + r.body(e.Type, e.Body, "")
	case *ast.SelectorExpr:
		return r.selector(e)
	}
	return r.text(e)
}

func (r *rewriter) builtin(call *ast.CallExpr) string {
	if b, ok := r.named(call.Fun).(*types.Builtin); ok {
		return b.Name()
	}
	return ""
}

// call writes the arguments by `argument`. `head` takes the place of the function, unless it is "".
//
//	use(recover())
//	=> use(__s.Recovered(recover()))
//
//	use(len(c), cap(c), len(s)); close(c)
//	=> use(__s.Len(c), __s.Cap(c), len(s)); ... __s.Close(c)
//
//	sim.Replace(work, func(int) {})
//	=> __s.Replace("example.work", work, func(int) {...})
//
//	net.FileConn(os.Stdout)
//	=> (__os.Real(__os.Stdout))
func (r *rewriter) call(n *ast.CallExpr, head string, argument func(ast.Node) string) string {
	switch name := r.builtin(n); {
	case head != "":
	case name == "recover":
		return "__s.Recovered(" + r.raw(n.Pos(), n.End()) + ")"
	case name == "close":
		head = "__s.Close"
	case name == "len" && is[*types.Chan](r.info.TypeOf(n.Args[0])):
		head = "__s.Len"
	case name == "cap" && is[*types.Chan](r.info.TypeOf(n.Args[0])):
		head = "__s.Cap"
	case r.isOfSim(n.Fun, "Replace"):
		return fmt.Sprintf("__s.Replace(%q, %s, %s)", keyOf(r.replacedBy(n)), r.moved(n.Args[0]),
			r.moved(n.Args[1]))
	default:
		head = r.callee(n.Fun)
	}
	return r.splice(n, func(c ast.Node) string {
		if c == n.Fun {
			return head
		} else if r.needsRealFile(n, c) {
			return r.file.standIn("os") + ".Real(" + argument(c) + ")"
		}
		return argument(c)
	})
}

// body gives a function a frame if it may wait.
//
//	func double(v int) int { return 2 * v }
//	=> func double(v int) int { __s.Admit(); return 2 * v }
//
//	func drain(m map[int]chan int) { for _, c := range m { <-c } }
//	=> { __s.Admit(); var __range0 __s.Range; __f := __s.Enter(); defer __f.Leave(); ... }
func (r *rewriter) body(kind *ast.FuncType, block *ast.BlockStmt, prologue string) string {
	defer func(outer *function) { r.function = outer }(r.function)
	r.function = &function{kind: kind, body: block}
	text := strings.TrimPrefix(r.text(block), "{")
	for k := 0; k < r.function.ranges; k++ {
		prologue += fmt.Sprintf("var __range%d __s.Range; ", k)
	}
	if r.function.hasFrame {
		prologue += "__f := __s.Enter(); defer __f.Leave(); "
	}
	return "{__s.Admit(); " + prologue + text
}

func (r *rewriter) declaredFunction(n *ast.FuncDecl, name string) string {
	head, prologue := "func ", ""
	if r.isReplaced[r.info.Defs[n.Name]] && n.Recv != nil {
		head, prologue = r.replaceableMethod(n)
	} else {
		if n.Recv != nil {
			head += r.text(n.Recv)
		}
		if head += name; n.Type.TypeParams != nil {
			head += r.text(n.Type.TypeParams)
		}
		head += r.text(n.Type.Params)
	}
	if n.Type.Results != nil {
		head += r.text(n.Type.Results)
	}
	if n.Body == nil {
		return head
	}
	return head + r.body(n.Type, n.Body, prologue)
}

// A method is replaced inside, since calls reach it through interfaces too.
//
//	func (n *node) send(int) error { return nil }
//	func adapt() { sim.Replace((*node).send, nil) }
//	=> func (n *node) send(__parameter1 int) error { __s.Admit();
//	   if __other, __ok := __s.Replacement("example.node.send").(func(...) error); __ok {
//	   return __other(n, __parameter1) }; return nil }
func (r *rewriter) replaceableMethod(n *ast.FuncDecl) (head, prologue string) {
	var parameters, arguments []string
	for _, field := range append(n.Recv.List[:1:1], n.Type.Params.List...) {
		for i := 0; i == 0 || i < len(field.Names); i++ {
			name := fmt.Sprint("__parameter", len(parameters))
			if i < len(field.Names) && field.Names[i].Name != "_" {
				name = r.text(field.Names[i])
			}
			parameters = append(parameters, name+" "+r.text(field.Type))
			if _, isVariadic := field.Type.(*ast.Ellipsis); isVariadic {
				name += "..."
			}
			arguments = append(arguments, name)
		}
	}
	call, results := fmt.Sprintf("__other(%s); return", strings.Join(arguments, ", ")), ""
	if n.Type.Results != nil {
		call, results = "return "+strings.TrimSuffix(call, "; return"), r.text(n.Type.Results)
	}
	head = fmt.Sprintf("func (%s) %s(%s)", parameters[0], n.Name, strings.Join(parameters[1:], ", "))
	return head, fmt.Sprintf("if __other, __ok := __s.Replacement(%q).(func(%s) %s); __ok { %s }; ",
		keyOf(r.info.Defs[n.Name]), strings.Join(parameters, ", "), results, call)
}
