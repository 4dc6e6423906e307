// Puts all mutants into the files of one package, and prints their names. The variable MUTANT then
// chooses one by its name, so that one build serves them all.
//
//	go run mutate.go -- FILE...
//
// A mutant changes one condition or one assignment:
//   - An operand of a condition is always true, or always false. A > becomes >=.
//   - An assignment loses one of its targets. A call of the receiver's own function is lost, since
//     such a call is how the code assigns to its disk and its clock.
//   - A new variable gets a wrong value: see `spoil`.
package main

import (
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"log"
	"os"
	"path/filepath"
	"sort"
	"strconv"
	"strings"
)

const helpers = `package %s

import (
	"os"
	"time"
)

var mutant = os.Getenv("MUTANT")

func spoil[T any](name string, variable *T) bool {
	if mutant == name {
		switch v := any(variable).(type) {
		case *int64: // a token that never grows
			if *v > 1 {
				*v = 1
			}
		case *bool:
			*v = true
		case *time.Time:
			*v = v.Add(time.Second)
		default:
			*variable = *new(T)
		}
	}
	return true
}
`

type edit struct {
	from, to token.Pos
	text     string
}

type mutator struct {
	text     string
	function *ast.FuncDecl
	names    map[string]int
	edits    []edit
}

func (m *mutator) raw(n ast.Node) string { return m.text[n.Pos()-1 : n.End()-1] }

func (m *mutator) replace(n ast.Node, text string) {
	m.edits = append(m.edits, edit{n.Pos(), n.End(), text})
}

// add returns the quoted name of a new mutant. It has no line, so it outlasts changes elsewhere.
func (m *mutator) add(n ast.Node, change string) string {
	name := fmt.Sprintf("%s: %s %s", m.function.Name, m.raw(n), change)
	if m.names[name]++; m.names[name] > 1 {
		name += fmt.Sprintf(" (%d)", m.names[name])
	}
	fmt.Println(name)
	return strconv.Quote(name)
}

func (m *mutator) condition(e ast.Expr) {
	binary, _ := e.(*ast.BinaryExpr)
	if inner, ok := e.(*ast.ParenExpr); ok {
		m.condition(inner.X)
	} else if binary != nil && (binary.Op == token.LAND || binary.Op == token.LOR) {
		m.condition(binary.X)
		m.condition(binary.Y)
	} else if e != nil {
		// The operand still runs, since it may have effects.
		text := fmt.Sprintf("(%s || mutant == %s) && mutant != %s", m.raw(e), m.add(e, "is true"),
			m.add(e, "is false"))
		if binary != nil && (binary.Op == token.GTR || binary.Op == token.LSS) {
			text += fmt.Sprintf(" || mutant == %s && %s == %s", m.add(e, "or equal"), m.raw(binary.X),
				m.raw(binary.Y))
		}
		m.replace(e, "("+text+")")
	}
}

// spoiled returns the calls that follow a statement with :=, each with the separator.
func (m *mutator) spoiled(n ast.Stmt, separator string) (text string) {
	if declared, ok := n.(*ast.AssignStmt); ok && declared.Tok == token.DEFINE {
		for _, name := range declared.Lhs {
			text += fmt.Sprintf("spoil(%s, &%s)%s", m.add(name, "is spoiled"), name, separator)
		}
	}
	return text
}

func (m *mutator) statement(n ast.Stmt) {
	if text := m.spoiled(n, "; "); text != "" {
		m.replace(n, m.raw(n)+"; "+text)
	} else if assignment, ok := n.(*ast.AssignStmt); ok {
		for _, target := range assignment.Lhs {
			without := m.text[n.Pos()-1:target.Pos()-1] + "_" + m.text[target.End()-1:n.End()-1]
			text += fmt.Sprintf("if mutant == %s { %s } else ", m.add(target, "is not set"), without)
		}
		m.replace(n, text+"{ "+m.raw(n)+" }")
	} else if alone, ok := n.(*ast.ExprStmt); ok && m.isOwnCall(alone.X) {
		m.replace(n, fmt.Sprintf("if mutant != %s { %s }", m.add(n, "is lost"), m.raw(n)))
	}
}

func (m *mutator) isOwnCall(e ast.Expr) bool {
	call, ok := e.(*ast.CallExpr)
	if !ok || m.function.Recv == nil {
		return false
	}
	method, ok := call.Fun.(*ast.SelectorExpr)
	return ok && m.raw(method.X) == m.function.Recv.List[0].Names[0].Name
}

func (m *mutator) visit(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.FuncDecl:
		m.function = n
	case *ast.BlockStmt:
		for _, one := range n.List {
			m.statement(one)
		}
	case *ast.IfStmt:
		m.edits = append(m.edits, edit{n.Cond.Pos(), n.Cond.Pos(), m.spoiled(n.Init, " && ") + "("})
		m.condition(n.Cond)
		m.edits = append(m.edits, edit{n.Cond.End(), n.Cond.End(), ")"})
	case *ast.ForStmt:
		m.condition(n.Cond)
	case *ast.ReturnStmt:
		if len(n.Results) == 1 && types.ExprString(m.function.Type.Results.List[0].Type) == "bool" {
			m.condition(n.Results[0])
		}
	}
	return true
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	flag.Parse()
	for _, path := range flag.Args() {
		text, err := os.ReadFile(path)
		check(err)
		parsed, err := parser.ParseFile(token.NewFileSet(), path, text, 0)
		check(err)
		m := &mutator{text: string(text), names: map[string]int{}}
		ast.Inspect(parsed, m.visit)
		sort.SliceStable(m.edits, func(i, j int) bool { return m.edits[i].from < m.edits[j].from })
		var changed strings.Builder
		done := token.Pos(1)
		for _, one := range m.edits {
			changed.WriteString(m.text[done-1:one.from-1] + one.text)
			done = one.to
		}
		check(os.WriteFile(path, []byte(changed.String()+m.text[done-1:]), 0o666))
		check(os.WriteFile(filepath.Join(filepath.Dir(path), "mutant.go"),
			[]byte(fmt.Sprintf(helpers, parsed.Name)), 0o666))
	}
}
