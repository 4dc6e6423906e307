// What answers say of the blocks of the user's code.

package sim

import (
	"sort"
	"strconv"

	"scrutineer/sched"
)

func forgetBlocks() { sched.UnmarkBlocks(0) }

// appendRan adds a member such as "ran":{"node.go":"0-3,7"}, unless no block has run.
func appendRan(text []byte) []byte {
	blocks, files := sched.BlocksThatRan(), sched.CoveredFiles
	if len(blocks) == 0 {
		return text
	}
	text = append(text, `,"ran":{`...)
	for len(blocks) > 0 {
		next := sort.Search(len(files), func(i int) bool { return files[i].First > blocks[0] })
		file, count := files[next-1], len(blocks)
		if next < len(files) {
			count = sort.SearchInts(blocks, files[next].First)
		}
		text = append(append(text, file.Key...), `:"`...)
		text, blocks = append(appendRanges(text, blocks[:count], file.First), ','), blocks[count:]
	}
	return closed(text, '}')
}

// appendRanges counts the blocks from `first`, and closes the string.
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
	return closed(text, '"')
}

// blocksAnswer lists all files, whichever the request has named.
func blocksAnswer() []byte {
	text := []byte(`{"files":[`)
	for _, file := range sched.CoveredFiles {
		text = append(append(text, file.Description...), ',')
	}
	return append(closed(text, ']'), '}')
}
