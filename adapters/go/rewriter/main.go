// The rewriter makes ordinary Go run on package sched. It type-checks the user's packages, writes a
// changed copy into a GOPATH of its own, and builds that. The user's tree is only read.
//
//	rewriter GO SOURCES build FOLDER     the node program of the package, which has an adapter
//	rewriter GO SOURCES debug FOLDER     the same for a debugger
//	rewriter GO SOURCES program FOLDER   package main as it is, for comparing it with the original
//	rewriter GO SOURCES draft FOLDER     the text of an adapter
//
// SOURCES is a GOPATH with the runtime. The answer is one JSON string, or a text on standard error.
// The script `run` starts this program, and tells a failure of the cache from one of the code.
//
// Each rule has examples above it: some code, then `=>` and a part of what the code becomes. They
// leave out line directives, and `...` leaves out more. examples_test.go runs them all.
//
// Rejected: testing/synctest, which hangs on a mutex that is held across a call, and shows no
// variables; a patched runtime, which is tied to one release of Go.
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"runtime/debug"
	"strings"

	"scrutineer/draft"
	"scrutineer/rewriter/build"
	"scrutineer/rewriter/load"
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
	if len(os.Args) != 5 {
		try.Fail("usage: rewriter GO SOURCES build|debug|program|draft FOLDER")
	}
	verb, answer := os.Args[3], ""
	p := load.NewProject(workspace.Open(os.Args[1], os.Args[2], os.Args[4], verb == "debug"))
	err := try.Catch(func() {
		p.ReadPackages(p.ListPackages())
		if verb == "draft" {
			build.Prepare(p)
			answer = draft.Adapter(p)
		} else {
			answer = build.Program(p, verb == "program")
		}
	})
	if err != nil && p.Untested != nil {
		try.Fail("%s, which may be why the build fails:\n%v", strings.Join(p.Untested, "; "), err)
	}
	try.Check(err)
	try.Check(json.NewEncoder(os.Stdout).Encode(answer))
}
