// The file is text, so that the runtime finds the timestamps in it.

package boltfile

import (
	"fmt"
	"sort"
	"strconv"
	"strings"

	"scrutineer/lists"
)

const header = "raft-boltdb\n"

// An Entry is a raft.Log.
type Entry struct {
	Index, Term      uint64
	Type             uint8
	Data, Extensions string
}

// Content has the two buckets of a store.
type Content struct {
	Log  []Entry // The entries are sorted by index, and may have gaps.
	Keys map[string]string
}

// Parse reports false if the text is not a store.
func Parse(text string) (c Content, isStore bool) {
	if !strings.HasPrefix(text, header) {
		return c, false
	}
	c.Keys = map[string]string{}
	for _, line := range strings.Split(text[len(header):], "\n") {
		var key, value string
		var e Entry
		if strings.HasPrefix(line, `"`) {
			if _, err := fmt.Sscanf(line, "%q %q", &key, &value); err != nil {
				return c, false
			}
			c.Keys[key] = value
		} else if line != "" {
			_, err := fmt.Sscanf(line, "%d %d %d %q %q", &e.Index, &e.Term, &e.Type, &e.Data,
				&e.Extensions)
			if err != nil {
				return c, false
			}
			c.Log = append(c.Log, e)
		}
	}
	return c, true
}

func (c Content) text() string {
	text := []byte(header)
	for _, key := range lists.SortedKeys(c.Keys) {
		text = append(appendPair(text, key, c.Keys[key]), '\n')
	}
	for _, e := range c.Log {
		for _, number := range []uint64{e.Index, e.Term, uint64(e.Type)} {
			text = append(strconv.AppendUint(text, number, 10), ' ')
		}
		text = append(appendPair(text, e.Data, e.Extensions), '\n')
	}
	return string(text)
}

func appendPair(text []byte, first, second string) []byte {
	return strconv.AppendQuoteToASCII(append(strconv.AppendQuoteToASCII(text, first), ' '), second)
}

func (c Content) clone() Content {
	keys := map[string]string{}
	for key, value := range c.Keys {
		keys[key] = value
	}
	return Content{append([]Entry(nil), c.Log...), keys}
}

// position returns how many entries have a lower index.
func (c Content) position(index uint64) int {
	return sort.Search(len(c.Log), func(i int) bool { return c.Log[i].Index >= index })
}

// Find returns the entry with this index.
func (c Content) Find(index uint64) (_ Entry, isFound bool) {
	if i := c.position(index); i < len(c.Log) && c.Log[i].Index == index {
		return c.Log[i], true
	}
	return Entry{}, false
}

// Put adds an entry, or replaces the one with its index.
func (c *Content) Put(e Entry) {
	i := c.position(e.Index)
	if _, isFound := c.Find(e.Index); !isFound {
		c.Log = append(c.Log, e)
		copy(c.Log[i+1:], c.Log[i:])
	}
	c.Log[i] = e
}

// Delete removes the entries from one index up to and including another.
func (c *Content) Delete(first, last uint64) {
	begin := c.position(first)
	end := begin
	for end < len(c.Log) && c.Log[end].Index <= last {
		end++
	}
	c.Log = append(c.Log[:begin], c.Log[end:]...)
}

// LastIndex returns 0 for an empty log.
func (c *Content) LastIndex() uint64 {
	if len(c.Log) == 0 {
		return 0
	}
	return c.Log[len(c.Log)-1].Index
}
