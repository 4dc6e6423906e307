// What rewritten code says of itself: where it is, and which variables are live there.

package sched

import "unsafe"

// A Site is a place in the user's source.
type Site struct {
	Where   string   // "node.go:37"
	Order   int      // among all sites of the program; 0 for a place in the runtime
	Name    string   // "node.go:37#2", if the line has another site before this one
	Names   []string // of the variables; one that may change has a leading &
	Starts  string   // the function that a go statement here names
	Unlocks bool     // the goroutine born here unlocks what its parent has locked

	TouchesLater bool // after a wait, the statement may go on to touch what others change
}

func (s *Site) isBefore(other *Site) bool {
	return s.Order < other.Order || s.Order == other.Order && s.Where < other.Where
}

func (s *Site) name() string {
	if s.Name == "" {
		return s.Where
	}
	return s.Name
}

var nowhere = &Site{Where: "the runtime"}

// A Frame is a call of a function that may wait, or a closure.
type Frame struct {
	site      *Site
	variables []any // their addresses
}

func (t *thread) enter() *Frame {
	if t.depth == len(t.frames) {
		t.frames = append(t.frames, &Frame{})
	}
	frame := t.frames[t.depth]
	t.depth++
	frame.At(nowhere)
	return frame
}

// Enter begins a function that may wait.
func Enter() *Frame { return me.thread.enter() }

// Leave ends it.
func (*Frame) Leave() { me.thread.depth-- }

// At comes before each statement that may wait. It returns true, to fit into an expression.
func (f *Frame) At(site *Site, variables ...any) bool {
	f.site, f.variables = site, append(f.variables[:0], variables...)
	return true
}

// After returns the value. Go evaluates the first argument, an At, before it.
func After[T any](_ bool, value T) T { return value }

// Here returns the innermost place of the running goroutine.
func Here() *Site { return me.site() }

func (g *Goroutine) site() *Site {
	for k := g.thread.depth - 1; k >= 0; k-- {
		if site := g.thread.frames[k].site; site.Order > 0 {
			return site
		}
	}
	return g.born
}

// Held gives a copy of a method's receiver an address.
func Held[T any](receiver T) *T { return &receiver }

// Closure notes what a function captures, which reflection cannot see.
func Closure[F any](f F, site *Site, variables ...any) F {
	Live.closures[*(*unsafe.Pointer)(unsafe.Pointer(&f))] = Frame{site, variables}
	return f
}
