// Methods and arguments that have a real type, where a stand-in has to take over.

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

// wrapperOf returns the stand-in's function OfT for a method of T; else "".
func (r *rewriter) wrapperOf(method types.Object) string {
	typeName, _, isMethod := strings.Cut(nameOf(method), ".")
	if !isMethod || method.Pkg() == nil || !r.hasStandIn(method.Pkg().Path(), "Of"+typeName) {
		return ""
	}
	return r.file.standIn(method.Pkg().Path()) + ".Of" + typeName
}

// wrappedReceiver returns the operand of such a method inside its wrapper; else "".
func (r *rewriter) wrappedReceiver(n *ast.SelectorExpr) string {
	s := r.info.Selections[n]
	if s == nil || s.Kind() != types.MethodVal || r.wrapperOf(s.Obj()) == "" {
		return ""
	}
	text, t := r.text(n.X), s.Recv()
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
