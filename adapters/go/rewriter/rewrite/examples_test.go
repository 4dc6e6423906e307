// These tests run the examples in the comments of this package, so that none can go stale.
//
// An example is an indented block of a comment. It has, in this order:
//   - any of the conditions of fixture_test.go, each on its own line;
//   - statements, or declarations that begin with func, type or var;
//   - one or more parts of the output, each after `=>`. A part may have several lines.
//
// White space, line directives, and a semicolon or a comma before a closing brace do not count.
// `...` matches any text whose brackets are balanced.

package rewrite

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"scrutineer/lists"
	"scrutineer/rewriter/try"
)

type example struct {
	at         token.Pos
	conditions []string
	input      string
	outputs    []string
}

func ownFiles() (*token.FileSet, []*ast.File) {
	fset := token.NewFileSet()
	var files []*ast.File
	for _, name := range try.Must(filepath.Glob("*.go")) {
		if !strings.HasSuffix(name, "_test.go") {
			files = append(files, try.Must(parser.ParseFile(fset, name, nil, parser.ParseComments)))
		}
	}
	return fset, files
}

func examplesIn(file *ast.File) (all []*example) {
	for _, group := range file.Comments {
		var open *example
		for _, comment := range group.List {
			line := strings.TrimPrefix(comment.Text, "//\t")
			if line == comment.Text {
				open = nil
				continue
			} else if open == nil {
				open = &example{at: comment.Pos()}
			}
			switch {
			case strings.HasPrefix(line, "=>"):
				if open.outputs = append(open.outputs, line[len("=>"):]); len(open.outputs) == 1 {
					all = append(all, open)
				}
			case open.outputs != nil:
				open.outputs[len(open.outputs)-1] += line
			case open.input == "" && strings.HasPrefix(line, "("):
				open.conditions = append(open.conditions, line)
			default:
				open.input += line + "\n"
			}
		}
	}
	return all
}

var lineDirective = regexp.MustCompile(`/\*line :\d+:\d+\*/|//line .*`)

func squeezed(text string) string {
	text = strings.Join(strings.Fields(lineDirective.ReplaceAllString(text, "")), "")
	return strings.NewReplacer(";}", "}", ",}", "}").Replace(text)
}

func hasPart(text, part string) bool {
	text, pieces := squeezed(text), strings.Split(squeezed(part), "...")
	for i := range text {
		if beginsWithPieces(text[i:], pieces) {
			return true
		}
	}
	return false
}

func beginsWithPieces(text string, pieces []string) bool {
	if !strings.HasPrefix(text, pieces[0]) {
		return false
	} else if len(pieces) == 1 {
		return true
	}
	for i, depth := len(pieces[0]), 0; i < len(text) && depth >= 0; i++ {
		if depth == 0 && beginsWithPieces(text[i:], pieces[1:]) {
			return true
		}
		depth += strings.Count("([{", text[i:i+1]) - strings.Count(")]}", text[i:i+1])
	}
	return false
}

func TestTheExamplesAreTrue(t *testing.T) {
	fset, files := ownFiles()
	stage := newExampleFixture(t)
	for _, file := range files {
		for _, one := range examplesIn(file) {
			position := fset.Position(one.at)
			t.Run(fmt.Sprint(position.Filename, ":", position.Line), func(t *testing.T) {
				output := stage.rewritten(t, one)
				for _, part := range one.outputs {
					if strings.Trim(squeezed(part), ".") == "" || !hasPart(output, part) {
						t.Errorf("the output lacks%s\n%s", part, lineDirective.ReplaceAllString(output, ""))
					}
				}
			})
		}
	}
}

var runtimeName = regexp.MustCompile(
	`__(s|` + strings.Join(lists.SortedKeys(runtimePackages), "|") + `)\.\w+`)

// ownNamesIn reports whether a function is a rule, which means that it writes a generated name or
// the name of a stand-in. It also returns the runtime's names that the function writes.
func ownNamesIn(f *ast.FuncDecl) (isRule bool, ofSched []string) {
	ast.Inspect(f, func(n ast.Node) bool {
		if literal, ok := n.(*ast.BasicLit); ok && strings.Contains(literal.Value, "__") {
			isRule, ofSched = true, append(ofSched, runtimeName.FindAllString(literal.Value, -1)...)
		} else if s, ok := n.(*ast.SelectorExpr); ok && s.Sel.Name == "standIn" {
			isRule = true
		}
		return true
	})
	return isRule, ofSched
}

func TestEachRuleHasAnExample(t *testing.T) {
	fset, files := ownFiles()
	rules := 0
	for _, file := range files {
		examples, from := examplesIn(file), file.Name.End()
		for _, declaration := range file.Decls {
			shown := ""
			for _, one := range examples {
				if from < one.at && one.at < declaration.End() {
					shown += strings.Join(one.outputs, " ") + " "
				}
			}
			from = declaration.End()
			f, ok := declaration.(*ast.FuncDecl)
			if !ok {
				continue
			}
			isRule, names := ownNamesIn(f)
			if !isRule {
				continue
			} else if rules++; shown == "" {
				t.Errorf("%v: %s has no example", fset.Position(f.Pos()), f.Name)
			}
			for _, name := range names {
				if !regexp.MustCompile(regexp.QuoteMeta(name) + `\b`).MatchString(shown) {
					t.Errorf("%v: no example of %s shows %s", fset.Position(f.Pos()), f.Name, name)
				}
			}
		}
	}
	if rules == 0 {
		t.Error("no rule was found")
	}
}

func TestWhatAPartMatches(t *testing.T) {
	const text = "{ /*line :1:2*/f(a, g(b));\n} h(c)"
	for part, want := range map[string]bool{
		"{f(a,g(b))}": true, "f(...)": true, "f(a, ...g(b))": true, "{...} h(c)": true,
		"f(b": false, "f(...b)": false, "f(...c)": false, "f(a...h(c)": false,
	} {
		if hasPart(text, part) != want {
			t.Errorf("%s: expected %v", part, want)
		}
	}
}
