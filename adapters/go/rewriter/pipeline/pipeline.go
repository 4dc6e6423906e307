// Package pipeline turns a loaded project into a program. It reuses an earlier program if that was
// built from exactly the same inputs.
package pipeline

import (
	"fmt"
	"os"
	"path/filepath"

	"scrutineer/rewriter/load"
	"scrutineer/rewriter/rewrite"
	"scrutineer/rewriter/try"
	"scrutineer/rewriter/workspace"
)

// Program returns the path of the project's program. A standalone program runs the user's main
// function instead of an adapter.
//
// The file's name identifies its contents, so a new build never replaces a program that a running
// check may start again.
func Program(p *load.Project, isStandalone bool, run Trial) string {
	folder := filepath.Join(p.Dir, "programs")
	program := filepath.Join(folder, workspace.Digest(p.Fingerprint(), fmt.Sprint(isStandalone)))
	if _, err := os.Stat(program); err != nil {
		built, isFinal := compile(p, isStandalone), true
		if !isStandalone {
			built, isFinal = remedied(p, built, run)
		}
		if p.HasCgo || !isFinal {
			// C code may include any header on the machine, which the fingerprint does not cover. Under
			// this other name, the program is never reused.
			program = filepath.Join(folder, workspace.Digest(string(try.Must(os.ReadFile(built)))))
		}
		try.Check(os.Rename(built, program))
	} else if p.IsForDebugger {
		rewrite.CopyDependencies(p) // The debugger shows these copies.
	}
	workspace.Prune(program, 7*workspace.Day)
	return program
}

// Prepare compiles the dependencies, and type-checks the packages that will be rewritten.
func Prepare(p *load.Project) {
	rewrite.CopyDependencies(p)
	p.TypeCheck()
}
