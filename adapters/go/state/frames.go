// Reflection sees neither the variables on a stack nor the ones that a closure captures. Rewritten
// code therefore reports their addresses.

package state

import (
	"unsafe"

	"scrutineer/program"
)

// A Frame lists the live variables of a waiting call or of a closure.
type Frame struct {
	Site      *program.Site
	Variables []any // Variables holds addresses, in the order of Site.Names.
}

// Closure records the variables that a function captures, and returns the function.
func Closure[F any](f F, site *program.Site, variables ...any) F {
	live.closures[*(*unsafe.Pointer)(unsafe.Pointer(&f))] = Frame{site, variables}
	return f
}

// Frame appends the site and the variables of a frame.
func (d *Dumper) Frame(frame Frame) {
	texts := textsOf(frame.Site)
	d.label(&texts.head)
	for i, address := range frame.Variables {
		d.variable(&texts.variables[i], address)
	}
	d.Close("}")
}

// variable numbers only the variables that may change. It does not matter who shares the others.
func (d *Dumper) variable(v *variable, address any) {
	if v.key.text == "" {
		return
	}
	d.label(&v.key)
	if s, at := typeIn(address), wordsOf(address).data; !v.mayChange || d.isShallow {
		d.write(s.elem(), at)
	} else if d.mayFollow(s) {
		d.depth++
		d.pointee(s.elem(), at, isVariable)
		d.depth--
	}
	d.Put(",")
}
