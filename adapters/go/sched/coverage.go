// Which blocks of the user's own code have run. The rewriter numbers the blocks of all files in one
// row. The marks belong to the process, so they are no part of any life or state.

package sched

import "sort"

// A CoveredFile is a file of the user's with its blocks.
type CoveredFile struct {
	Key         string // its name on the wire, as JSON
	First       int    // the number of its first block
	Description string // its entry in the answer to the request `blocks`
}

var (
	// CoveredFiles is in the order of the blocks.
	CoveredFiles []CoveredFile

	isMarked []bool // it grows as needed, since code runs before the program knows its files
	marked   []int  // the same blocks, so that no step has to look at all the others
	// Some initialisers, and what the adapter does before sim.Main, run once for all lives.
	ranAtLoad []int
)

func init() {
	AtStart(func() {
		for _, block := range ranAtLoad {
			Ran(block)
		}
	})
}

// Ran begins each block. It is small enough for the compiler to inline it.
func Ran(block int) {
	if block >= len(isMarked) || !isMarked[block] {
		markBlock(block)
	}
}

func markBlock(block int) {
	// The end of a life runs deferred calls that a real crash would not.
	if Live.isEnding {
		return
	}
	for block >= len(isMarked) {
		isMarked = append(isMarked, false)
	}
	isMarked[block], marked = true, append(marked, block)
}

// MarkedBlocks returns how many blocks have run since all marks were last taken off.
func MarkedBlocks() int { return len(marked) }

// UnmarkBlocks takes off all marks but the first `kept`.
func UnmarkBlocks(kept int) {
	if IsLoading() {
		ranAtLoad = append(ranAtLoad, marked[kept:]...)
	}
	for _, block := range marked[kept:] {
		isMarked[block] = false
	}
	marked = marked[:kept]
}

// BlocksThatRan returns the marked blocks in ascending order. The caller must not keep the list.
func BlocksThatRan() []int {
	sort.Ints(marked)
	return marked
}
