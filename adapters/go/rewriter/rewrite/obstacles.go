// This file gives the runtime what it needs to complete a refusal: the call of sim.Replace for each
// of the user's functions, and the other obstacles that the adapter may meet.

package rewrite

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/types"
	"regexp"
	"strings"

	"scrutineer/advice"
	"scrutineer/lists"
	"scrutineer/loggers"
	"scrutineer/rewriter/importpath"
	"scrutineer/rewriter/query"
)

// replacementOf returns a call of sim.Replace for the adapter, or "" if that cannot name the
// function. The results have names, so that the line compiles as it is.
func (r *rewriter) replacementOf(f *types.Func) string {
	s := f.Type().(*types.Signature)
	if s.TypeParams().Len()+s.RecvTypeParams().Len() > 0 || query.HasName("main init _", f.Name()) {
		return ""
	}
	qualifier := func(p *types.Package) string {
		if p == r.Root.Types {
			return ""
		}
		return p.Name()
	}
	var parameters, results []*types.Var
	named := func(v *types.Var) *types.Var {
		if v.Name() != "" {
			return v
		}
		return types.NewParam(v.Pos(), v.Pkg(), "_", v.Type())
	}
	name := strings.TrimPrefix(qualifier(f.Pkg())+"."+f.Name(), ".")
	if s.Recv() != nil {
		parameters = append(parameters, named(s.Recv()))
		name = "(" + types.TypeString(s.Recv().Type(), qualifier) + ")." + f.Name()
	}
	for i := 0; i < s.Params().Len(); i++ {
		parameters = append(parameters, named(s.Params().At(i)))
	}
	for i := 0; i < s.Results().Len(); i++ {
		results = append(results, named(s.Results().At(i)))
	}
	signature := types.TypeString(types.NewSignatureType(nil, nil, nil,
		types.NewTuple(parameters...), types.NewTuple(results...), s.Variadic()), qualifier)
	if f.Pkg() != r.Root.Types && (!f.Exported() || privateName.MatchString(signature)) {
		return ""
	}
	return fmt.Sprintf("sim.Replace(%s, %s { return })", name, signature)
}

var privateName = regexp.MustCompile(`\w\.[a-z_]`)

// replacementAround is like replacementOf for a result of query.CodeIn in the current package.
func (r *rewriter) replacementAround(code ast.Node) string {
	f, isFunction := code.(*ast.FuncDecl)
	if !isFunction || r.Adapter != nil && r.Fset.File(f.Pos()) == r.Fset.File(r.Adapter.Pos()) {
		return ""
	}
	return r.replacementOf(r.Info.Defs[f.Name].(*types.Func))
}

// refusalAt offers to replace a refused function itself, if the adapter cannot name its caller.
//
//	(with counters)
//	func main() { os.Chdir("data") }
//	=> fill it in: sim.Replace(os.Chdir, func(dir string) (_ error) { return })
func (r *rewriter) refusalAt(f *types.Func) string {
	why, position := r.refusal(f), r.Fset.PositionFor(r.position, false)
	caller, isFunction := r.CodeAt(position.Filename, position.Line).(*ast.FuncDecl)
	if isFunction && r.source.IsOwn && r.replacementAround(caller) == "" &&
		query.ReceiverOf(f) == nil && r.replacementOf(f) != "" && strings.Contains(why, "sim.Replace") {
		return why + advice.Replace(r.replacementOf(f))
	}
	return why
}

// functionsText returns the literal of program.Facts.Functions.
//
//	(with counters)
//	func (n *node) send(to int, _ ...string) error { return nil }
//	=> []__program.Function{{"node.go", 2, 2,
//	   "sim.Replace((*node).send, func(n *node, to int, _ ...string) (_ error) { return })"}
func (r *rewriter) functionsText() string {
	var all []string
	r.eachCode(func(code ast.Node, place string) {
		if !r.source.IsOwn && !loggers.Has(r.source.Path, true) {
			return
		}
		if file, first, _ := strings.Cut(place, ":"); r.replacementAround(code) != "" {
			all = append(all, fmt.Sprintf("{%q, %s, %d, %q}", file, first,
				r.Fset.PositionFor(code.End(), false).Line, r.replacementAround(code)))
		}
	})
	return "[]__program.Function{" + strings.Join(all, ",\n") + "}"
}

