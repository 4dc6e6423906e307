// This file cuts source files into blocks of statements that always run together. It cuts where `go
// tool cover` does, so our coverage profiles can be merged with Go's.

package rewrite

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"sort"

	"scrutineer/rewriter/query"
)

type block struct {
	from, to   token.Pos
	statements int
	counter    token.Pos // The counter goes before this statement, or at the end of an empty list.
	function   *coveredFunction
}

type coveredFunction struct {
	name     string
	literals int // This many function literals have been found inside it so far.
}

type cutter struct {
	raw      func(from, to token.Pos) string
	function *coveredFunction
	blocks   []block
}

// blocksOf returns the blocks in the order of the text.
//
//	(with counters)
//	work(1); work(2); if x > 0 { work(3) } else {}; work(4)
//	=> __coverage.Ran(0); work(1); work(2);
//	   if ; x > 0 { __coverage.Ran(1); work(3) } else { { __coverage.Ran(2) } };
//	   __coverage.Ran(3); work(4)
func (r *rewriter) blocksOf(parsed *ast.File) []block {
	c := &cutter{raw: r.raw}
	for _, declaration := range parsed.Decls {
		if f, ok := declaration.(*ast.FuncDecl); !ok {
			c.cutGlobals(declaration.(*ast.GenDecl))
		} else if f.Body != nil && f.Name.Name != "_" {
			c.cutFunction(query.DeclaredName(f), f.Body)
		}
	}
	sort.SliceStable(c.blocks, func(i, j int) bool { return c.blocks[i].from < c.blocks[j].from })
	return c.blocks
}

func (c *cutter) cutGlobals(group *ast.GenDecl) {
	for _, spec := range group.Specs {
		if values, ok := spec.(*ast.ValueSpec); ok {
			c.function = &coveredFunction{name: values.Names[0].Name}
			ast.Inspect(spec, c.visit)
		}
	}
}

func (c *cutter) cutFunction(name string, body *ast.BlockStmt) {
	outer := c.function
	c.function = &coveredFunction{name: name}
	c.cutBraces(body, body.Lbrace)
	ast.Inspect(body, c.visit)
	c.function = outer
}

var upToElse = regexp.MustCompile(`^(?s:\s|/\*.*?\*/)*?else`)

// visit cuts the statement lists that belong directly to the node.
func (c *cutter) visit(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.FuncLit:
		c.function.literals++
		c.cutFunction(fmt.Sprint(c.function.name, ".func", c.function.literals), n.Body)
		return false
	case *ast.CaseClause:
		c.cutClause(n.Body, n.Colon)
	case *ast.CommClause:
		c.cutClause(n.Body, n.Colon)
	case *ast.ForStmt:
		c.cutBraces(n.Body, n.Body.Lbrace)
	case *ast.RangeStmt:
		c.cutBraces(n.Body, n.Body.Lbrace)
	case *ast.IfStmt:
		if c.cutBraces(n.Body, n.Body.Lbrace); n.Else == nil {
			break
		}
		from := n.Body.End() + token.Pos(len(upToElse.FindString(c.raw(n.Body.End(), n.Else.Pos()))))
		if braces, ok := n.Else.(*ast.BlockStmt); ok {
			c.cutBraces(braces, from)
		} else {
			c.cut([]ast.Stmt{n.Else}, from, n.End())
		}
	}
	return true
}

func (c *cutter) cutBraces(braces *ast.BlockStmt, from token.Pos) {
	if len(braces.List) == 0 {
		c.add(block{from: from + 1, to: braces.End(), counter: braces.Rbrace})
	}
	c.cut(braces.List, from, braces.End())
}

func (c *cutter) cutClause(list []ast.Stmt, colon token.Pos) {
	if len(list) == 0 {
		c.add(block{from: colon + 1, to: colon + 1, counter: colon})
	} else {
		c.cut(list, colon+1, list[len(list)-1].End())
	}
}

