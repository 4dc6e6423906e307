// Package coverage records which blocks of the user's code have run.
//
// The rewriter numbers the blocks of all files in one sequence. The marks belong to the process, so
// they are not part of a node's state.
package coverage

import (
	"sort"
	"strconv"

	"scrutineer/jsonbuf"
)

// A File is one of the user's source files.
type File struct {
	Key         string // Key is the file's name on the wire, as JSON.
	First       int    // The file's blocks are numbered from here.
	Description string // The answer to the request `blocks` has this entry for the file.
}

var (
	// Files lists the user's files in the order of their blocks.
	Files []File

	isMarked  []bool // This slice grows on demand, because code runs before Files is set.
	marked    []int  // With this list of marked blocks, a step need not scan isMarked.
	ranAtLoad []int
	collected = map[int]bool{}
)

// Ran is called at the beginning of each block. It is small enough for the compiler to inline.
func Ran(block int) {
	if block >= len(isMarked) || !isMarked[block] {
		mark(block)
	}
}

//go:noinline
func mark(block int) {
	for block >= len(isMarked) {
		isMarked = append(isMarked, false)
	}
	isMarked[block], marked = true, append(marked, block)
}

// Count returns the number of marked blocks. `defer Rewind(Count())` hides what a function runs.
func Count() int { return len(marked) }

// Rewind removes all marks but the first `kept`.
func Rewind(kept int) {
	for _, block := range marked[kept:] {
		isMarked[block] = false
	}
	marked = marked[:kept]
}

// EndLoading remembers the blocks that have run before sim.Main. They run only once in this
// process, but a real node would run them at each start.
func EndLoading() { ranAtLoad = append([]int(nil), marked...) }

// RepeatLoading marks the blocks that EndLoading has remembered.
func RepeatLoading() {
	for _, block := range ranAtLoad {
		Ran(block)
	}
}

// AppendRan adds a member such as "ran":{"node.go":"0-3,7"} to an answer, if any block has run.
func AppendRan(text []byte) []byte {
	if len(marked) == 0 {
		return text
	}
	return appendBlocks(append(text, ','), marked)
}

// Collect removes all marks, and keeps their blocks for TakeCollected.
func Collect() {
	for _, block := range marked {
		collected[block] = true
	}
	Rewind(0)
}

// TakeCollected answers the request `ran`.
func TakeCollected() []byte {
	var blocks []int
	for block := range collected {
		blocks = append(blocks, block)
		delete(collected, block)
	}
	return append(appendBlocks([]byte("{"), blocks), '}')
}

func appendBlocks(text []byte, blocks []int) []byte {
	sort.Ints(blocks)
	text = append(text, `"ran":{`...)
	for len(blocks) > 0 {
		next := sort.Search(len(Files), func(i int) bool { return Files[i].First > blocks[0] })
		file, count := Files[next-1], len(blocks)
		if next < len(Files) {
			count = sort.SearchInts(blocks, Files[next].First)
		}
		text = append(append(text, file.Key...), `:"`...)
		text, blocks = append(appendRanges(text, blocks[:count], file.First), ','), blocks[count:]
	}
	return jsonbuf.Close(text, '}')
}

// appendRanges writes the blocks relative to `first`, and closes the string.
func appendRanges(text []byte, blocks []int, first int) []byte {
	for from, to := 0, 0; from < len(blocks); from = to + 1 {
		for to = from; to+1 < len(blocks) && blocks[to+1] == blocks[to]+1; {
			to++
		}
		if text = strconv.AppendInt(text, int64(blocks[from]-first), 10); to > from {
			text = strconv.AppendInt(append(text, '-'), int64(blocks[to]-first), 10)
		}
		text = append(text, ',')
	}
	return jsonbuf.Close(text, '"')
}

// Describe answers the request `blocks`. It lists all files, whichever the request has named.
func Describe() []byte {
	text := []byte(`{"files":[`)
	for _, file := range Files {
		text = append(append(text, file.Description...), ',')
	}
	return append(jsonbuf.Close(text, ']'), '}')
}
