// This file drafts the adapter of an operator on controller-runtime. Its own main runs, and the
// runtime knows what the leader's work is, so the draft needs no types and no compilation.

package draft

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"sort"
	"strconv"
	"strings"

	"scrutineer/draft/survey"
	"scrutineer/lists"
	"scrutineer/rewriter/patch"
	"scrutineer/rewriter/try"
	"scrutineer/rewriter/workspace"
)

var (
	// This option of a manager is set to anything but false.
	setsElection = regexp.MustCompile(`\bLeaderElection(: +| = )([^f ]|f[^a])`)
	electionFlag = regexp.MustCompile(`Bool\w*\([^"\n]*\s*"([\w.-]*leader[-_.]?elect(?:ion)?)"`)
	deployedFlag = regexp.MustCompile(`- "?--([\w.-]*leader-?elect(?:ion)?)\b[^-]`)
	// A Deployment gives its Pod's name and namespace to these variables.
	podVariable = regexp.MustCompile(`- name: "?(\w+)"?\s+valueFrom:\s+fieldRef:\s+` +
		`(?:apiVersion: v1\s+)?fieldPath: "?metadata\.(name|namespace)\b`)
	kindOfObject = regexp.MustCompile(`(?m)^kind: *"?(\w+)`)
	definedKind  = regexp.MustCompile(`(?ms)^[ ]+names:.*?\bkind: *["']?([A-Z]\w*)`)
)

// operators returns the programs that leave their election to a manager, the likeliest first.
func (r *request) operators(name string) (all []*survey.Folder) {
	named, _ := r.project.Find(name)
	for _, one := range append(r.project.ProgramsThatCall(patch.ControllerRuntime, "NewManager"),
		r.project.ProgramsThatCall(patch.Manager, "New")...) {
		if (name == "" || one == named) && !lists.Has(all, one) &&
			setsElection.MatchString(r.project.SourceOf(one)) {
			all = append(all, one)
		}
	}
	return all
}

func (r *request) answerForOperator(programs []*survey.Folder) Answer {
	chosen := programs[0]
	for _, one := range programs {
		if hasAdapter(one.Dir) {
			chosen = one
		}
	}
	folder := r.typed(chosen.Dir)
	a := Answer{Path: filepath.Join(folder, adapterFile), Editor: editorSettings(r.open(folder)),
		Candidates: []Candidate{}, Drafts: []Variant{}}
	if hasAdapter(chosen.Dir) {
		return a
	}
	for _, one := range programs {
		a.Candidates = append(a.Candidates, r.candidateAt(one.Dir, "a manager of controller-runtime"))
	}
	a.Drafts = append(a.Drafts, variantOf(r.operatorText(chosen)))
	return a
}

type manifest struct{ path, text string }

func (m manifest) kind() string {
	if match := kindOfObject.FindStringSubmatch(m.text); match != nil {
		return match[1]
	}
	return ""
}

// manifests returns the documents of the project's YAML. Kubebuilder's own folders come first.
func (r *request) manifests() (all []manifest) {
	for _, name := range append(r.project.FilesWith(".yaml"), r.project.FilesWith(".yml")...) {
		content, _ := os.ReadFile(name) // A file that cannot be read has no objects.
		text := strings.ReplaceAll(strings.TrimPrefix(string(content), "\ufeff"), "\r", "")
		for _, document := range strings.Split(text, "\n---") {
			all = append(all, manifest{name, document})
		}
	}
	rank := func(m manifest) int {
		return len(m.path) - pointsIf(matches(`.*/config/(crd/bases|samples)/.*`, m.path), 1000)
	}
	sort.SliceStable(all, func(i, j int) bool { return rank(all[i]) < rank(all[j]) })
	return all
}

var templateLine = regexp.MustCompile(`(?m)^\s*([\w-]+: *"?|- )?\{\{`)

