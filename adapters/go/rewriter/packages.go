// The new text of files and packages. A node starts thousands of times in one process, so each
// package gets a function that initialises it anew.

package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"path/filepath"
	"sort"
	"strconv"
	"strings"

	"scrutineer/loggers"
)

type file struct {
	language
	isAdapter bool
	// The messages of protocol buffers register themselves, which they can do only once. Their
	// globals never change.
	isGenerated bool
	isUsed      map[string]bool   // imports, by name and path
	standIns    map[string]bool   // by the path of the real package
	extra       string            // further declarations
	counters    map[token.Pos]int // the numbers of its blocks; see block.counter
}

// standInName returns the name under which a file imports a stand-in.
//
//	http.Get("/vote")
//	=> __net_http.Get("/vote")
func standInName(path string) string {
	return "__" + strings.NewReplacer("/", "_", ".", "_").Replace(path)
}

func (f *file) standIn(path string) string {
	f.standIns[path] = true
	return standInName(path)
}

// runtimeImports returns the imports of package sched and of the file's stand-ins.
//
//	var mutex sync.Mutex
//	=> import __s "scrutineer/sched"; import __sync "scrutineer/standin/sync"
func (f *file) runtimeImports() []string {
	all := []string{`import __s "scrutineer/sched"`}
	for _, path := range sortedKeys(f.standIns) {
		all = append(all, fmt.Sprintf("import %s %q", standInName(path), standInPath+path))
	}
	return all
}

func sortedKeys[T any](set map[string]T) (keys []string) {
	for key := range set {
		keys = append(keys, key)
	}
	sort.Strings(keys)
	return keys
}

// initialisation has the statements that run at each start of a node, in this order.
type initialisation struct {
	resets, globals, functions []string
	values                     map[ast.Expr]string // by the expression that it evaluates
}

// `isProgram`: the root is a package main, which runs alone.
//
//	func main() {}
//	=> func ScrutineerMain() { __s.Run(__main) }
func rewrite(p *project, isProgram bool) {
	r := &rewriter{analysis: analyse(p), usedStandIns: map[string]bool{},
		twins: map[string]int{}, kept: map[ast.Node]string{}}
	r.hiddenMethods, p.coverage = r.refusedMethods(), coverage{}
	r.sharing = newSharing(r.analysis)
	entry := "__s.Run(__main)"
	if !isProgram {
		r.adapter = r.findAdapter()
		entry = r.functionName(r.adapter, nil) + "()"
	}
	r.isUnawaited, r.originals = r.unawaitedGroups(), r.findOriginals()
	for _, one := range p.packages {
		r.source, r.sites = one, nil
		steps := &initialisation{values: map[ast.Expr]string{}}
		for i, parsed := range one.files {
			p.write(one.path, one.sources[i].name, []byte(r.fileText(parsed, steps)))
		}
		p.write(one.path, "zz_scrutineer_methods.go", []byte(r.forwarders()))
		text := r.packageText(steps)
		if one == p.root {
			text += "func ScrutineerMain() { " + entry + " }\n"
		}
		p.write(one.path, "zz_scrutineer_generated.go", []byte(text))
	}
	r.writeMain()
}

func (r *rewriter) isInAdapter(n ast.Node) bool {
	return r.adapter != nil && r.adapter.Pos() <= n.Pos() && n.End() <= r.adapter.End()
}

// findAdapter returns the function that calls sim.Main.
func (r *rewriter) findAdapter() (found *ast.FuncDecl) {
	for _, parsed := range r.root.files {
		for _, declaration := range parsed.Decls {
			f, _ := declaration.(*ast.FuncDecl)
			isPlain := f != nil && f.Recv == nil && f.Type.Params.NumFields() == 0 &&
				f.Name.Name != "init"
			ast.Inspect(declaration, func(n ast.Node) bool {
				call, ok := n.(*ast.CallExpr)
				if !ok || !r.isOfSim(call.Fun, "Main") {
					return true
				} else if !isPlain || found != nil {
					fail("%s: accepted: one call of sim.Main, in a plain function such as func scrutineer()",
						r.place(r.fset.Position(call.Pos())))
				}
				found = f
				return true
			})
		}
	}
	if found == nil {
		fail("%s has no adapter, since nothing calls sim.Main; 'scrutineer init go %s' drafts one",
			r.typed, r.typed)
	}
	return found
}

