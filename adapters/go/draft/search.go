// This file chooses the package that gets the adapter, and the other packages that it may import.

package draft

import (
	"go/types"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"scrutineer/draft/survey"
	"scrutineer/lists"
	"scrutineer/rewriter/importpath"
	"scrutineer/rewriter/load"
	"scrutineer/rewriter/patch"
	"scrutineer/rewriter/try"
	"scrutineer/rewriter/workspace"
)

// Each further package costs a compilation, so these limits keep init quick.
const packagesMax, providersMax = 5, 3

// A Loader reads and type-checks the package in a folder, as if it also imported the others.
type Loader func(typedDir string, others []string) *load.Project

// An Opener returns the workspace of a folder.
type Opener func(typedDir string) *workspace.Workspace

// A request holds what the user has asked for.
type request struct {
	typedDir string
	project  *survey.Project
	load     Loader
	open     Opener
	store    string // A trial has shown that a client without a patch calls this store.
}

// A plan says where to draft an adapter, and for what. The name may be "".
type plan struct {
	dir, name string
	others    []string
}

// An attempt is the outcome of a plan. It has no drafter if the package already has an adapter.
type attempt struct {
	plan
	Answer
	first *drafter
}

// These are the merits of an attempt.
const (
	lacksRole = iota
	lacksLoop // A bug in the service's own loop would stay hidden.
	runsStoreLoop
	isWhole
)

func (a *attempt) merit() int {
	switch d := a.first; {
	case d != nil && d.writesLoop:
		return lacksLoop
	case d == nil || d.usesRaft || d.roles() != nil || d.hasTerms():
		return isWhole
	}
	return pointsIf(a.first.shares, runsStoreLoop)
}

// isBetterThan does not give up a lock that runs for a service that leaves much to write.
func (a *attempt) isBetterThan(other *attempt) bool {
	const gapsMax = 6
	return a.first == nil || a.merit() > other.merit() &&
		(other.merit() == lacksRole || a.first.shares && a.gaps() <= gapsMax)
}

func hasAdapter(folder string) bool {
	_, err := os.Lstat(filepath.Join(folder, adapterFile))
	return err == nil
}

// Search looks for the election in and below a folder, and drafts its adapter. It goes on to the
// next package if one does not load, has no election, or leaves much of that to its callers.
//
// The words may name the election, and may have store=STORE.
func Search(typedDir string, words []string, opener Opener, loader Loader) Answer {
	r := &request{typedDir: typedDir, project: survey.Read(typedDir), open: opener, load: loader}
	name := ""
	for _, word := range words {
		if strings.HasPrefix(word, "store=") {
			r.store = strings.TrimPrefix(word, "store=")
		} else {
			name = word
		}
	}
	if programs := r.operators(name); programs != nil {
		return r.answerForOperator(programs)
	}
	var chosen *attempt
	var failures []string
	var skipped []Candidate
	plans := r.plans(name)
	for _, one := range plans {
		next, err := r.attempt(one)
		if err != nil {
			cause, _, _ := strings.Cut(err.Error(), "\n")
			isBroken := !strings.Contains(cause, noElection)
			if isBroken || failures == nil { // A fault of the module stops each package alike.
				failures = lists.WithLast(failures, err.Error())
			}
			if isBroken && chosen == nil && len(plans) > 1 {
				skipped = append(skipped, r.candidateAt(one.dir, "skipped: "+cause))
			}
		} else if chosen == nil || next.isBetterThan(chosen) && r.project.IsProduction(one.dir) {
			if chosen = next; chosen.merit() >= runsStoreLoop {
				break
			}
		}
	}
	if chosen == nil {
		try.Fail("%s", strings.Join(failures, "\nalso: "))
	} else if chosen.first != nil {
		chosen = r.withProviders(chosen)
	}
	if chosen.first != nil {
		chosen.Candidates = r.withOtherPackages(append(chosen.Candidates, skipped...), chosen.dir)
	}
	return chosen.Answer
}

