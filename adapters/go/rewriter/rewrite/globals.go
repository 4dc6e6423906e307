// A node starts thousands of times in one process, but Go initialises a package only once. This
// file generates the code that resets and initialises the global variables at each start.

package rewrite

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"strings"

	"scrutineer/loggers"
	"scrutineer/rewriter/query"
)

// An initialisation collects the generated code that starts one package again.
type initialisation struct {
	resets, globals, functions []string
	// Each initial value maps to the call that assigns it.
	values map[ast.Expr]string
}

func hasEmbed(comments ...*ast.CommentGroup) bool {
	for _, group := range comments {
		for i := 0; group != nil && i < len(group.List); i++ {
			if strings.HasPrefix(group.List[i].Text, "//go:embed") {
				return true
			}
		}
	}
	return false
}

// mayRepeat reports whether each start may call this function again to initialise a global. A
// library may refuse to register a name twice, and a regular expression is slow to compile. But
// each incarnation needs a new router or logger, or it would keep the old handlers.
func (r *rewriter) mayRepeat(f *types.Func) bool {
	path, name := f.Pkg().Path(), f.Name()
	if r.IsStandard(path) {
		return path != "regexp"
	}
	isConstructor := strings.HasPrefix(name, "New") || name == "Default" || query.ReceiverOf(f) != nil
	return isConstructor && !strings.Contains(path, "metrics") || len(r.StandIns(path)) > 0
}

// mayRepeatForID allows more calls than mayRepeat. It applies to globals that depend on a random
// id, which the nodes must not share.
func (r *rewriter) mayRepeatForID(f *types.Func) bool {
	return r.mayRepeat(f) ||
		!strings.Contains(f.Name(), "Register") && !loggers.Has(f.Pkg().Path(), false)
}

// isMadeOnce reports whether an initial value is computed only once, for all incarnations.
func (r *rewriter) isMadeOnce(value ast.Expr, mayRepeat func(*types.Func) bool) (is bool) {
	ast.Inspect(value, func(n ast.Node) bool {
		if call, ok := n.(*ast.CallExpr); ok {
			if f, ok := r.Named(call.Fun).(*types.Func); ok && f.Pkg() != nil && !r.IsSource[f.Pkg()] {
				is = is || !mayRepeat(f)
			}
		}
		_, isLater := n.(*ast.FuncLit)
		return !isLater
	})
	return is
}

// noteGlobals lets each start of a node evaluate the initial values again.
//
//	var votes = map[int]bool{}
//	=> func __value0() { votes = map[int]bool{} }
//	=> Initialise: func() { __value0() }
//
//	var own = regexp.QuoteMeta(string(rune(rand.Int())))
//	=> Initialise: func() { __value0() }
func (r *rewriter) noteGlobals(group *ast.GenDecl, steps *initialisation) {
	for i := 0; group.Tok == token.VAR && !r.file.isGenerated && i < len(group.Specs); i++ {
		spec := group.Specs[i].(*ast.ValueSpec)
		isKept, isRenewed := hasEmbed(group.Doc, spec.Doc), false
		for _, name := range spec.Names {
			isRenewed = isRenewed || r.source.HasID[name.Name]
		}
		for _, value := range spec.Values {
			isKept = isKept || r.isMadeOnce(value, r.mayRepeat)
			isRenewed = isRenewed && !r.isMadeOnce(value, r.mayRepeatForID)
		}
		var names []string
		for _, name := range spec.Names {
			if names = append(names, name.Name); name.Name != "_" {
				r.noteGlobal(r.Info.Defs[name], isKept, isRenewed, steps)
			}
		}
		for k, value := range spec.Values {
			targets := names[k]
			if len(spec.Values) < len(names) {
				targets = strings.Join(names, ", ")
			}
			if (!isKept || isRenewed) && r.Disabled[spec] == "" && !(targets == "_" && r.IsPure(value)) {
				name := fmt.Sprint("__value", len(steps.values))
				steps.values[value] = name + "()"
				r.file.extra += fmt.Sprintf("func %s() { %s = %s }\n", name, targets, r.moved(value))
			}
		}
	}
}

// noteGlobal resets a global at each start, and puts it into the state if it may change.
//
//	var votes []int
//	=> Resets: []func(){__program.Clearer(&votes)}
//	=> Globals: []__program.Global{{"votes", &votes}}
//
//	var word = regexp.MustCompile(`\w+`)
//	=> Resets: []func(){__program.Restorer(&word)}
func (r *rewriter) noteGlobal(v types.Object, isKept, isRenewed bool, steps *initialisation) {
	if isKept {
		steps.resets = append(steps.resets, "__program.Restorer(&"+v.Name()+")")
	} else {
		steps.resets = append(steps.resets, "__program.Clearer(&"+v.Name()+")")
	}
	isPlain := query.Is[*types.Basic](v.Type()) || v.Type().String() == "error"
	if r.Changes[v] || !isPlain && (!isKept || isRenewed) {
		steps.globals = append(steps.globals, fmt.Sprintf("{%q, &%s}", v.Name(), v.Name()))
	}
}