// objectFiles returns a file that defines each custom kind, and then one with a sample of each.
func objectFiles(all []manifest) (files []string) {
	isDefined, hasSample := map[string]bool{}, map[string]bool{}
	for _, one := range all {
		if one.kind() != "CustomResourceDefinition" || strings.Contains(one.path, "/templates/") {
			continue
		}
		if match := definedKind.FindStringSubmatch(one.text); match != nil && !isDefined[match[1]] {
			isDefined[match[1]], files = true, lists.WithLast(files, one.path)
		}
	}
	for _, one := range all {
		kind := one.kind()
		if isDefined[kind] && !hasSample[kind] && !templateLine.MatchString(one.text) {
			hasSample[kind], files = true, lists.WithLast(files, one.path)
		}
	}
	return files
}

// subcommands returns the words before the flags of the container that gets this flag.
func subcommands(flag string, all []manifest) []string {
	words := regexp.MustCompile(`args:\s+((?:- [a-z][\w-]*\s+)*)(?:- "?--.*\s+)*?- "?--` +
		regexp.QuoteMeta(flag))
	for _, one := range all {
		if match := words.FindStringSubmatch(one.text); match != nil {
			return strings.Fields(strings.ReplaceAll(match[1], "- ", ""))
		}
	}
	return nil
}

// deployment returns the statements that give a node its flags and variables.
func deployment(source string, all []manifest) string {
	flag, variables := electionFlag.FindStringSubmatch(source), map[string]string{}
	for _, one := range all {
		if flag == nil {
			flag = deployedFlag.FindStringSubmatch(one.text)
		}
		for _, match := range podVariable.FindAllStringSubmatch(one.text, -1) {
			if strings.Contains(source, `"`+match[1]+`"`) {
				variables[match[1]] = match[2]
			}
		}
	}
	words, guess := []string{`"manager"`}, ofStart.untilTried("the manager elects without a flag")
	if flag != nil {
		for _, word := range append(subcommands(flag[1], all), "--"+flag[1]) {
			words = append(words, strconv.Quote(word))
		}
		guess = ofStart.guess("your deployment switches the election on with --%s, and keeps the "+
			"default times", flag[1])
	}
	text := fmt.Sprintf("%s\n// Add the flags and the variables of your deployment here.\n"+
		"os.Args = []string{%s}\n", guess, commas(words))
	for _, name := range lists.SortedKeys(variables) {
		if variables[name] == "name" {
			text += fmt.Sprintf("if host, err := os.Hostname(); err == nil {\nos.Setenv(%q, host)\n}\n",
				name)
		} else {
			text += fmt.Sprintf("os.Setenv(%q, \"default\")\n", name)
		}
	}
	return text
}

func (r *request) operatorText(program *survey.Folder) string {
	all, objects := r.manifests(), ""
	for _, one := range objectFiles(all) {
		objects += fmt.Sprintf("%q,\n", try.Must(filepath.Rel(program.Dir, one)))
	}
	if objects == "" {
		objects = ofStore.guess("the project has no custom resource in YAML; name files with the "+
			"objects that it reconciles") + "\n"
	}
	return fmt.Sprintf(`//go:build %s

package main

import (
"os"

"scrutineer/sim"
)

func scrutineer() {
// These files have the definitions and the objects that the operator reconciles.
sim.UseKubernetes(sim.StoreOptions{Objects: []string{
%s}})
// An operator exits when it loses its Lease or cannot start, and Kubernetes restarts it.
sim.MayExit()
sim.BeforeInit(func(h sim.Host) {
%s})
sim.Main(%q, func(h sim.Host) sim.Node {
go main()
// A node leads while its manager runs a controller or a runnable that needs the election.
return sim.Node{View: func() sim.Object { return sim.Object{"role": sim.Role(sim.Leads())} }}
})
}
`, workspace.BuildTag, objects, deployment(r.project.SourceOf(program), all),
		filepath.Base(r.project.Dir))
}
