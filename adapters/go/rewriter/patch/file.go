// This file parses and edits source text.

package patch

import (
	"go/ast"
	"go/parser"
	"go/token"
	"sort"
	"strings"

	"scrutineer/rewriter/try"
)

// A File has a name within its package, the path from which it was read, and its current text.
type File struct{ Name, Origin, Text string }

// edited replaces the text of some nodes. They must come from File.Parsed, and must not overlap.
func edited(text string, edits map[ast.Node]string) string {
	var nodes []ast.Node
	for n := range edits {
		nodes = append(nodes, n)
	}
	sort.Slice(nodes, func(i, j int) bool { return nodes[i].Pos() < nodes[j].Pos() })
	var all strings.Builder
	done := 0
	for _, n := range nodes {
		all.WriteString(text[done:n.Pos()-1] + edits[n])
		done = int(n.End() - 1)
	}
	return all.String() + text[done:]
}

// Parsed parses the file in its own file set, so position n is at offset n-1 in the text.
func (f File) Parsed(mode parser.Mode) *ast.File {
	mode |= parser.SkipObjectResolution
	return try.Must(parser.ParseFile(token.NewFileSet(), f.Origin, f.Text, mode))
}
