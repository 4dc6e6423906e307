// Exits that are no bug. The node is then down, and may start again.

package sim

import (
	"fmt"
	"strings"
	"syscall"

	"scrutineer/disk"
	"scrutineer/sched"
)

// MayExit says that the code ends its process on purpose, by os.Exit, a fatal line of a log or a
// panic, and counts on a restart. It means the exits whose message or place, such as "node.go:57",
// contains one of the texts. Without texts it means each exit, and each panic(err). Call it before
// Main.
func MayExit(texts ...string) {
	if !sched.IsLoading() {
		sched.Refuse("call sim.MayExit before sim.Main")
	}
	sched.MeantExits.All = sched.MeantExits.All || len(texts) == 0
	sched.MeantExits.Texts = append(sched.MeantExits.Texts, texts...)
}

func assumedOfExits() string {
	if sched.MeantExits.All {
		return "each exit is meant (sim.MayExit)"
	} else if texts := sched.MeantExits.Texts; texts != nil {
		quoted := strings.Trim(fmt.Sprintf("%q", texts), "[]")
		return "an exit is meant if it has one of these texts (sim.MayExit): " + quoted
	}
	return ""
}

// A first start that ends for want of a file or an argument is no finding, and no node either.
func refuseEndAtFirstStart() {
	switch l := sched.Live; {
	case l.HasHadTrouble:
	case strings.Contains(l.Panic+l.Exit, syscall.ENOENT.Error()):
		l.Unsupported = l.Panic + l.Exit + "; the disk starts empty, so let the adapter write that file"
	case l.Exit != "":
		l.Unsupported = l.Exit + ", so the process ends in its first start; let the adapter give it " +
			"the arguments and settings that it needs, or call what main would call"
	}
}

var failureRoot = sched.Global{Name: "(a call of the start has failed)",
	Address: &sched.HasStartMetFailure}

func setStartMetFailure(has bool) {
	sched.DropRoot(failureRoot.Name)
	if sched.HasStartMetFailure = has; has {
		sched.Roots = append(sched.Roots, failureRoot)
	}
}

// The machine stays on, so it keeps what the process has not synced.
func (p *program) appendExit(text []byte, done effects) []byte {
	p.disk, p.reportBounds = live.diskText(disk.Loss{}), nil
	text = append(appendMember(text, "exit", sched.Live.Exit), `,"disk":`...)
	return p.appendEffects(append(text, p.disk...), done)
}
