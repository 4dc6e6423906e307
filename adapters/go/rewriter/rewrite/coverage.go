// This file adds counters to the user's own code, so that a report can name the code that never
// ran.

package rewrite

import (
	"encoding/json"
	"fmt"
	"go/ast"
	"go/token"
	"path/filepath"
	"regexp"
	"strings"

	"scrutineer/rewriter/try"
	"scrutineer/rewriter/workspace"
)

// notOwn matches the header of a file that a tool has generated, or that belongs to the adapter.
var notOwn = regexp.MustCompile(`(?m)^// Code generated .* DO NOT EDIT\.\r?$|` +
	`^//go:build(.*[^!\w.])?\b` + workspace.BuildTag + `\b`)

type coverage struct {
	blockCount int
	files      []string // Each file has a literal of the runtime's coverage.File.
}

// wireFile and wireBlock are the JSON objects in the answer to the wire's request `blocks`.
type wireFile struct {
	Name    string      `json:"name"`
	Path    string      `json:"path"`
	Profile string      `json:"profile"`
	Blocks  []wireBlock `json:"blocks"`
}

type wireBlock struct {
	Line       int    `json:"line"`
	Column     int    `json:"column"`
	EndLine    int    `json:"end_line"`
	EndColumn  int    `json:"end_column"`
	Statements int    `json:"statements"`
	Function   string `json:"function"`
	Entry      int    `json:"entry"`
}

// cover numbers the blocks of the current file, and records their description.
func (r *rewriter) cover(parsed *ast.File) {
	path := r.Fset.File(parsed.Pos()).Name()
	described := wireFile{Name: r.source.ShortFolder + filepath.Base(path), Path: path, Profile: path}
	if r.FindsImportPaths() {
		described.Profile = r.source.ImportPath + "/" + filepath.Base(path)
	}
	first, entries := r.coverage.blockCount, map[*coveredFunction]int{}
	r.file.counters = map[token.Pos]int{}
	for number, b := range r.blocksOf(parsed) {
		if _, isKnown := entries[b.function]; !isKnown {
			entries[b.function] = number
		}
		from, to := r.Fset.PositionFor(b.from, false), r.Fset.PositionFor(b.to, false)
		described.Blocks = append(described.Blocks, wireBlock{from.Line, from.Column, to.Line,
			to.Column, b.statements, b.function.name, entries[b.function]})
		r.file.counters[b.counter] = first + number
	}
	if described.Blocks != nil {
		r.coverage.blockCount += len(described.Blocks)
		r.coverage.files = append(r.coverage.files, fmt.Sprintf("{Key: %q, First: %d, Description: %q}",
			try.Must(json.Marshal(described.Name)), first, try.Must(json.Marshal(described))))
	}
}

// counter returns the statement that counts the block at this position, or "" if none starts there.
//
//	(with counters)
//	switch x { case 1: work(1); default: }
//	=> __coverage.Ran(0);
//	   switch ; x { case 1: __coverage.Ran(1); work(1); default: __coverage.Ran(2) }
func (r *rewriter) counter(at token.Pos) string {
	if number, ok := r.file.counters[at]; ok {
		return fmt.Sprintf("__coverage.Ran(%d); ", number)
	}
	return ""
}

// registration returns the statement that registers the covered files with the runtime.
//
//	(with counters)
//	work(1)
//	=> __coverage.Files = []__coverage.File{{Key: "\"node.go\"", First: 0, Description: ...}
func (c coverage) registration() string {
	return "__coverage.Files = []__coverage.File{" + strings.Join(c.files, ",\n") + "}"
}
