// This file has the questions about types and objects.

package query

import (
	"fmt"
	"go/types"
	"strings"
)

// IsLocalVariable reports whether the object is a named parameter, result or variable of a
// function.
func IsLocalVariable(o types.Object) bool {
	v, ok := o.(*types.Var)
	return ok && !v.IsField() && v.Parent() != nil && v.Parent() != v.Pkg().Scope() && v.Name() != "_"
}

// Is reports whether a type is of this kind, or is a type parameter that allows this kind.
func Is[Kind types.Type](t types.Type) bool {
	if t == nil {
		return false
	}
	if _, ok := t.Underlying().(Kind); ok {
		return true
	}
	constraint, ok := t.Underlying().(*types.Interface)
	for i := 0; ok && i < constraint.NumEmbeddeds(); i++ {
		union, isUnion := constraint.EmbeddedType(i).(*types.Union)
		for k := 0; isUnion && k < union.Len(); k++ {
			if Is[Kind](union.Term(k).Type()) {
				return true
			}
		}
		if !isUnion && Is[Kind](constraint.EmbeddedType(i)) {
			return true
		}
	}
	return false
}

// ReceiverOf returns the type of a method's receiver, or nil if the object is not a method.
func ReceiverOf(o types.Object) types.Type {
	if f, ok := o.(*types.Func); ok && f.Type().(*types.Signature).Recv() != nil {
		return f.Type().(*types.Signature).Recv().Type()
	}
	return nil
}

// IsOfInterface reports whether the function is a method of an interface.
func IsOfInterface(f *types.Func) bool {
	return ReceiverOf(f) != nil && types.IsInterface(ReceiverOf(f))
}

// IsBasic reports whether the underlying type is basic, and has one of these properties.
func IsBasic(t types.Type, kind types.BasicInfo) bool {
	basic, ok := t.Underlying().(*types.Basic)
	return ok && basic.Info()&kind != 0
}

// NameOf returns a name like "Dial", or like "Client.Call" for a method.
func NameOf(o types.Object) string {
	if named, ok := Pointee(ReceiverOf(o)).(*types.Named); ok {
		return named.Obj().Name() + "." + o.Name()
	}
	return o.Name()
}

// KeyOf returns NameOf with the import path in front, as in "net/rpc.Client.Call".
func KeyOf(replaced types.Object) string { return replaced.Pkg().Path() + "." + NameOf(replaced) }

// Pointee returns T for *T, and any other type unchanged.
func Pointee(t types.Type) types.Type {
	if pointer, ok := t.(*types.Pointer); ok {
		return pointer.Elem()
	}
	return t
}

// SignatureText returns the pieces of a function that forwards its call. The parameters are named
// p0, p1 and so on.
func SignatureText(s *types.Signature, qualifier types.Qualifier,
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
