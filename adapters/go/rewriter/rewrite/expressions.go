// This file rewrites expressions and function declarations.

package rewrite

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"strings"

	"scrutineer/rewriter/query"
)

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
	//	=> use(__state.Closure(__state.Bind(n).run, &__sites[0], __state.Receiver(...)))
	case *ast.SelectorExpr:
		if r.IsWholeClient(r.source.ListedPackage) {
			return r.selector(n)
		}
		receiver := r.bind(n)
		text := r.selector(n)
		if receiver == "" {
			return text
		}
		site := r.site(n.Pos(), nil, "", hiddenVariable{"receiver", "*" + receiver})
		return fmt.Sprintf("__state.Closure(%s, %s)", text, site)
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
	case *ast.ValueSpec:
		if r.Disabled[n] != "" {
			return r.disabledGlobals(n)
		}
	//	func tune(c net.Conn) { use(c.(*net.TCPConn)) }
	//	=> use(__net.AsTCP[any](c).(*__net.TCPConn))
	case *ast.TypeAssertExpr:
		if n.Type != nil && r.hasTCPType(n.Type) {
			return fmt.Sprintf("%s.AsTCP[any](%s).(%s)", r.file.standIn("net"), r.text(n.X),
				r.text(n.Type))
		}
	case ast.Stmt:
		return r.statementAlone(n)
	}
	return r.splice(n, r.text)
}

func (r *rewriter) hasTCPType(all ...ast.Expr) bool {
	for _, one := range all {
		if r.Info.TypeOf(one).String() == "*net.TCPConn" {
			return true
		}
	}
	return false
}

// received returns the one or two values that the receive `e` takes from a sched.Receiver.
//
//	v, ok := <-c; use(v, ok)
//	=> v, ok := __s.Receive(c).Both()
//
//	func poll(c chan int) (v int, ok flag) { v, ok = <-c; return }
//	=> v, ok = __s.BothAs[flag](__s.Receive(c))
func (r *rewriter) received(receiver string, e ast.Expr) string {
	both, hasTwo := r.Info.TypeOf(e).(*types.Tuple)
	if !hasTwo {
		return receiver + ".Value()"
	} else if name := r.ownBasicType(both.At(1).Type()); name != "" {
		return fmt.Sprintf("__s.BothAs[%s](%s)", name, receiver)
	}
	return receiver + ".Both()"
}

// ownBasicType returns the type's name if the current package declares it like `type flag bool`,
// and otherwise "".
func (r *rewriter) ownBasicType(t types.Type) string {
	named, ok := t.(*types.Named)
	if !ok || named.Obj().Pkg() != r.source.Types || named.TypeArgs() != nil ||
		!query.Is[*types.Basic](t) {
		return ""
	}
	return named.Obj().Name()
}

// identifier returns the new spelling of a name. The user's main is renamed, because the program
// gets its own.
//
//	func main() { use(main) }
//	=> use(__main)
func (r *rewriter) identifier(name *ast.Ident) string {
	o := r.Info.Uses[name]
	switch {
	case o == nil:
		return r.nameAt(name.Name, name.Pos())
	case query.IsLocalVariable(o):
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
//	=> __hook.Original("example.node.run", n.run)() }); ... n__....run()
func (r *rewriter) selector(n *ast.SelectorExpr) string {
	if key := r.originals[n]; key != "" {
		return fmt.Sprintf("__hook.Original(%q, %s)", key, r.plainSelector(n))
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
	return r.reference(r.Info.Uses[n.Sel], func() string {
		if imported, ok := r.Named(n.X).(*types.PkgName); ok {
			r.file.isUsed[imported.Name()+" "+imported.Imported().Path()] = true
		}
		return r.receiver(n) + r.raw(n.X.End(), n.End())
	})
}

// callee rewrites the function of a call. No variable ever holds that function, so the runtime need
// not know what it captures.
func (r *rewriter) callee(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.FuncLit:
		return r.text(e.Type) + " " + r.body(e.Type, e.Body, "")
	case *ast.SelectorExpr:
		return r.selector(e)
	}
	return r.text(e)
}

// call rewrites a call, and uses the given function for each argument. If head is not "", it
// replaces the callee.
//
//	use(recover())
//	=> use(__s.Recovered(recover()))
//
//	use(len(c), cap(c), len(s)); close(c)
//	=> use(__s.Len(c), __s.Cap(c), len(s)); ... __s.Close(c)
//
//	sim.Replace(work, func(int) {})
//	=> __hook.Replace("example.work", work, func(int) {...})
//
//	net.FileConn(os.Stdout)
//	=> (__os.Real(__os.Stdout))
func (r *rewriter) call(n *ast.CallExpr, head string, argument func(ast.Node) string) string {
	switch name := r.Builtin(n); {
	case head != "":
	case name == "recover":
		return "__s.Recovered(" + r.raw(n.Pos(), n.End()) + ")"
	case name == "close":
		head = "__s.Close"
	case name == "len" && query.Is[*types.Chan](r.Info.TypeOf(n.Args[0])):
		head = "__s.Len"
	case name == "cap" && query.Is[*types.Chan](r.Info.TypeOf(n.Args[0])):
		head = "__s.Cap"
	case r.IsOfSim(n.Fun, "Replace"):
		return fmt.Sprintf("__hook.Replace(%q, %s, %s)", query.KeyOf(r.ReplacedBy(n)),
			r.moved(n.Args[0]), r.moved(n.Args[1]))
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

func (r *rewriter) declaredFunction(n *ast.FuncDecl, name string) string {
	head, prologue := "func ", ""
	if r.IsReplaced[r.Info.Defs[n.Name]] && n.Recv != nil {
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
	} else if r.Disabled[n] != "" {
		return head + r.disabledBody(n, prologue)
	}
	return head + r.body(n.Type, n.Body, prologue)
}

// replaceableMethod makes a method check for its replacement when it starts. Rewriting the callers
// instead would miss calls through interfaces.
//
//	func (n *node) send(int) error { return nil }
//	func adapt() { sim.Replace((*node).send, nil) }
//	=> func (n *node) send(__parameter1 int) error { __s.Admit();
//	   if __other, __ok := __hook.Replacement("example.node.send").(func(...) error); __ok {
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
	return head, fmt.Sprintf(
		"if __other, __ok := __hook.Replacement(%q).(func(%s) %s); __ok { %s }; ",
		query.KeyOf(r.Info.Defs[n.Name]), strings.Join(parameters, ", "), results, call)
}
