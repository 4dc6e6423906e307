// The rewriter makes ordinary Go run on our scheduler. It type-checks the user's packages, writes a
// changed copy into its own GOPATH, and builds that copy. It never writes into the user's tree.
//
//	rewriter GO SOURCES build FOLDER     builds the node program of a package with an adapter
//	rewriter GO SOURCES debug FOLDER     builds that program for a debugger
//	rewriter GO SOURCES sockets FOLDER   builds it with whole clients; so does debug-sockets
//	rewriter GO SOURCES program FOLDER   builds a package main, for comparison with the original
//	rewriter GO SOURCES draft FOLDER     drafts an adapter; a further word names the election
//	rewriter trial PROGRAM STEPS         tries a node program
//
// After any of the first three verbs, the further word `confined` leaves each trial to the caller.
//
// SOURCES is a GOPATH that contains the runtime. The rewriter prints its answer as one line of JSON,
// or an error on standard error. The script `run` builds and starts it.
//
// The work passes through the packages load (which calls patch), analyse and rewrite. Package
// pipeline drives those steps, and package workspace runs Go.
//
// Package testing/synctest is no alternative, since it hangs on a mutex that is held across a call,
// and cannot show a goroutine's variables. A patched Go runtime would be tied to one release of Go.
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"runtime/debug"
	"strconv"
	"strings"

	"scrutineer/draft"
	"scrutineer/rewriter/load"
	"scrutineer/rewriter/pipeline"
	"scrutineer/rewriter/trial"
	"scrutineer/rewriter/try"
	"scrutineer/rewriter/workspace"
)

func main() {
	debug.SetGCPercent(400)
	if err := try.Catch(run); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run() {
	if len(os.Args) == 4 && os.Args[1] == "trial" {
		result := trial.Run(os.Args[2], try.Must(strconv.Atoi(os.Args[3])))
		try.Check(json.NewEncoder(os.Stdout).Encode(result))
		return
	} else if len(os.Args) < 5 {
		try.Fail("usage: rewriter GO SOURCES build|debug|sockets|program|draft FOLDER")
	}
	verb, answer := os.Args[3], any(nil)
	if verb == "draft" {
		answer = draft.Search(os.Args[4], os.Args[5:], openForDraft, loadForDraft)
	} else {
		answer = program(verb)
	}
	try.Check(json.NewEncoder(os.Stdout).Encode(answer))
}

// program falls back on whole clients if it cannot patch them. That program refuses only searches.
func program(verb string) (path string) {
	runTrial := trial.Run
	if len(os.Args) > 5 && os.Args[5] == "confined" {
		runTrial = trial.Confined
	}
	kind := workspace.Kind{IsForDebugger: strings.HasPrefix(verb, "debug"),
		HasWholeClients: strings.HasSuffix(verb, "sockets")}
	var p *load.Project
	build := func(noSearch string) error {
		p = load.NewProject(workspace.Open(os.Args[1], os.Args[2], os.Args[4], kind))
		p.NoSearch = noSearch
		return try.Catch(func() {
			readAnd(p, nil, func() { path = pipeline.Program(p, verb == "program", runTrial) })
		})
	}
	err := build("")
	if err != nil && p.NamesClient && !kind.HasWholeClients {
		if kind.HasWholeClients = true; p.IsOperator {
			err = build("")
		} else if build(err.Error()) == nil {
			return path
		}
	}
	try.Check(err)
	return path
}

var opened = map[string]*workspace.Workspace{} // A second Open would wait for our own lock.

func openForDraft(folder string) *workspace.Workspace {
	if opened[folder] == nil {
		opened[folder] = workspace.Open(os.Args[1], os.Args[2], folder, workspace.Kind{})
	}
	return opened[folder]
}

func loadForDraft(folder string, others []string) *load.Project {
	p := load.NewProject(openForDraft(folder))
	p.IsForDraft = true
	readAnd(p, others, func() { pipeline.Prepare(p) })
	return p
}

// readAnd reads the project with the packages in the other folders, and then builds it.
func readAnd(p *load.Project, others []string, build func()) {
	err := try.Catch(func() {
		p.ReadPackages(p.WithImports(p.ListPackages(), others))
		build()
	})
	if err != nil && p.Untested != nil {
		try.Fail("%s, which may be why the build fails:\n%v", strings.Join(p.Untested, "; "), err)
	}
	try.Check(err)
}
