// A store has a term and a vote too, and its lock has a private field named state.

package election

import "sync"

type Saved struct{ Term, Vote uint64 }

type Shelf struct {
	sync.Mutex
	hardState Saved
}

func NewShelf() *Shelf        { return &Shelf{} }
func (s *Shelf) Keep(v Saved) { s.hardState = v }
func (s *Shelf) Read() Saved  { return s.hardState }
func (s *Shelf) Drop()        { s.hardState = Saved{} }
