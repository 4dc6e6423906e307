// This file answers `init go`. It chooses the candidate in a package, and drafts the variants.

package draft

import (
	"go/parser"
	"path/filepath"
	"regexp"
	"sort"
	"strconv"
	"strings"

	"scrutineer/rewriter/load"
	"scrutineer/rewriter/try"
)

const (
	adapterFile   = "scrutineer.go"
	variantsMax   = 4
	candidatesMax = 4 // The answer lists this many of the drafted package, and as many others.
	repairsMax    = 4
)

// An Answer is what `init go` gets. It has no drafts if the package already has an adapter.
type Answer struct {
	Path       string      `json:"path"`
	Editor     string      `json:"editor"`
	Candidates []Candidate `json:"candidates"`
	Drafts     []Variant   `json:"drafts"`
	// This draft runs a client without a patch, so that a trial can read its first bytes.
	Probe string `json:"probe"`
}

// A Candidate is a type, a function or a package that may hold the election.
type Candidate struct {
	Name  string `json:"name"`
	Place string `json:"place"`
	Shape string `json:"shape"`
}

const noElection = "has no struct with methods and a term or a role, and no function that elects"

// answer drafts the adapter in a type-checked package.
func (r *request) answer(a *attempt, p *load.Project) {
	a.Answer = Answer{filepath.Join(p.TypedDir, adapterFile), editorSettings(p.Workspace),
		[]Candidate{}, []Variant{}, ""}
	if hasAdapter(p.UserDir) {
		return
	}
	o := newOutline(p, r.project, r.store)
	subjects := o.subjects()
	chosen := o.subjectNamed(a.name, subjects)
	a.Candidates = o.candidates(append([]*subject{chosen}, subjects...))
	if chosen == nil && a.name != "" {
		accepted := ""
		for _, one := range r.withOtherPackages(a.Candidates, a.dir) {
			accepted += one.Name + ", "
		}
		try.Fail("%s has no struct or function %s; accepted: %sany struct or function of the project",
			r.typedDir, a.name, accepted)
	} else if chosen == nil {
		try.Fail("%s %s; name one with --from. docs/adapters.md shows an adapter to write by hand",
			p.TypedDir, noElection)
	}
	a.first, a.Drafts = o.variants(chosen)
	if chosen.shares && chosen.client == nil && chosen.code.has(o.isOfOtherStore) {
		a.Probe = newOutline(p, r.project, "redis").probe(chosen.name())
	}
}

// probe may name any store, since all addresses lead to it.
func (o *outline) probe(name string) string {
	if s := o.subjectNamed(name, o.subjects()); s != nil && s.client != nil {
		_, text, err := o.compiling(s, noDoubt)
		if err == nil && !strings.Contains(text, "sim.FillIn[") {
			return variantOf(text).Text
		}
	}
	return ""
}

func (o *outline) candidates(subjects []*subject) (all []Candidate) {
	isListed := map[string]bool{}
	for _, one := range subjects {
		if one != nil && !isListed[one.name()] && len(all) < candidatesMax {
			isListed[one.name()] = true
			all = append(all, Candidate{one.name(), o.Place(o.Fset.Position(one.object.Pos())),
				o.shapeOf(one)})
		}
	}
	return all
}

// A doubt is a question that a trial can decide. Lower ones get their variant first.
type doubt int

const (
	noDoubt doubt = iota
	whetherMainRuns
	whetherStoreIsReplaced
	whetherOwnerRetries
	whetherCallbackLasts
	whetherStartLasts
	whetherTickIsShorter
	whetherNodesShareHost
	whetherPeersAreURLs
	whetherPeersHaveSelf
	whetherRoleIsSecond
	whetherIDsBeginAtOne
)

// decide returns the likelier answer, except in the variant that tries the other one.
func (d *drafter) decide(question doubt, likelier bool) bool {
	d.doubts = append(d.doubts, question)
	return likelier != (question == d.reversed)
}

// variants returns the likeliest draft with its drafter, and then those that answer one doubt the
// other way.
func (o *outline) variants(s *subject) (*drafter, []Variant) {
	first, text, err := o.compiling(s, noDoubt)
	if err != nil {
		cause, _, _ := strings.Cut(err.Error(), "\n")
		try.Fail("no draft for %s compiles (%s); docs/adapters.md shows an adapter to write by hand",
			o.TypedDir, cause)
	}
	all, isKnown, doubts := []Variant{variantOf(text)}, map[string]bool{text: true}, first.doubts
	sort.Slice(doubts, func(i, j int) bool { return doubts[i] < doubts[j] })
	for k, question := range doubts {
		if len(all) == variantsMax || k > 0 && question == doubts[k-1] ||
			isKnown[o.newDrafter(s, question, nil).text()] {
			continue
		} else if _, text, err := o.compiling(s, question); err == nil && !isKnown[text] {
			all, isKnown[text] = append(all, variantOf(text)), true
		}
	}
	return first, all
}

// compiling returns a draft that compiles. It replaces each value that has a type error with a
// sim.FillIn, and in the end all arguments.
func (o *outline) compiling(s *subject, reversed doubt) (d *drafter, text string, err error) {
	avoided, remark := map[string]bool{}, ""
	for isLast := false; ; {
		d = o.newDrafter(s, reversed, avoided)
		d.skipsArguments = isLast
		text = d.text()
		if err = try.Catch(func() { typeCheckWithDraft(o.Project, text) }); err == nil || isLast {
			return d, text + remark, err
		}
		culprit := ""
		if match := errorInDraft.FindStringSubmatch(err.Error()); match != nil {
			culprit = d.valueAt(strings.Split(text, "\n")[try.Must(strconv.Atoi(match[1]))-1])
			remark += "\n// A draft with more guesses did not compile: " + match[2] + "\n"
		}
		avoided[culprit] = true
		isLast = culprit == "" || len(avoided) > repairsMax
	}
}

var errorInDraft = regexp.MustCompile(adapterFile + `:(\d+):(?:\d+:)? (.*)`)

// valueAt returns the key of the innermost value that has contributed to a line, or "".
func (d *drafter) valueAt(line string) string {
	for _, one := range d.values {
		if strings.Contains(d.withFinalNames(one.support), line) ||
			strings.Contains(line, d.withFinalNames(one.text)) {
			return one.key
		}
	}
	return ""
}

// typeCheckWithDraft adds the draft to a copy of the project, and fails if that has type errors.
func typeCheckWithDraft(p *load.Project, draft string) {
	defer func(imports []string) { p.Root.Imports = imports }(p.Root.Imports)
	trial := *p
	trial.Packages = nil
	for _, one := range p.Packages {
		source := *one
		trial.Packages, trial.Root = append(trial.Packages, &source), &source
	}
	parsed := try.Must(parser.ParseFile(p.Fset, filepath.Join(p.UserDir, adapterFile), draft, 0))
	trial.Root.Files = append(trial.Root.Files, parsed)
	for _, spec := range parsed.Imports {
		p.Root.Imports = append(p.Root.Imports, strings.Trim(spec.Path.Value, `"`))
	}
	trial.TypeCheck()
}