// functionName renames main and init, so that each start of a node can call them.
//
//	func init() {}
//	func main() {}
//	=> func __init0() {...} func __main() {...}
//	=> Initialise: func() { __init0() }
func (r *rewriter) functionName(f *ast.FuncDecl, steps *initialisation) string {
	if f.Recv == nil && f.Name.Name == "main" && r.info.Defs[f.Name].Pkg().Name() == "main" {
		return "__main"
	} else if f.Recv == nil && f.Name.Name == "init" && !r.file.isGenerated {
		name := fmt.Sprint("__init", len(steps.functions))
		steps.functions = append(steps.functions, name+"()")
		return name
	}
	return f.Name.Name
}

// fileText keeps each import, even if only its stand-in is still used.
//
//	var mutex sync.Mutex
//	=> package main; import __s ...; import _ "sync"
//	   var mutex __sync.Mutex
//	   var _ = __s.Me
func (r *rewriter) fileText(parsed *ast.File, steps *initialisation) string {
	source := r.fset.File(parsed.Pos())
	above := strings.TrimPrefix(r.raw(source.Pos(0), parsed.Package), "\ufeff")
	r.file = &file{language: r.languageOf(r.source, parsed), isUsed: map[string]bool{},
		standIns: map[string]bool{}, isAdapter: importsSim(parsed),
		isGenerated: strings.Contains(above, "// Code generated by protoc-gen-")}
	if r.source.isOwn && !r.file.isAdapter && !r.file.isGenerated && !notOwn.MatchString(above) {
		r.cover(parsed)
	}
	// The imports come last, since only then we know which ones are still used.
	done, text := parsed.Name.End(), ""
	for _, declaration := range parsed.Decls {
		group, _ := declaration.(*ast.GenDecl)
		if group == nil || group.Tok != token.IMPORT {
			// The comments in between may be directives.
			text += r.raw(done, declaration.Pos()) + r.line(declaration.Pos())
		}
		if f, ok := declaration.(*ast.FuncDecl); ok {
			text += r.declaredFunction(f, r.functionName(f, steps))
		} else if group.Tok != token.IMPORT {
			text += r.text(group)
			r.noteGlobals(group, steps)
		}
		done = declaration.End()
	}
	text = strings.TrimLeft(text, "; \t") // what ended the imports, if they share its line
	return fmt.Sprintf("%s\n//line %s:1:1\npackage %s; %s\n%s\n%svar _ = __s.Me\n", above,
		source.Name(), r.packageName(), r.importsText(parsed), text, r.file.extra)
}

func importsSim(parsed *ast.File) bool {
	for _, spec := range parsed.Imports {
		if isSim(must(strconv.Unquote(spec.Path.Value))) {
			return true
		}
	}
	return false
}

// Go would not let the adapter import a package main.
func (r *rewriter) packageName() string {
	if r.source.Name == "main" && r.source != r.root {
		return "main_"
	}
	return r.source.Name
}

func (r *rewriter) importPath(spec *ast.ImportSpec) string {
	return r.resolve(r.source.listedPackage, must(strconv.Unquote(spec.Path.Value)))
}

