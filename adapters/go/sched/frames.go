package sched

import (
	"scrutineer/program"
	"scrutineer/state"
)

var nowhere = &program.Site{Where: "the runtime"}

// A Frame belongs to one call of a function that may wait. Rewritten code keeps it up to date, so
// that the state can show where each goroutine is, and which variables are live there.
type Frame state.Frame

func (t *thread) enter() *Frame {
	if t.depth == len(t.frames) {
		t.frames = append(t.frames, &Frame{})
	}
	frame := t.frames[t.depth]
	t.depth++
	frame.Site, frame.Variables = nowhere, frame.Variables[:0]
	return frame
}

// Enter is called at the beginning of a function that may wait.
func Enter() *Frame { return me.thread.enter() }

// Leave is called at the end of that function.
func (*Frame) Leave() { me.thread.depth-- }

// At is called before each statement that may wait. It returns true, to fit into an expression.
func (f *Frame) At(site *program.Site, variables ...any) bool {
	if f.Site = site; !live.skipsVariables || me.isBeforeRest {
		f.Variables = append(f.Variables[:0], variables...)
	}
	return true
}

// After returns the value. Its first argument is a call of At, which Go evaluates before the value.
func After[T any](_ bool, value T) T { return value }

// site returns the goroutine's innermost site in rewritten code.
func (g *Goroutine) site() *program.Site {
	for k := g.thread.depth - 1; k >= 0; k-- {
		if site := g.thread.frames[k].Site; site.IsInSource() {
			return site
		}
	}
	return g.origin
}

// outsideLibrary replaces a site in program.Library by the service's call that has led there, if
// there is one.
func (g *Goroutine) outsideLibrary(inner *program.Site) *program.Site {
	for k := g.thread.depth - 1; k >= 0 && inner.IsInLibrary(); k-- {
		if site := g.thread.frames[k].Site; site.IsInSource() && !site.IsInLibrary() {
			return site
		}
	}
	return inner
}
