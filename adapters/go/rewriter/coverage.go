// Counters in the user's own code, by which a report names what never ran.

package main

import (
	"encoding/json"
	"fmt"
	"go/ast"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// Above its package clause, a file says that a tool wrote it, or that it belongs to the adapter.
var notOwn = regexp.MustCompile(`(?m)^// Code generated .* DO NOT EDIT\.\r?$|` +
	`^//go:build(.*[^!\w.])?\b` + buildTag + `\b`)

type coverage struct {
	blockCount int
	files      []string // each a sched.CoveredFile
}

// These two are as the wire has them.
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

// findsImportPaths says whether `go tool cover` would find the user's files by their import paths,
// if it ran in the folder of this command. It finds an absolute path anywhere.
func (w *workspace) findsImportPaths() bool {
	here, err := os.Getwd()
	if err == nil {
		here, err = filepath.EvalSymlinks(here)
	}
	return err == nil && w.env.GOMOD != "" && nearestGoMod(here) == w.env.GOMOD && !w.hasOtherVersions
}

// cover gives the current file its counters.
func (r *rewriter) cover(parsed *ast.File) {
	path := r.fset.File(parsed.Pos()).Name()
	described := wireFile{Name: r.source.shortFolder + filepath.Base(path), Path: path, Profile: path}
	if r.findsImportPaths() {
		described.Profile = r.source.ImportPath + "/" + filepath.Base(path)
	}
	first, entries := r.coverage.blockCount, map[*coveredFunction]int{}
	r.file.counters = map[token.Pos]int{}
	for number, b := range r.blocksOf(parsed) {
		if _, isKnown := entries[b.function]; !isKnown {
			entries[b.function] = number
		}
		from, to := r.fset.PositionFor(b.from, false), r.fset.PositionFor(b.to, false)
		described.Blocks = append(described.Blocks, wireBlock{from.Line, from.Column, to.Line,
			to.Column, b.statements, b.function.name, entries[b.function]})
		r.file.counters[b.counter] = first + number
	}
	if described.Blocks != nil {
		r.coverage.blockCount += len(described.Blocks)
		r.coverage.files = append(r.coverage.files, fmt.Sprintf("{Key: %q, First: %d, Description: %q}",
			must(json.Marshal(described.Name)), first, must(json.Marshal(described))))
	}
}

// counter returns the statement that counts the block which begins here; else "".
//
//	(with counters)
//	switch x { case 1: work(1); default: }
//	=> __s.Ran(0); switch ; x { case 1: __s.Ran(1); work(1); default: __s.Ran(2) }
func (r *rewriter) counter(at token.Pos) string {
	if number, ok := r.file.counters[at]; ok {
		return fmt.Sprintf("__s.Ran(%d); ", number)
	}
	return ""
}

// registration returns the statement that tells the runtime of the files.
//
//	(with counters)
//	work(1)
//	=> __s.CoveredFiles = []__s.CoveredFile{{Key: "\"node.go\"", First: 0, Description: ...}
func (c coverage) registration() string {
	return "__s.CoveredFiles = []__s.CoveredFile{" + strings.Join(c.files, ",\n") + "}"
}