func (r *request) plans(name string) (all []plan) {
	if folder, rest := r.project.Find(name); name != "" && folder != nil {
		return []plan{{dir: folder.Dir, name: rest}}
	}
	folders := r.project.ProgramsThatCall(patch.RaftPath, "NewRaft")
	if folders == nil {
		folders = r.project.PackagesThatCall(patch.RaftPath, "NewRaft")
	}
	if folders = append(folders, r.project.Elections()...); folders == nil || hasAdapter(r.typedDir) {
		return []plan{{dir: r.project.Dir, name: name}}
	}
	for k, one := range folders {
		if hasAdapter(one.Dir) || name != "" {
			return []plan{{dir: one.Dir, name: name}}
		} else if k < packagesMax {
			all = append(all, plan{dir: one.Dir})
		}
	}
	return all
}

func (r *request) relative(name string) string {
	return try.Must(filepath.Rel(r.project.Dir, name))
}

// typed spells an absolute path as the user would.
func (r *request) typed(name string) string { return filepath.Join(r.typedDir, r.relative(name)) }

func (r *request) attempt(p plan) (*attempt, error) {
	a := &attempt{plan: p}
	return a, try.Catch(func() { r.answer(a, r.load(r.typed(p.dir), p.others)) })
}

// withProviders looks for the project's own implementations of the interfaces that the draft has
// made up. If their package imports the election, the adapter has to move there.
func (r *request) withProviders(a *attempt) *attempt {
	isTried := map[string]bool{}
	for _, t := range a.first.madeUp {
		var methods []string
		for _, m := range methodsIn(t) {
			methods = append(methods, m.Name())
		}
		for _, one := range r.project.Providers(methods) {
			if isTried[one.Dir] || len(isTried) == providersMax || !a.first.mayProvide(one, t) {
				continue
			}
			isTried[one.Dir] = true
			p := plan{a.dir, a.first.name(), lists.WithLast(a.others, one.Dir)}
			if r.project.Imports(one, a.dir) {
				p.dir, p.others = one.Dir, a.others
			}
			if strings.HasPrefix(r.relative(p.dir), "..") {
				continue
			} else if next, err := r.attempt(p); err == nil && next.first == nil {
				return next
			} else if err == nil && next.cost() < a.cost() {
				a = next
				break
			}
		}
	}
	return a
}

// cost is lower if less is left to write, and if the real client of a store is checked.
func (a *attempt) cost() int { return a.gaps() - pointsIf(a.first.client != nil, 3) }

func (a *attempt) gaps() int { return strings.Count(a.Drafts[0].Text, "sim.FillIn[") }

// mayProvide reports whether a further package is likely to run. A store that the nodes share needs
// a simulated client; any other part must not bring a new library, such as a database.
func (d *drafter) mayProvide(folder *survey.Folder, t types.Type) bool {
	if firstOf(d.Packages, func(p *load.SourcePackage) bool { return p.Dir == folder.Dir }) != nil {
		return false
	}
	hasClient, hasLibrary := false, false
	for _, imported := range folder.ImportPaths() {
		host, _, _ := strings.Cut(imported, "/")
		hasClient = hasClient || d.clientAt(imported) != nil
		hasLibrary = hasLibrary || matches(otherStores, imported) ||
			strings.Contains(host, ".") && d.Listed[imported] == nil &&
				(d.Root.Module == nil || !importpath.IsBelow(imported, d.Root.Module.Path))
	}
	if d.shares && d.isLeaseStore(t) {
		return hasClient
	}
	// Without peers, the interface is probably a shared store, of which no node may have its own.
	return !hasLibrary && (d.hasTerms() || d.inbox.isUsed)
}

func (r *request) candidateAt(dir, shape string) Candidate {
	at := r.project.SignAt(dir)
	return Candidate{strings.TrimSuffix("./"+r.relative(dir), "/."),
		r.typed(at.Filename) + ":" + strconv.Itoa(at.Line), shape}
}

func (r *request) withOtherPackages(all []Candidate, drafted string) []Candidate {
	isListed := map[string]bool{}
	for _, one := range all {
		isListed[one.Name] = true
	}
	for k, one := range r.project.Elections() {
		other := r.candidateAt(one.Dir, "a package that mentions an election")
		if one.Dir != drafted && !isListed[other.Name] && k <= candidatesMax {
			all, isListed[other.Name] = append(all, other), true
		}
	}
	return all
}