func (c *cutter) add(b block) {
	b.function = c.function
	c.blocks = append(c.blocks, b)
}

// cut divides a statement list that spans the given positions. If the list becomes several blocks,
// the last block ends with its last statement, and not at the end of the span.
func (c *cutter) cut(list []ast.Stmt, from, to token.Pos) {
	// Empty statements may follow a function's final return, but a counter there would not compile.
	open, isWhole, hasCode := block{from: from}, true, true
	extend := func(n ast.Stmt, counter token.Pos) {
		if open.from == token.NoPos {
			open.from = n.Pos()
		}
		if open.statements++; open.statements == 1 {
			open.counter = counter
		}
		_, isEmpty := n.(*ast.EmptyStmt)
		hasCode = hasCode || !isEmpty
	}
	end := func(at token.Pos) {
		if open.to = at; hasCode && open.from != at {
			c.add(open)
		}
		open, isWhole, hasCode = block{}, false, false
	}
	for i, n := range list {
		// A label starts a new block, since a goto may jump there. But no counter may separate a loop,
		// a switch or a select from its label.
		labelled, _ := n.(*ast.LabeledStmt)
		for ; labelled != nil && !needsLabel(labelled.Stmt); labelled, _ = n.(*ast.LabeledStmt) {
			extend(n, n.Pos())
			end(n.Pos())
			n = labelled.Stmt
		}
		inner := n
		if labelled != nil {
			inner = labelled.Stmt
		}
		extend(n, inner.Pos())
		if braces, ok := n.(*ast.BlockStmt); ok {
			c.cutBraces(braces, braces.Lbrace)
		}
		if at := endOfBlock(inner); at.IsValid() {
			end(at)
		} else if i == len(list)-1 && isWhole {
			end(to)
		} else if i == len(list)-1 {
			end(n.End())
		}
	}
}

func needsLabel(n ast.Stmt) bool {
	switch n.(type) {
	case *ast.ForStmt, *ast.RangeStmt, *ast.SwitchStmt, *ast.TypeSwitchStmt, *ast.SelectStmt:
		return true
	}
	return false
}

// endOfBlock returns the position at which the statement ends its block, or NoPos if it does not.
func endOfBlock(n ast.Stmt) token.Pos {
	switch n := n.(type) {
	case *ast.BlockStmt:
		return n.Lbrace
	case *ast.BranchStmt:
		return n.End()
	case *ast.IfStmt:
		return firstLiteral(n.Body.Lbrace, n.Init, n.Cond)
	case *ast.ForStmt:
		return firstLiteral(n.Body.Lbrace, n.Init, n.Cond, n.Post)
	case *ast.RangeStmt:
		return firstLiteral(n.Body.Lbrace, n.X)
	case *ast.SwitchStmt:
		return firstLiteral(n.Body.Lbrace, n.Init, n.Tag)
	case *ast.TypeSwitchStmt:
		return firstLiteral(n.Body.Lbrace, n.Init)
	case *ast.SelectStmt:
		return n.Body.Lbrace
	case *ast.ExprStmt:
		if call, ok := n.X.(*ast.CallExpr); ok && types.ExprString(call.Fun) == "panic" {
			return firstLiteral(n.End(), n)
		}
	}
	return firstLiteral(token.NoPos, n)
}

// firstLiteral returns the start of the first function literal's body in the parts. If they have no
// literal, it returns the position otherwise.
func firstLiteral(otherwise token.Pos, parts ...ast.Node) (first token.Pos) {
	for _, part := range parts {
		if part == nil {
			continue
		}
		ast.Inspect(part, func(n ast.Node) bool {
			if literal, ok := n.(*ast.FuncLit); ok && !first.IsValid() {
				first = literal.Body.Lbrace
			}
			return !first.IsValid()
		})
	}
	if !first.IsValid() {
		return otherwise
	}
	return first
}
