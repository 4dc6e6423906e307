// Receivers and arguments, above all those of a real type, where a stand-in has to take over.

package main

import (
	"fmt"
	"go/ast"
	"go/types"
	"sort"
	"strings"
)

func pointee(t types.Type) types.Type {
	if pointer, ok := t.(*types.Pointer); ok {
		return pointer.Elem()
	}
	return t
}

// boundReceiver returns what a method value holds, which its variable may have lost by the time of
// the call. It returns "" for any other expression, or if the receiver cannot be evaluated again.
func (r *rewriter) boundReceiver(e ast.Expr) string {
	n, _ := unparen(e).(*ast.SelectorExpr)
	s := r.info.Selections[n]
	if s == nil || s.Kind() != types.MethodVal || !r.isPure(n.X) {
		return ""
	}
	if is[*types.Pointer](receiverOf(s.Obj())) && !is[*types.Pointer](s.Recv()) &&
		r.info.Types[n.X].Addressable() {
		return "&" + r.text(n.X)
	}
	return r.text(n.X)
}

// A transport that a real client gets hold of must not dial, and fail in silence.
func (r *rewriter) makesTransport(n *ast.UnaryExpr) bool {
	_, isLiteral := n.X.(*ast.CompositeLit)
	return isLiteral && r.info.TypeOf(n).String() == "*net/http.Transport"
}

// wrapperOf returns the stand-in's function OfT for a method of T; else "".
//
//	http.DefaultClient.Get("/vote")
//	=> __net_http.OfClient(http.DefaultClient).Get("/vote")
func (r *rewriter) wrapperOf(method types.Object) string {
	typeName, _, isMethod := strings.Cut(nameOf(method), ".")
	if !isMethod || method.Pkg() == nil ||
		!r.isWrapped(method.Pkg().Path(), typeName, method.Name()) {
		return ""
	}
	return r.file.standIn(method.Pkg().Path()) + ".Of" + typeName
}

func (p *project) isWrapped(path, typeName, method string) bool {
	return p.hasStandIn(path, "Of"+typeName) && p.hasStandIn(path, "."+method)
}

// wrappedReceiver returns the operand of such a method inside its wrapper; else "".
func (r *rewriter) wrappedReceiver(n *ast.SelectorExpr) string {
	s := r.info.Selections[n]
	if s == nil || s.Kind() != types.MethodVal || r.wrapperOf(s.Obj()) == "" {
		return ""
	}
	return r.wrapped(r.text(n.X), s)
}

// wrapped spells out the way to the real value, and takes its address.
//
//	func serve(api struct{ http.Server }) { api.ListenAndServe() }
//	=> __net_http.OfServer(&api.Server).ListenAndServe()
func (r *rewriter) wrapped(text string, s *types.Selection) string {
	t := s.Recv()
	for _, index := range s.Index()[:len(s.Index())-1] { // the embedded fields on the way
		field := pointee(t.Underlying()).Underlying().(*types.Struct).Field(index)
		if t = field.Type(); field.Exported() || field.Pkg() == r.source.types {
			text += "." + field.Name()
		}
	}
	if !is[*types.Pointer](t) {
		text = "&" + text
	}
	return r.wrapperOf(s.Obj()) + "(" + text + ")"
}

