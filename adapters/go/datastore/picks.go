// A goroutine of a node with a store may wait for an input that it names itself.

package datastore

import (
	"context"
	"sort"
	"strings"

	"scrutineer/lists"
	"scrutineer/program"
	"scrutineer/random"
	"scrutineer/sched"
	"scrutineer/step"
)

// A pick is one of these waits. States contain the names of the fields.
type pick struct {
	goroutine *sched.Goroutine `state:"-"`
	inputs    []string
	isDue     bool
	chosen    int `state:"-"`
}

var picks = &program.Site{Where: "an input", Names: []string{"pick", "context"}}

var ownInputs = strings.Fields("begin wake resume jitter send write timeout heartbeat fail expire")

// AwaitInput waits for one of the named inputs, and returns its index. It returns -1 if the context
// ends first. If the inputs are due, no time passes before one comes, unless the node pauses.
func AwaitInput(ctx context.Context, isDue bool, names []string) int {
	if !IsInUse() || sched.IsLoading() {
		sched.Refuse("only a node with a store can wait for an input")
	}
	if isDue && program.Build.HasWholeClients { // Real timers leave no input due.
		return int(random.Entropy(0) % uint64(len(names)))
	}
	p := &pick{goroutine: sched.Me(), isDue: isDue, chosen: -1}
	for _, name := range names {
		if head, _ := step.SplitInput(name); lists.Has(ownInputs, head) {
			sched.Refuse("the runtime has an input " + head + " of its own; choose another name")
		}
		input := name
		for k := 1; pickWith(input) != nil; k++ {
			input = step.NumberedInput(name, k)
		}
		p.inputs = append(p.inputs, input)
	}
	live.picks = append(live.picks, p)
	frame := sched.Enter()
	defer frame.Leave()
	frame.At(picks, p, &ctx)
	sched.AwaitInput(strings.Join(names, " or "), ctx.Done())
	live.picks = lists.Without(live.picks, p)
	return p.chosen
}

func pickWith(input string) *pick {
	for _, p := range live.picks {
		if lists.Has(p.inputs, input) {
			return p
		}
	}
	return nil
}

// AwaitedInputs returns the sorted inputs that goroutines wait for.
func AwaitedInputs() (optional, due []string) {
	if len(live.picks) == 0 {
		return nil, nil
	}
	for _, p := range live.picks {
		if p.isDue {
			due = append(due, p.inputs...)
		} else {
			optional = append(optional, p.inputs...)
		}
	}
	sort.Strings(optional)
	sort.Strings(due)
	return optional, due
}

// TakeInput wakes the goroutine that waits for this input, and reports whether there is one.
func TakeInput(input string) bool {
	p := pickWith(input)
	if p != nil {
		p.chosen = lists.Index(p.inputs, input)
		p.goroutine.Wake("woken by " + input)
	}
	return p != nil
}
