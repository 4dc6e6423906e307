// This file ranks the packages by how much they look like an election.

package survey

import (
	"go/ast"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"sort"
	"strings"

	"scrutineer/lists"
)

// Each sign counts once in a file, so that a large package does not win by its size.
var signs = []struct {
	*regexp.Regexp
	points int
}{
	{regexp.MustCompile(`^(is|am)_?(current)?(leader|leading|master|primary)$|^leads$`), 3},
	{regexp.MustCompile(`^(be|become|run)(leader|candidate|master)|stepdown|resign|demote`), 3},
	{regexp.MustCompile(`campaign|(^|[^s])elect`), 3},
	{regexp.MustCompile(`votedfor|requestvote|^votes?$`), 4},
	{regexp.MustCompile(`renew|keepalive|heartbeat`), 2},
	{regexp.MustCompile(`acquire|trylock|setnx`), 2},
	{regexp.MustCompile(`^(runordie|newleaderelector|newelection)$`), 6},
	{regexp.MustCompile(`leader|coordinator`), 2},
	{regexp.MustCompile(`(^|[^e])lease|^term$|ttl$`), 1},
}

var (
	electionFolder = regexp.MustCompile(`leader|(^|[^s])elect|^lease|raft$|bully|consensus|paxos`)
	storeImport    = regexp.MustCompile(`redis|redsync|etcd.*client|client-go|sql|pgx|consul`)
	serverImport   = regexp.MustCompile(`^(net/http|google.golang.org/grpc)$`)
	listening      = regexp.MustCompile(`^Listen(AndServe|TCP)?$`)
	clientFolder   = regexp.MustCompile(`cli|ctl($|-)|tool`)
	signsOfName    = map[string][]int{}
)

// signsIn returns the indices of the signs that a name has.
func signsIn(name string) []int {
	found, isKnown := signsOfName[name]
	if !isKnown {
		for k, sign := range signs {
			if sign.MatchString(strings.ToLower(name)) {
				found = append(found, k)
			}
		}
		signsOfName[name] = found
	}
	return found
}

func (f *file) weigh() {
	score, first, seen, hasLoop := 0, f.Pos(), map[int]bool{}, false
	ast.Inspect(f.File, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.SelectStmt, *ast.GoStmt:
			hasLoop = true
		case *ast.CallExpr:
			f.folder.calls[lastName(n.Fun)] = true
		case *ast.Ident:
			for _, k := range signsIn(n.Name) {
				if score == 0 {
					first = n.Pos()
				}
				if !seen[k] {
					seen[k], score = true, score+signs[k].points
				}
			}
		}
		return true
	})
	if score > 2 && hasLoop {
		score += 2
	}
	if score > 2 && electionFolder.MatchString(f.folder.Name) {
		score += 6
	}
	if score /= 1 + int(f.purpose); score > f.folder.score || f.folder.sign == 0 {
		f.folder.score, f.folder.sign = score, first
	}
}

func hasMatch(names map[string]bool, pattern *regexp.Regexp) bool {
	for name := range names {
		if pattern.MatchString(name) {
			return true
		}
	}
	return false
}

// ranked returns the packages in and below the user's folder, the likeliest first.
func (p *Project) ranked() (all []*Folder) {
	for _, one := range p.folders {
		if one.Name != "" && isBelow(one.Dir, p.Dir) {
			all = append(all, one)
		}
	}
	weight := func(f *Folder) int {
		if f.Dir == p.Dir {
			return 5*f.score + 10
		}
		return 4 * f.score
	}
	sort.SliceStable(all, func(i, j int) bool { return weight(all[i]) > weight(all[j]) })
	return all
}

// Elections returns the likeliest package, and each other one with clear signs of an election.
func (p *Project) Elections() (all []*Folder) {
	for k, one := range p.ranked() {
		if k == 0 || one.score > 6 && 2*one.score > all[0].score {
			all = append(all, one)
		}
	}
	if all == nil {
		return nil
	}
	for _, one := range p.ranked() {
		if one != all[0] && p.isServerOf(one, all[0]) {
			return append([]*Folder{one}, all...)
		}
	}
	return all
}

// ProgramsThatCall returns the packages main that reach this function of a library through the
// project's own packages. Production code comes first, and what is named like a client last.
func (p *Project) ProgramsThatCall(library, function string) (all []*Folder) {
	for _, program := range p.ranked() {
		imported, calls := map[*Folder]bool{}, false
		if program.Name == "main" {
			p.addImports(program, imported)
		}
		for one := range imported {
			calls = calls || one.callsInto(library, function)
		}
		if calls {
			all = append(all, program)
		}
	}
	rank := func(f *Folder) int {
		if clientFolder.MatchString(filepath.Base(f.Dir)) && f.Dir != p.Dir {
			return 2*int(f.purpose) + 1
		}
		return 2 * int(f.purpose)
	}
	sort.SliceStable(all, func(i, j int) bool { return rank(all[i]) < rank(all[j]) })
	return all
}

