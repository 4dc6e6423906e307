// Package draft guesses an adapter from the user's names and types, and from how the project uses
// them. In the draft, a comment marks each guess, and a call of sim.FillIn marks each value that
// the user must supply. Begin with search.go.
//
// The drafter writes its own identifiers with a dollar sign, as in $node. It chooses their final
// spelling last, so that none of them hides a name of the user's package.
package draft

import (
	"fmt"
	"go/token"
	"go/types"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"scrutineer/lists"
	"scrutineer/rewriter/importpath"
	"scrutineer/rewriter/workspace"
)

// A drafter writes one variant.
type drafter struct {
	*outline
	subject
	news
	division
	reversed       doubt // This variant takes the less likely answer to this doubt.
	doubts         []doubt
	values         []draftedValue
	avoided        map[string]bool // The values with these keys did not compile.
	skipsArguments bool            // Every argument becomes a sim.FillIn.

	firstID    int             // If ids are numbers, n1 has this one.
	knowsSelf  bool            // An argument has given the node its id.
	hasSignal  bool            // The draft uses $ctx, which a signal ends.
	callsStore bool            // The draft uses $store.
	isListed   bool            // The draft calls sim.SetAddresses.
	writesLoop bool            // The draft has the loop around a lock.
	needsTTL   bool            // The draft calls $simTTL.
	ttl        string          // The draft passes this length for the lease.
	operations string          // The sim.Node has this member.
	isCaught   bool            // The variable $node is nil until the user's code has made the node.
	lease      types.Type      // The variable $lease has this type.
	stillHolds string          // This test is false once the lock knows that it is lost.
	lengths    []time.Duration // The draft passes these times.

	called, wrapped reach // The draft calls the former functions, and replaces the latter.

	before  string            // These statements come before sim.Main.
	imports map[string]string // Each import path maps to a name. Some may end up unused.
	taken   map[string]bool   // The draft has declared these identifiers.
	// Values of these types are being drafted, so recursion stops there.
	making       map[string]bool
	lines        []string // These lines form the function that starts a node.
	declarations []string
	disk         string     // This variable points to the store that survives a crash.
	saved        types.Type // If that store is a plain state, it has this type.
	inbox        inbox
	madeUp       []types.Type      // The project may have its own types for these interfaces.
	typeNames    map[string]string // Each interface maps to the drafted struct that implements it.
}

var (
	patterns = map[string]*regexp.Regexp{}
	matched  = map[[2]string]bool{}
)

func matches(pattern, name string) bool {
	does, isKnown := matched[[2]string{pattern, name}]
	if !isKnown {
		if patterns[pattern] == nil {
			patterns[pattern] = regexp.MustCompile("(?i)^(" + pattern + ")$")
		}
		does = patterns[pattern].MatchString(name)
		matched[[2]string{pattern, name}] = does
	}
	return does
}

func commas(parts []string) string { return strings.Join(parts, ", ") }

func capital(name string) string {
	letters := []rune(name)
	return strings.ToUpper(string(letters[:1])) + string(letters[1:])
}

func (d *drafter) addLine(format string, values ...any) {
	d.lines = append(d.lines, fmt.Sprintf(format, values...))
}

func (d *drafter) note(comment string) { d.lines = append(d.lines, comment) }

func (d *drafter) noteOnce(comment string) {
	if !strings.Contains(strings.Join(d.lines, "\n"), comment) {
		d.note(comment)
	}
}

func (d *drafter) declare(format string, values ...any) {
	d.declarations = append(d.declarations, fmt.Sprintf(format, values...))
}

func unique(name string, taken map[string]bool) string {
	free := name
	for k := 2; taken[free] || token.IsKeyword(free) || types.Universe.Lookup(free) != nil; k++ {
		free = fmt.Sprint(name, k)
	}
	taken[free] = true
	return free
}

func (d *drafter) fresh(name string) string { return "$" + unique(name, d.taken) }

// use imports a package, and returns its name in the draft.
func (d *drafter) use(importPath, name string) string {
	if d.imports[importPath] == "" {
		if d.taken[name] || d.Root.Types.Scope().Lookup(name) != nil {
			name += "pkg"
		}
		d.imports[importPath] = unique(name, d.taken)
	}
	return d.imports[importPath]
}

func (d *drafter) standard(importPath string) string {
	return d.use(importPath, path.Base(importPath))
}

func (d *drafter) qualifier(other *types.Package) string {
	if other == d.Root.Types {
		return ""
	}
	// A relative import has to be written as the package's own files write it.
	importPath := other.Path()
	for written := range d.Root.ImportMap {
		if d.Resolve(d.Root.ListedPackage, written) == other.Path() {
			importPath = written
		}
	}
	return d.use(importPath, other.Name())
}

func (d *drafter) typeText(t types.Type) string { return types.TypeString(t, d.qualifier) }

func (d *drafter) nameText(o types.Object) string {
	return strings.TrimPrefix(d.qualifier(o.Pkg())+"."+o.Name(), ".")
}