func (r *rewriter) importsText(parsed *ast.File) string {
	all := r.file.runtimeImports()
	for path := range r.file.standIns {
		r.usedStandIns[path] = true
	}
	for _, spec := range parsed.Imports {
		path, name := r.importPath(spec), "_"
		if spec.Name != nil {
			name = spec.Name.Name
		} else if imported := r.info.Implicits[spec]; imported != nil {
			name = imported.Name()
		}
		if !r.file.isUsed[name+" "+path] {
			name = "_"
		}
		all = append(all, fmt.Sprintf("import %s %q", name, withoutVendor(path)))
	}
	return strings.Join(all, "; ")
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

// A package that runs as it is may refuse to register a name twice, and a pattern takes long to
// compile. But a router or a logger must be new in each life, or it would keep the old handlers.
func (r *rewriter) mayRepeat(f *types.Func) bool {
	path, name := f.Pkg().Path(), f.Name()
	if r.isStandard(path) {
		return path != "regexp"
	}
	isConstructor := strings.HasPrefix(name, "New") || name == "Default" || receiverOf(f) != nil
	return isConstructor && !strings.Contains(path, "metrics") || len(r.standIns(path)) > 0
}

// mayRepeatForID is more generous, since nodes must not share the id that the value depends on.
func (r *rewriter) mayRepeatForID(f *types.Func) bool {
	return r.mayRepeat(f) ||
		!strings.Contains(f.Name(), "Register") && !loggers.Has(f.Pkg().Path(), false)
}

// isMadeOnce says whether a global keeps its initial value from life to life.
func (r *rewriter) isMadeOnce(value ast.Expr, mayRepeat func(*types.Func) bool) (is bool) {
	ast.Inspect(value, func(n ast.Node) bool {
		if call, ok := n.(*ast.CallExpr); ok {
			if f, ok := r.named(call.Fun).(*types.Func); ok && f.Pkg() != nil && !r.isSource[f.Pkg()] {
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
//	=> Initialise: func() { if __s.RenewsIDs() { __value0() } }
func (r *rewriter) noteGlobals(group *ast.GenDecl, steps *initialisation) {
	for i := 0; group.Tok == token.VAR && !r.file.isGenerated && i < len(group.Specs); i++ {
		spec := group.Specs[i].(*ast.ValueSpec)
		isKept, isRenewed := hasEmbed(group.Doc, spec.Doc), false
		for _, name := range spec.Names {
			isRenewed = isRenewed || r.source.hasID[name.Name]
		}
		for _, value := range spec.Values {
			isKept = isKept || r.isMadeOnce(value, r.mayRepeat)
			isRenewed = isRenewed && !r.isMadeOnce(value, r.mayRepeatForID)
		}
		var names []string
		for _, name := range spec.Names {
			if names = append(names, name.Name); name.Name != "_" {
				r.noteGlobal(r.info.Defs[name], isKept, isRenewed, steps)
			}
		}
		for k, value := range spec.Values {
			targets := names[k]
			if len(spec.Values) < len(names) {
				targets = strings.Join(names, ", ")
			}
			if (!isKept || isRenewed) && !(targets == "_" && r.isPure(value)) {
				name := fmt.Sprint("__value", len(steps.values))
				if steps.values[value] = name + "()"; isKept {
					steps.values[value] = "if __s.RenewsIDs() { " + name + "() }"
				}
				r.file.extra += fmt.Sprintf("func %s() { %s = %s }\n", name, targets, r.moved(value))
			}
		}
	}
}

// noteGlobal resets a global at each start, and puts it into the state if it may change.
//
//	var votes []int
//	=> Resets: []func(){__s.Clearer(&votes)}
//	=> Globals: []__s.Global{{"votes", &votes}}
//
//	var word = regexp.MustCompile(`\w+`)
//	=> Resets: []func(){__s.Restorer(&word)}
func (r *rewriter) noteGlobal(v types.Object, isKept, isRenewed bool, steps *initialisation) {
	if isKept {
		steps.resets = append(steps.resets, "__s.Restorer(&"+v.Name()+")")
	} else {
		steps.resets = append(steps.resets, "__s.Clearer(&"+v.Name()+")")
	}
	isPlain := is[*types.Basic](v.Type()) || v.Type().String() == "error"
	if r.changes[v] || !isPlain && (!isKept || isRenewed) {
		steps.globals = append(steps.globals, fmt.Sprintf("{%q, &%s}", v.Name(), v.Name()))
	}
}

// typeLists returns the package's types, and the constants of its integer types.
//
//	type role int
//	const follower, leader role = 0, 1
//	=> Constants: map[interface{}]__s.Name{follower: "follower", leader: "leader"},
//	   Types: []interface{}{[]role{}, ...}
func (r *rewriter) typeLists() (typeList, constants []string) {
	scope := r.source.types.Scope()
	names := scope.Names()
	sort.SliceStable(names, func(i, j int) bool {
		return scope.Lookup(names[i]).Pos() < scope.Lookup(names[j]).Pos()
	})
	isNamed := map[string]bool{}
	for _, name := range names {
		t, ok := scope.Lookup(name).Type().(*types.Named)
		if !ok || t.Obj().Pkg() != r.source.types || t.TypeParams() != nil {
			continue
		}
		switch o := scope.Lookup(name).(type) {
		case *types.TypeName:
			if !types.IsInterface(t) {
				typeList = append(typeList, "[]"+name+"{}")
			}
		case *types.Const:
			key := t.String() + o.Val().ExactString()
			if t.Underlying().(*types.Basic).Info()&types.IsInteger != 0 && !isNamed[key] {
				isNamed[key], constants = true, append(constants, fmt.Sprintf("%s: %q", name, name))
			}
		}
	}
	return typeList, constants
}

// packageText returns the file that tells the runtime of a package.
//
//	var term int
//	func vote() { term = ask() }
//	=> var __sites = [...]__s.Site{{Where: "node.go:3", ...}, ...}
//	   func init() { __s.AddPackage(__s.Package{Path: "example", ...,
//	   Globals: []__s.Global{{"term", &term}}, Constants: map[interface{}]__s.Name{}, ...}) }
func (r *rewriter) packageText(steps *initialisation) string {
	var calls []string
	for _, one := range r.source.initOrder {
		if call, ok := steps.values[one.Rhs]; ok {
			calls = append(calls, call)
		}
	}
	atLoad := ""
	if r.source.isRewrittenForIDs { // an old trace has the ids of that one run; see sched.RenewsIDs
		atLoad = strings.Join(steps.functions, "; ")
	}
	typeList, constants := r.typeLists()
	list := func(all []string) string { return strings.Join(append(all, ""), ",\n") }
	return fmt.Sprintf(`package %s
import __s "scrutineer/sched"
var __sites = [...]__s.Site{%s}
func init() {
__s.AddPackage(__s.Package{Path: %q, Folder: %q, ShortFolder: %q, IsForIDs: %s,
Resets: []func(){%s}, Initialise: func() { %s }, Globals: []__s.Global{%s},
Constants: map[interface{}]__s.Name{%s}, Types: []interface{}{%s}})
%s}
`, r.packageName(), list(r.sites), r.source.path, r.source.Dir, r.source.shortFolder,
		truth(r.source.isRewrittenForIDs), list(steps.resets),
		strings.Join(append(calls, steps.functions...), "; "), list(steps.globals),
		list(constants), list(typeList), atLoad)
}

// The user's package main may give its own meaning to true and false.
//
//	os.WriteFile("vote", nil, 0o600)
//	=> HasFiles: __s.Yes, HasServers: !__s.Yes
func truth(holds bool) string {
	if holds {
		return "__s.Yes"
	}
	return "!__s.Yes"
}

// A package main gets one more file. Any other gets a package inside it, which may import it even
// if it is internal.
//
//	func main() {}
//	=> func main() { __s.SetBuild(__s.Facts{..., Language: 22, ..., Durations: __s.Durations{}});
//	   ...; ScrutineerMain() }
func (r *rewriter) writeMain() {
	text, entry := "package main\nimport __s \"scrutineer/sched\"\n", "ScrutineerMain()"
	if r.mainPath = r.root.path; r.root.Name != "main" {
		r.mainPath = filepath.Join(r.root.path, "zz_scrutineer_main")
		text, entry = fmt.Sprintf("%simport root %q\n", text, r.root.path), "root."+entry
	}
	for _, path := range sortedKeys(r.listed) {
		if r.standIns(path)["init"] != "" {
			text += fmt.Sprintf("import _ %q\n", standInPath+path)
		}
	}
	directives, hasNewTimers := r.debugDirectives()
	facts := fmt.Sprintf("Language: %d, Toolchain: %d, Foreign: %q, HasOtherVersions: %s, "+
		"HasNewTimers: %s, HasFiles: %s, HasServers: %s, TriesLocks: %s, "+
		"Durations: __s.Durations{%s}",
		r.root.version, toolchain, strings.Join(sortedKeys(r.foreign), ", "),
		truth(r.hasOtherVersions), truth(hasNewTimers), truth(r.writesFiles),
		truth(r.usedStandIns["net/http"] || r.usedStandIns[grpcPath]), truth(r.triesLocks),
		r.durations())
	facts = fmt.Sprintf("Loggers: %q, Untested: %q, SharedIDs: %q, %s",
		strings.Join(loggers.Declared, " "), strings.Join(r.untested, "; "),
		strings.Join(r.sharedIDs, ", "), facts)
	text += fmt.Sprintf("func main() { __s.SetBuild(__s.Facts{%s}); %s; %s }\n", facts,
		r.coverage.registration(), entry)
	r.write(r.mainPath, "zz_scrutineer_main.go", []byte(directives+text))
}
