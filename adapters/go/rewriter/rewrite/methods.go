// This file rewrites method calls. Some types, like http.Server, stay real so that dependencies can
// use them. Their methods are redirected through a stand-in's wrapper.

package rewrite

import (
	"fmt"
	"go/ast"
	"go/types"
	"sort"
	"strings"

	"scrutineer/lists"
	"scrutineer/rewriter/query"
)

// bind prepares the rewriting of a method value like n.run. The state needs its receiver, which may
// be a copy, or have no name. bind returns a call that yields the address of that receiver, and has
// to run right after the method value. It returns "" for any other expression.
//
//	use(struct{ *node }{n}.run)
//	=> __state.Receiver(__state.ByPointer, "node")
//
//	use(http.Header{}.Get)
//	=> __state.Receiver(__state.ByValue)
//
//	use(io.Closer(nil).Close)
//	=> __state.Receiver(__state.AsItIs)
func (r *rewriter) bind(e ast.Expr) string {
	n, _ := e.(*ast.SelectorExpr)
	s := r.Info.Selections[n]
	if s == nil || s.Kind() != types.MethodVal {
		return ""
	}
	r.isBound[n] = true
	arguments := "__state.ByValue"
	if receiver := query.ReceiverOf(s.Obj()); types.IsInterface(receiver) {
		arguments = "__state.AsItIs"
	} else if query.Is[*types.Pointer](receiver) {
		arguments = "__state.ByPointer"
	}
	for _, field := range embeddedFields(s) {
		arguments += fmt.Sprintf(", %q", field.Name())
	}
	return "__state.Receiver(" + arguments + ")"
}

// operand rewrites what stands before the dot of a selector.
//
//	func adapt(own node) { use(own.run) }
//	=> (*__state.Bind(&own)).run
func (r *rewriter) operand(n *ast.SelectorExpr) string {
	text := r.text(n.X)
	if !r.isBound[n] {
		return text
	}
	s := r.Info.Selections[n]
	needsAddress := query.Is[*types.Pointer](query.ReceiverOf(s.Obj())) || r.wrapperOf(s.Obj()) != ""
	if needsAddress && !query.Is[*types.Pointer](s.Recv()) && r.Info.Types[n.X].Addressable() {
		return "(*__state.Bind(&" + text + "))"
	}
	return "__state.Bind(" + text + ")"
}

// makesTransport reports whether the expression is a literal &http.Transport{...}. The runtime must
// route it, or a dependency's client would dial through it and fail silently.
func (r *rewriter) makesTransport(n *ast.UnaryExpr) bool {
	_, isLiteral := n.X.(*ast.CompositeLit)
	return isLiteral && r.Info.TypeOf(n).String() == "*net/http.Transport"
}

// wrapperOf returns the stand-in's function OfT if it wraps this method of T, and otherwise "".
//
//	http.DefaultClient.Get("/vote")
//	=> __net_http.OfClient(http.DefaultClient).Get("/vote")
func (r *rewriter) wrapperOf(method types.Object) string {
	typeName, _, isMethod := strings.Cut(query.NameOf(method), ".")
	if !isMethod || method.Pkg() == nil ||
		!r.IsWrapped(method.Pkg().Path(), typeName, method.Name()) {
		return ""
	}
	return r.file.standIn(method.Pkg().Path()) + ".Of" + typeName
}

// wrappedReceiver returns the selector's receiver inside its wrapper, or "" if the method has none.
func (r *rewriter) wrappedReceiver(n *ast.SelectorExpr) string {
	s := r.Info.Selections[n]
	if s == nil || s.Kind() != types.MethodVal || r.wrapperOf(s.Obj()) == "" {
		return ""
	}
	return r.wrapped(r.operand(n), s)
}

// wrapped passes the address of the real value to its wrapper, and spells out any embedded fields.
//
//	func serve(api struct{ http.Server }) { api.ListenAndServe() }
//	=> __net_http.OfServer(&api.Server).ListenAndServe()
func (r *rewriter) wrapped(text string, s *types.Selection) string {
	path, t := r.embeddedPath(s)
	if !query.Is[*types.Pointer](t) {
		text = "&" + text
	}
	return r.wrapperOf(s.Obj()) + "(" + text + path + ")"
}

// embeddedPath returns the embedded fields that lead to a method's receiver, such as ".Server", and
// the receiver's type. The path omits fields that are private to another package.
func (r *rewriter) embeddedPath(s *types.Selection) (path string, t types.Type) {
	t = s.Recv()
	for _, field := range embeddedFields(s) {
		if t = field.Type(); field.Exported() || field.Pkg() == r.source.Types {
			path += "." + field.Name()
		}
	}
	return path, t
}

func embeddedFields(s *types.Selection) (fields []*types.Var) {
	t := s.Recv()
	for _, index := range s.Index()[:len(s.Index())-1] {
		field := query.Pointee(t.Underlying()).Underlying().(*types.Struct).Field(index)
		fields, t = append(fields, field), field.Type()
	}
	return fields
}