func (d *drafter) fillIn(t types.Type, what string) string {
	return fmt.Sprintf("sim.FillIn[%s](%q)", d.typeText(t), what)
}

// unwritten returns the body for a function that the user has to write.
func unwritten(what string) string { return fmt.Sprintf("panic(sim.FillIn[string](%q))", what) }

var (
	ownName         = regexp.MustCompile(`\$[\pL\d_]+`)
	commentOrString = regexp.MustCompile(`"(\\.|[^"\\\n])*"|//.*`)
)

func (d *drafter) withFinalNames(text string) string {
	return ownName.ReplaceAllStringFunc(text, func(marked string) string {
		name := marked[1:]
		for d.Root.Types.Scope().Lookup(name) != nil || d.isImportedAs(name) {
			name = "the" + capital(name)
		}
		return name
	})
}

// isImportedAs reports whether one of the draft's globals would collide with an import of the
// package's other files.
func (d *drafter) isImportedAs(name string) bool {
	scope := d.Root.Types.Scope()
	for i := 0; i < scope.NumChildren() && matches("store|leads|work|seen|grant", name); i++ {
		if scope.Child(i).Lookup(name) != nil {
			return true
		}
	}
	return false
}

func (d *drafter) importClause(body string) string {
	code := commentOrString.ReplaceAllString(body, "")
	var lines []string
	for _, importPath := range lists.SortedKeys(d.imports) {
		name := d.imports[importPath]
		if !regexp.MustCompile(`([^\w.]|\.\.\.)` + name + `\.`).MatchString(code) {
			continue
		} else if name == path.Base(importPath) {
			name = ""
		}
		lines = append(lines, fmt.Sprintf("%s %q", name, importPath))
	}
	if len(lines) == 1 {
		return "import " + lines[0]
	}
	return "import (\n" + strings.Join(lines, "\n") + "\n)"
}

func (o *outline) newDrafter(s *subject, reversed doubt, avoided map[string]bool) *drafter {
	d := o.blankDrafter(s, reversed, avoided)
	if scout := o.blankDrafter(s, reversed, avoided); s.shares {
		d.leaveOutWork(scout, scout.text())
	}
	return d
}

func (o *outline) blankDrafter(s *subject, reversed doubt, avoided map[string]bool) *drafter {
	d := &drafter{outline: o, subject: *s, reversed: reversed, avoided: avoided,
		imports: map[string]string{importpath.Sim: "sim"},
		taken:   map[string]bool{}, making: map[string]bool{}, typeNames: map[string]string{},
		called: reach{}, wrapped: reach{}}
	d.code = reach{}
	for x := range s.code {
		d.code[x] = true
	}
	for _, name := range strings.Fields("sim h i t in to node inbox request reply err " +
		"result entries simInbox ctx store leads work event lease ok held") {
		d.taken[name] = true
	}
	return d
}

// include notes that the draft uses more of the project's code.
func (d *drafter) include(x types.Object) {
	if f, ok := x.(*types.Func); ok {
		for reached := range d.reachOf(f) {
			d.code[reached] = true
		}
	}
	d.code[x] = true
	d.forgetWork()
}

// start drafts the start of a node, and returns the members of its sim.Node.
func (d *drafter) start() string {
	if d.usesRaft && d.isFunction() {
		return d.startRaftService()
	}
	d.chooseFirstID()
	if d.client != nil && !d.usesClient(d.code) && d.decide(whetherStoreIsReplaced, false) {
		d.client = nil
	}
	if d.shares && d.client == nil && !d.skipsArguments {
		d.replaceStoreCalls()
	}
	if d.setAddresses(); d.runsMain() {
		d.runMain()
	} else if d.isFunction() {
		d.runFunction()
	} else {
		d.makeAndStartNode()
	}
	d.replaceWork()
	if d.code.calls(makingRaft) {
		if strings.Contains(commas(d.lines), "$node") && d.operations == "" {
			d.addLine("_ = $node")
		}
		return raftMembers + d.operations
	}
	return d.viewAndWrite() + d.workMember() + d.operations + d.diskMember()
}

func (d *drafter) text() string {
	members := d.start()
	if d.declareNews(); d.hasSignal {
		d.lines = append([]string{d.signalLine()}, d.lines...)
	}
	if d.shares {
		d.before = d.useStore() + d.before
	}
	body := d.withFinalNames(fmt.Sprintf("func $scrutineer() {\n%ssim.Main(%q, "+
		"func(h sim.Host) sim.Node {\n%s\nreturn sim.Node{\n%s}\n})\n}\n\n%s\n",
		d.before, filepath.Base(d.UserDir), strings.Join(d.lines, "\n"), members,
		strings.Join(d.declarations, "\n\n")))
	return fmt.Sprintf("//go:build %s\n\npackage %s\n\n%s\n\n%s", workspace.BuildTag, d.Root.Name,
		d.importClause(body), body)
}