// forwarders returns the file that gives the package's structs their own copy of each such method
// that they have by embedding. A call through an interface would reach the real one.
//
//	type api struct{ *http.Server }
//	=> func (x api) Close() (error) { return __net_http.OfServer(x.Server).Close() }
//	=> var _ = __s.Me
func (r *rewriter) forwarders() string {
	r.file = &file{standIns: map[string]bool{}}
	imports, text := map[string]string{}, ""
	qualifier := func(p *types.Package) string {
		imports[p.Path()] = "__real" + standInName(p.Path())
		return imports[p.Path()]
	}
	scope := r.source.types.Scope()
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
			parameters, arguments, results := signatureText(m.Type().(*types.Signature), qualifier)
			call := fmt.Sprintf("%s.%s(%s)", r.wrapped("x", m), m.Obj().Name(), arguments)
			if results != nil {
				call = "return " + call
			}
			text += fmt.Sprintf("func (x %s) %s(%s) (%s) { %s }\n", receiver, m.Obj().Name(), parameters,
				strings.Join(results, ", "), call)
		}
	}
	all := r.file.runtimeImports()
	for _, path := range sortedKeys(imports) {
		all = append(all, fmt.Sprintf("import %s %q", imports[path], path))
	}
	return fmt.Sprintf("package %s\n%s\n%svar _ = __s.Me\n", r.packageName(), strings.Join(all, "\n"),
		text)
}

// signatureText names the parameters p0, p1 and so on, and passes them on as `arguments`.
func signatureText(s *types.Signature, qualifier types.Qualifier,
) (parameters, arguments string, results []string) {
	var declared, passed []string
	for i := 0; i < s.Params().Len(); i++ {
		name, kind, dots := fmt.Sprint("p", i), types.TypeString(s.Params().At(i).Type(), qualifier), ""
		if s.Variadic() && i == s.Params().Len()-1 {
			kind, dots = kind[len("[]"):], "..."
		}
		declared, passed = append(declared, name+" "+dots+kind), append(passed, name+dots)
	}
	for i := 0; i < s.Results().Len(); i++ {
		results = append(results, types.TypeString(s.Results().At(i).Type(), qualifier))
	}
	return strings.Join(declared, ", "), strings.Join(passed, ", "), results
}

// needsRealFile says whether this argument goes to a *os.File of a package that runs as it is.
func (r *rewriter) needsRealFile(call *ast.CallExpr, argument ast.Node) bool {
	f, ok := r.named(call.Fun).(*types.Func)
	if !ok || f.Pkg() == nil || r.isSource[f.Pkg()] || !r.hasStandIn("os", "File") ||
		r.hasStandIn(f.Pkg().Path(), strings.Split(nameOf(f), ".")[0]) {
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

// refusedMethods finds the methods that must not run as they are, of all types that the code has,
// by their names. An interface may hide such a type.
func (r *rewriter) refusedMethods() map[string][]*types.Func {
	all, isSeen := map[string][]*types.Func{}, map[*types.Named]bool{}
	for _, kind := range r.info.Types {
		named, ok := pointee(kind.Type).(*types.Named)
		if !ok || isSeen[named] || r.isSource[named.Obj().Pkg()] {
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
		sort.Slice(list, func(i, j int) bool { return keyOf(list[i]) < keyOf(list[j]) })
	}
	return all
}

// receiver returns the operand of a selector.
//
//	io.Closer(&http.Server{}).Close()
//	=> __s.Wrapped(io.Closer(&http.Server{}), __net_http.OfServer).Close()
//
//	io.ReaderFrom(&net.TCPConn{}).ReadFrom(nil)
//	=> __s.RefusedType(io.ReaderFrom(&net.TCPConn{}), "net.TCPConn", ...).ReadFrom(nil)
func (r *rewriter) receiver(n *ast.SelectorExpr) string {
	text := r.text(n.X)
	f, isMethod := r.info.Uses[n.Sel].(*types.Func)
	operand := r.info.Types[n.X]
	if !isMethod || !operand.IsValue() || !types.IsInterface(operand.Type) {
		return text
	}
	for _, m := range r.hiddenMethods[f.Name()] {
		typeName, _, _ := strings.Cut(nameOf(m), ".")
		if wrapper := r.wrapperOf(m); wrapper != "" {
			text = fmt.Sprintf("__s.Wrapped(%s, %s)", text, wrapper)
		} else {
			text = fmt.Sprintf("__s.RefusedType(%s, %q, %q)", text, m.Pkg().Name()+"."+typeName,
				r.refusal(m))
		}
	}
	return text
}
