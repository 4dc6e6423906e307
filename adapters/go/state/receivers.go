// Reflection does not see the receiver inside a method value. So rewritten code passes the operand
// through Bind, and then calls Receiver. No other goroutine can run between the two calls.

package state

import "reflect"

var lastOperand any

// Bind notes the operand of a method value, and returns it.
func Bind[T any](operand T) T {
	lastOperand = &operand
	return operand
}

// A Passing says how a method gets its receiver.
type Passing int

const (
	ByPointer Passing = iota
	ByValue
	AsItIs // The method belongs to an interface.
)

// Receiver returns the address of a copy of what the method value has bound. The names of embedded
// fields lead from the operand to it. If a stand-in lacks one of them, the stand-in itself counts.
func Receiver(passing Passing, embedded ...string) any {
	operand := lastOperand
	if lastOperand = nil; operand == nil { // The rewriter has replaced the whole method value.
		return new(struct{})
	}
	v := reflect.ValueOf(operand).Elem()
	for _, name := range embedded {
		whole := reflect.Indirect(v)
		if whole.Kind() != reflect.Struct || !whole.FieldByName(name).IsValid() {
			break
		}
		v = Exposed(whole.FieldByName(name))
	}
	if isPointer := v.Kind() == reflect.Pointer; passing == ByPointer && !isPointer {
		v = v.Addr()
	} else if passing == ByValue && isPointer && !v.IsNil() {
		v = v.Elem()
	}
	return copyOf(v).Addr().Interface()
}
