// Package compat holds all behaviour of older editions of the runtime.
//
// A stored trace names the edition that wrote it, and only replays if the runtime behaves as it
// did then. Other packages pass today's value or function through this package, and get back the
// one that the selected edition needs. They cannot ask which edition that is.
//
// Each file has the behaviour that ended with one edition. A change that would break stored traces
// raises Newest, and adds a file.
package compat

// Newest is the edition that the runtime announces.
const Newest = 4

var edition = Newest

// Select chooses the edition that a hello asks for. The number 0 means the newest.
func Select(number int) {
	if edition = number; number < 1 {
		edition = Newest
	}
}

// until returns `old` up to the edition `last`, and `today` after it.
func until[T any](last int, old, today T) T {
	if edition <= last {
		return old
	}
	return today
}
