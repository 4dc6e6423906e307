// Some refusals say exactly what another build must do. The source cannot tell us whether a run
// meets them, and rewriting each dependency that might need it would take minutes and add states.
// So we try the program, and build it again if it is refused in such a way.

package pipeline

import (
	"strings"

	"scrutineer/advice"
	"scrutineer/lists"
	"scrutineer/rewriter/load"
	"scrutineer/rewriter/query"
	"scrutineer/rewriter/trial"
	"scrutineer/rewriter/try"
)

// Trial is trial.Confined or trial.Run.
type Trial func(program string, steps int) trial.Result

// remedied returns a program whose trial meets no refusal that has a remedy. If a remedy fails, it
// returns the program before it, and the user gets that one's refusal. The program is not final
// if its trial has run out of time, as on a busy machine.
func remedied(p *load.Project, program string, run Trial) (_ string, isFinal bool) {
	const buildsMax = 12
	for count := 1; count < buildsMax; count++ {
		next := load.NewProject(p.Workspace)
		next.Remedies, next.NoSearch = p.Remedies, p.NoSearch
		steps := 600
		if len(p.Foreign) == 0 {
			steps = 0 // Only an initialisation can need a remedy.
		}
		result := run(program, steps)
		if result.IsCutShort {
			return program, false
		} else if !addsRemedy(p, result, &next.Remedies) || nil != try.Catch(func() {
			next.ReadPackages(next.ListPackages())
			program = compile(next, false)
		}) {
			break
		}
		p = next
	}
	return program, true
}

func addsRemedy(p *load.Project, result trial.Result, remedies *load.Remedies) bool {
	refusal := result.Refusal
	path, place := advice.ArgumentIn(refusal, advice.Rewrite),
		advice.ArgumentIn(refusal, advice.Initialising)
	switch code := codeAt(p, place); {
	case p.Listed[path] != nil && !p.IsStandard(path) && !lists.Has(remedies.Rewritten, path):
		remedies.Rewritten = append(remedies.Rewritten, path)
	case strings.Contains(refusal, advice.MixedFiles) && !remedies.NeedsFiles:
		remedies.NeedsFiles = true
	case code != nil && query.IsInitialisation(code) && p.Disabled[code] == "":
		if remedies.Skipped == nil {
			remedies.Skipped = map[string]string{}
		}
		_, remedies.Skipped[place], _ = strings.Cut(refusal, advice.Initialising(place)+": ")
	case result.Differs && p.HasForeignDraws && !remedies.RewritesDraws:
		remedies.RewritesDraws = true
	default:
		return false
	}
	return true
}
