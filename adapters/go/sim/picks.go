// Inputs that a goroutine waits for, beside a store.

package sim

import (
	"context"
	"sort"
	"strings"

	"scrutineer/sched"
)

type pick struct {
	goroutine *sched.Goroutine `state:"-"`
	inputs    []string
	isDue     bool
	chosen    int `state:"-"`
}

var picks = &sched.Site{Where: "an input", Names: []string{"pick", "context"}}

// Pick returns each of the names in some run. No time passes before that, unless the node pauses.
func Pick(names ...string) string { return names[live.pick(context.Background(), true, names)] }

// WaitFor waits for an input that may come at any tick, or never. It returns false if the context
// ends first.
func WaitFor(ctx context.Context, name string) bool {
	return ctx.Err() == nil && live.pick(ctx, false, []string{name}) == 0
}

const ownInputs = " begin wake resume jitter send write timeout heartbeat fail expire "

// pick returns the place of the name that has come; -1 if none has.
func (l *life) pick(ctx context.Context, isDue bool, names []string) int {
	if !hasTicks() || sched.IsLoading() {
		sched.Refuse("only a node with a store can wait for an input")
	}
	p := &pick{goroutine: sched.Me(), isDue: isDue, chosen: -1}
	for _, name := range names {
		if head, _, _ := strings.Cut(name, "_"); strings.Contains(ownInputs, " "+head+" ") {
			sched.Refuse("the runtime has an input " + head + " of its own; choose another name")
		}
		input := name
		for k := 1; l.pickWith(input) != nil; k++ {
			input = numbered(name, k)
		}
		p.inputs = append(p.inputs, input)
	}
	l.picks = append(l.picks, p)
	frame := sched.Enter()
	defer frame.Leave()
	frame.At(picks, p, &ctx)
	sched.AwaitInput(strings.Join(names, " or "), ctx.Done())
	l.picks = sched.Without(l.picks, p)
	return p.chosen
}

func (p *pick) placeOf(input string) int {
	for place, one := range p.inputs {
		if one == input {
			return place
		}
	}
	return -1
}

func (l *life) pickWith(input string) *pick {
	for _, p := range l.picks {
		if p.placeOf(input) >= 0 {
			return p
		}
	}
	return nil
}

func (l *life) pickInputs(areDue bool) []string {
	all := []string{}
	for _, p := range l.picks {
		if p.isDue == areDue {
			all = append(all, p.inputs...)
		}
	}
	sort.Strings(all)
	return all
}

func (p *pick) take(input string) {
	p.chosen = p.placeOf(input)
	p.goroutine.Wake("woken by " + input)
}