// PackagesThatCall returns the packages of production that call this function of a library.
func (p *Project) PackagesThatCall(library, function string) (all []*Folder) {
	for _, one := range p.ranked() {
		if one.purpose == Production && one.callsInto(library, function) {
			all = append(all, one)
		}
	}
	return all
}

func (f *Folder) callsInto(library, function string) bool {
	return f.imports[library] && f.calls[function]
}

// SourceOf returns the text of a program, and of the project's packages that it needs.
func (p *Project) SourceOf(program *Folder) string {
	imported, text := map[*Folder]bool{}, strings.Builder{}
	p.addImports(program, imported)
	for _, name := range p.FilesWith(".go") {
		if !strings.HasSuffix(name, "_test.go") && imported[p.folderAt(filepath.Dir(name))] {
			content, _ := os.ReadFile(name) // The build reports a file that it cannot read.
			text.Write(content)
		}
	}
	return text.String()
}

// isServerOf reports whether a program sets up the server through which the election's peers talk.
func (p *Project) isServerOf(program, election *Folder) bool {
	if program.Name != "main" || program.purpose != Production ||
		hasMatch(election.imports, storeImport) {
		return false
	}
	imported, listens := map[*Folder]bool{}, false
	p.addImports(program, imported)
	for one := range imported {
		listens = listens || hasMatch(one.calls, listening)
	}
	return imported[election] && listens && (program.Dir == p.Dir ||
		hasMatch(election.imports, serverImport) && !hasMatch(election.calls, listening))
}

// isImportedAs goes by the last name if the project is not one module.
func (p *Project) isImportedAs(f *Folder, imported string) bool {
	if p.module == "" {
		return f.isCalled(path.Base(imported))
	}
	return imported == p.module+strings.TrimPrefix(f.Dir, p.top)
}

func (p *Project) addImports(from *Folder, all map[*Folder]bool) {
	all[from] = true
	for imported := range from.imports {
		for _, one := range p.folders {
			if !all[one] && p.isImportedAs(one, imported) {
				p.addImports(one, all)
			}
		}
	}
}

// Imports reports whether a package seems to import the one in a folder, directly or not.
func (p *Project) Imports(from *Folder, dir string) bool {
	all := map[*Folder]bool{}
	p.addImports(from, all)
	return all[p.folderAt(dir)]
}

// IsProduction reports whether a package is neither an example nor a helper of tests.
func (p *Project) IsProduction(dir string) bool { return p.folderAt(dir).purpose == Production }

// ImportPaths returns the package's direct imports.
func (f *Folder) ImportPaths() []string { return lists.SortedKeys(f.imports) }

// SignAt returns the place of the first name in a package that suggests an election.
func (p *Project) SignAt(dir string) token.Position { return p.Fset.Position(p.folderAt(dir).sign) }

// Providers returns the libraries in which one type has all these methods. Production code comes
// before the helpers of tests.
func (p *Project) Providers(methods []string) (all []*Folder) {
	for _, one := range p.folders {
		for _, has := range one.methods {
			fits := one.Name != "main"
			for _, name := range methods {
				fits = fits && has[name]
			}
			if fits {
				all = append(all, one)
				break
			}
		}
	}
	sort.SliceStable(all, func(i, j int) bool { return all[i].purpose < all[j].purpose })
	return all
}

func (f *Folder) isCalled(name string) bool {
	return name == f.Name || strings.HasSuffix(f.Dir, "/"+name)
}

// Find interprets a name such as Elector, leader.Elector, Elector.Run or internal/leader. It
// returns the package, or nil, and the rest of the name.
func (p *Project) Find(name string) (*Folder, string) {
	for _, one := range p.ranked() {
		rest := name
		if prefix, after, _ := strings.Cut(name, "."); after != "" && one.isCalled(prefix) {
			rest = after
		}
		if top, _, _ := strings.Cut(rest, "."); one.declared[top] != nil {
			return one, rest
		}
	}
	for _, one := range p.ranked() {
		if one.Dir == filepath.Join(p.Dir, name) {
			return one, ""
		}
	}
	return nil, name
}

// HasProgram reports whether the project has a package main other than an example.
func (p *Project) HasProgram() bool {
	for _, one := range p.folders {
		if one.Name == "main" && one.purpose == Production {
			return true
		}
	}
	return false
}

// HandlesSignals reports whether the project listens for signals outside its tests.
func (p *Project) HandlesSignals() bool {
	for _, one := range p.folders {
		if one.purpose != Test && (one.imports["os/signal"] || one.calls["SetupSignalHandler"]) {
			return true
		}
	}
	return false
}
