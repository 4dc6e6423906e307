// What the report lists under "rests on".

package sim

import (
	"strings"

	"scrutineer/choice"
	"scrutineer/disk"
	"scrutineer/loggers"
	"scrutineer/sched"
)

var assumptions []string

// Assume adds to that list. Call it before Main.
func Assume(text string) { assumptions = append(assumptions, text) }

func (p *program) assumptions() []string {
	all, build := append([]string(nil), assumptions...), sched.Build
	add := func(applies bool, text string) {
		if applies {
			all = append(all, text)
		}
	}
	all = append(all, choice.Assumptions(hasTicks())...)
	if hasTicks() {
		all = append(all,
			"the code reads its clock only at whole ticks of "+tickText(),
			"the code does not depend on how the sum of a duration and a timestamp older than "+
				sched.Memory.String()+" compares with a later timestamp, once both are that old",
			"the store takes each call in one step, never loses a write, and drops a key on time")
		all = append(all, played.assumptions()...)
	}
	all = append(all,
		"the code does not depend on which slices share an array, or on what a pending defer "+
			"has evaluated")
	add(assumedOfExits() != "", assumedOfExits())
	add(build.HasFiles, "a write that fails writes nothing")
	add(!sched.IsClockExact, "a timeout is a long pause, after which short timers fire first")
	add(build.HasServers,
		"a handler does not learn that its caller has gone, and TLS refuses nobody")
	add(build.HasFiles && !disk.LosesPower,
		"a crash keeps all that was written to files, synced or not (power_loss=true drops that)")
	add(disk.LosesPower, "a loss of power drops all data that is not synced or none, no write is "+
		"torn, and what a restart finds counts as synced")
	leftOut := p.leaveOut[:len(p.leaveOut):len(p.leaveOut)]
	for _, path := range loggers.Declared {
		leftOut = append(leftOut, "package "+path)
	}
	for _, one := range sched.Packages {
		if loggers.Has(one.Path, true) {
			leftOut = append(leftOut, "package "+one.Path)
		}
	}
	add(len(leftOut) > 0,
		"the code does not depend on what is left out: "+strings.Join(leftOut, ", "))
	add(build.Foreign != "", "these packages run as they are, and use no goroutine or clock that "+
		"matters: "+build.Foreign)
	add(build.SharedIDs != "", "no id comes from the random globals of these packages, which all "+
		"nodes share unless //scrutineer:rewrite names them: "+build.SharedIDs)
	add(build.HasOtherVersions, "the dependencies in the GOPATH behave as the versions in go.mod, "+
		"which are not installed")
	return all
}