// forwarders returns a file that overrides each wrapped method which the package's structs inherit
// by embedding. Without it, a call through an interface would reach the real method.
//
//	type api struct{ *http.Server }
//	=> func (x api) Close() (error) { return __net_http.OfServer(x.Server).Close() }
func (r *rewriter) forwarders() string {
	r.file = &file{standIns: map[string]bool{}}
	imports, text := map[string]string{}, ""
	qualifier := func(p *types.Package) string {
		imports[p.Path()] = "__real" + standInName(p.Path())
		return imports[p.Path()]
	}
	scope := r.source.Types.Scope()
	for _, name := range scope.Names() {
		declared, _ := scope.Lookup(name).(*types.TypeName)
		t, ok := scope.Lookup(name).Type().(*types.Named)
		if declared == nil || declared.IsAlias() || !ok || t.TypeParams() != nil {
			continue
		}
		methods, ofValue := types.NewMethodSet(types.NewPointer(t)), types.NewMethodSet(t)
		for i := 0; i < methods.Len(); i++ {
			m, receiver := methods.At(i), name
			if r.wrapperOf(m.Obj()) == "" {
				continue
			} else if ofValue.Lookup(nil, m.Obj().Name()) == nil {
				receiver = "*" + name
			}
			parameters, arguments, results := query.SignatureText(m.Type().(*types.Signature), qualifier)
			call := fmt.Sprintf("%s.%s(%s)", r.wrapped("x", m), m.Obj().Name(), arguments)
			if results != nil {
				call = "return " + call
			}
			text += fmt.Sprintf("func (x %s) %s(%s) (%s) { %s }\n", receiver, m.Obj().Name(), parameters,
				strings.Join(results, ", "), call)
		}
	}
	all := r.file.runtimeImports()
	for _, path := range lists.SortedKeys(imports) {
		all = append(all, fmt.Sprintf("import %s %q", imports[path], path))
	}
	return fmt.Sprintf("package %s\n%s\n%s%s", r.packageName(), strings.Join(all, "\n"), text,
		r.file.extra)
}

// needsRealFile reports whether the argument goes to a parameter of the real type *os.File.
func (r *rewriter) needsRealFile(call *ast.CallExpr, argument ast.Node) bool {
	f, ok := r.Named(call.Fun).(*types.Func)
	if !ok || f.Pkg() == nil || r.IsSource[f.Pkg()] || !r.HasStandIn("os", "File") ||
		r.HasStandIn(f.Pkg().Path(), strings.Split(query.NameOf(f), ".")[0]) {
		return false
	}
	parameters := f.Type().(*types.Signature).Params()
	for i, one := range call.Args {
		if one == argument && i < parameters.Len() {
			return parameters.At(i).Type().String() == "*os.File"
		}
	}
	return false
}

// refusedMethods finds the refused and the wrapped methods of all types that the code uses, and
// groups them by name. A call through an interface may reach any of them.
func (r *rewriter) refusedMethods() map[string][]*types.Func {
	all, isSeen := map[string][]*types.Func{}, map[*types.Named]bool{}
	for _, kind := range r.Info.Types {
		named, ok := query.Pointee(kind.Type).(*types.Named)
		if !ok || isSeen[named] || r.IsSource[named.Obj().Pkg()] {
			continue
		}
		isSeen[named] = true
		for i := 0; i < named.NumMethods(); i++ {
			if m := named.Method(i); m.Exported() && r.refusal(m) != "" {
				all[m.Name()] = append(all[m.Name()], m)
			}
		}
	}
	for _, list := range all {
		sort.Slice(list, func(i, j int) bool { return query.KeyOf(list[i]) < query.KeyOf(list[j]) })
	}
	return all
}

// receiver rewrites the operand of a selector. For an interface, it adds a run-time test for each
// type whose method of that name is wrapped or refused.
//
//	io.Closer(&http.Server{}).Close()
//	=> __hook.Wrapped(io.Closer(&http.Server{}), __net_http.OfServer).Close()
//
//	io.Closer(&net.UnixListener{}).Close()
//	=> __hook.RefusedType(io.Closer(&net.UnixListener{}), "net.UnixListener", ...).Close()
func (r *rewriter) receiver(n *ast.SelectorExpr) string {
	text := r.operand(n)
	f, isMethod := r.Info.Uses[n.Sel].(*types.Func)
	operand := r.Info.Types[n.X]
	if !isMethod || !operand.IsValue() || !types.IsInterface(operand.Type) {
		return text
	}
	for _, m := range r.hiddenMethods[f.Name()] {
		typeName, _, _ := strings.Cut(query.NameOf(m), ".")
		if wrapper := r.wrapperOf(m); wrapper != "" {
			text = fmt.Sprintf("__hook.Wrapped(%s, %s)", text, wrapper)
		} else {
			text = fmt.Sprintf("__hook.RefusedType(%s, %q, %q)", text, m.Pkg().Name()+"."+typeName,
				r.refusal(m))
		}
	}
	return text
}

// groupReceiver marks a wait group that nothing waits for. It returns "" for any other operand.
//
//	var running sync.WaitGroup
//	func begin() { running.Add(1) }
//	func stop() { running.Wait() }
//	=> running.Unawaited().Add(1)
func (r *rewriter) groupReceiver(n *ast.SelectorExpr) string {
	if !r.isUnawaited[n.X] {
		return ""
	}
	return r.operand(n) + ".Unawaited()"
}
