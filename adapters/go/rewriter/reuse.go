// Even with nothing to compile, Go takes a second to see that. So the last program serves again if
// all that it was made from is unchanged.

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// note adds to what the program is made from. The rewriter and the runtime need no note, since
// each version of them has its own workspaces.
func (w *workspace) note(values ...any) { fmt.Fprintf(w.inputs, "%q\n", values) }

// fingerprint returns "" for a program with cgo, which may read any header of the machine.
func (p *project) fingerprint(isProgram bool) string {
	for _, one := range p.listed {
		if !one.Standard && len(one.CgoFiles) > 0 {
			return ""
		}
	}
	directives, hasNewTimers := p.debugDirectives()
	p.note(p.typed, directives,
		fmt.Sprint(isProgram, hasNewTimers, p.hasOtherVersions, p.findsImportPaths()))
	return fmt.Sprintf("%x", p.inputs.Sum(nil))
}

// program returns the path of the program, and builds it if need be.
func (p *project) program(isProgram bool) string {
	fingerprint, record := p.fingerprint(isProgram), filepath.Join(p.path, "made-from")
	last, _ := os.ReadFile(record) // there is none before the first build
	madeFrom, program, _ := strings.Cut(string(last), " ")
	if _, err := os.Stat(program); err != nil || fingerprint == "" || madeFrom != fingerprint {
		p.typeCheck()
		program = p.build(isProgram)
		p.writeWhole(record, fingerprint+" "+program)
	}
	prune(filepath.Dir(program), 7*day, program)
	return program
}