// obstaclesText returns the literal of program.Facts.Obstacles. It has each sim.FillIn, and the
// first refused call in a few of the functions that the adapter reaches.
//
//	sim.FillIn[int]("the term")
//	=> []__program.Obstacle{{"node.go:5", "the term", "replace this sim.FillIn with the term"}}
func (r *rewriter) obstaclesText() string {
	const possibleMax = 6
	var certain, possible []string
	isReached := r.Reached(func(n ast.Node) bool { return n == r.Adapter }, r.Unwrapped())
	r.eachCode(func(code ast.Node, _ string) {
		isOpen := isReached[code] && r.source.IsOwn && len(possible) < possibleMax
		literal := func(n ast.Node, name, text string) string {
			return fmt.Sprintf("{%q, %q, %q}", r.ShortPlace(r.source, n.Pos()), name, text)
		}
		ast.Inspect(code, func(n ast.Node) bool {
			call, isCall := n.(*ast.CallExpr)
			if isCall && r.IsOfSim(call.Fun, "FillIn") && r.Info.Types[call.Args[0]].Value != nil {
				what := constant.StringVal(r.Info.Types[call.Args[0]].Value)
				certain = append(certain, literal(n, what, "replace this sim.FillIn with "+what))
			} else if isCall && isOpen && r.possibleRefusal(call, code) != "" {
				possible, isOpen = append(possible, literal(n, "", r.possibleRefusal(call, code))), false
			}
			return true
		})
	})
	return "[]__program.Obstacle{" + strings.Join(append(certain, possible...), ",\n") + "}"
}

// possibleRefusal describes a call that is refused. It omits the calls that only need a rewritten
// dependency, since a later build may see to that.
func (r *rewriter) possibleRefusal(call *ast.CallExpr, caller ast.Node) string {
	f, ok := r.Named(call.Fun).(*types.Func)
	if !ok || f.Pkg() == nil || r.IsSource[f.Pkg()] || r.IsReplaced[f] ||
		!strings.Contains(r.refusal(f), "sim.Replace") {
		return ""
	}
	text := "a run may reach " + f.Pkg().Name() + "." + query.NameOf(f) + ", which is not supported"
	if line := r.replacementAround(caller); line != "" {
		text += ": " + line
	} else if query.ReceiverOf(f) == nil && r.replacementOf(f) != "" {
		text += ": " + r.replacementOf(f)
	}
	return text
}

// reliesOnText returns the literal of program.Facts.ReliesOn.
//
//	(disabled)
//	func init() {}
//	=> []__program.Name{"the election does not need the initialisation at node.go:2, ..."}
func (r *rewriter) reliesOnText() string {
	var all, withC []string
	add := func(format string, names []string) {
		if names != nil {
			all = append(all, fmt.Sprintf("%q", fmt.Sprintf(format, strings.Join(names, ", "))))
		}
	}
	for _, one := range r.Needed {
		if one.HasMadeUpValues {
			withC = append(withC, one.Path)
		}
	}
	add("the election does not need the initialisation at %s, which cannot run", r.skipped)
	add("the election needs no constant or global that comes from C in %s", withC)
	if r.forgetsLoad() {
		all = append(all, `"a restart forgets the Disk, since the adapter never calls h.Load"`)
	}
	return "[]__program.Name{" + strings.Join(all, ", ") + "}"
}

// forgetsLoad reports whether the adapter saves a disk that no start reads.
func (r *rewriter) forgetsLoad() bool {
	isUsed := map[string]bool{}
	for _, x := range r.Info.Uses {
		if x.Pkg() != nil && x.Pkg().Path() == importpath.Sim {
			isUsed[x.Name()] = true
		}
	}
	return isUsed["Disk"] && !isUsed["Load"]
}

func (r *rewriter) readsChannelStates() bool {
	for _, x := range r.Info.Uses {
		if x.Pkg() != nil && x.Pkg().Path() == importpath.GRPC &&
			query.HasName("ClientConn.GetState ClientConn.WaitForStateChange", query.NameOf(x)) {
			return true
		}
	}
	return false
}

// hasSockets reports whether the nodes may exchange their own bytes. With net/rpc, a connection
// only names a peer, and the listener must not get it.
func (r *rewriter) hasSockets() bool {
	var used []string
	usesRPC := false
	for code := range r.Reached(r.MayRunUnmentioned, r.Unwrapped()) {
		ast.Inspect(code, func(n ast.Node) bool {
			name, _ := n.(*ast.Ident)
			if f, ok := r.Info.Uses[name].(*types.Func); ok && f.Pkg() != nil && !r.IsReplaced[f] {
				usesRPC = usesRPC || strings.HasPrefix(f.Pkg().Path(), "net/rpc")
				if f.Pkg().Path() == "net" {
					used = lists.WithLast(used, f.Name())
				}
			}
			return true
		})
	}
	uses := func(part string) bool { return strings.Contains(strings.Join(used, " "), part) }
	return !usesRPC && (uses("Dial") && uses("Accept") || uses("UDP") || uses("ListenPacket"))
}
