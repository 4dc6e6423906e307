// The numbers of a step's choices. On the wire, each group of them follows the one before (see
// package choice). So their numbers are known only once the step has run in the usual way.

package sim

import (
	"strconv"

	"scrutineer/choice"
	"scrutineer/sched"
)

// usualWay returns a hash of the history and the request, but for its choice.
func (p *program) usualWay(r *request) uint64 { return mixed(p.way, r.usualHash) }

// rememberChoices saves the run by which withOwnChoice would count them.
func (p *program) rememberChoices(r *request, step sched.Step) {
	if r.Choice == 0 && step.Choices.Counts.Offered() > 0 {
		p.choices[p.usualWay(r)] = step.Choices.Counts
	}
}

// withOwnChoice returns the request with the preemption that its number means.
func (p *program) withOwnChoice(r *request) *request {
	if r.Choice == 0 {
		return r
	}
	own := *r
	if r.Type == "start" {
		own.preemption = choice.Way{Group: choice.StartOrder.Group(), Number: r.Choice}
		return &own
	}
	counts, isKnown := p.choices[p.usualWay(r)]
	if !isKnown {
		p.apply(&own, true, false)
		counts = sched.Live.Choices.Counts
		p.choices[p.usualWay(r)] = counts
		p.replay(p.history)
	}
	own.preemption = counts.Way(r.Choice)
	return &own
}

func appendChoices(text []byte, step *choice.Step) []byte {
	if count := step.Counts.Offered(); count > 0 {
		text = strconv.AppendInt(append(text, `,"choices":`...), int64(count), 10)
	}
	if step.Fixed == nil {
		return text
	}
	text = append(text, `,"fixed":[`...)
	for _, one := range step.Fixed {
		text = append(sched.AppendText(text, one), ',')
	}
	return closed(text, ']')
}

// observed must not end the life, since the node may be in the middle of a change.
func (l *life) observed() string {
	life := sched.Live
	defer func(before string) { life.Unsupported = before }(life.Unsupported)
	if l.View == nil {
		return ""
	}
	return l.view().text + string(l.ownDiskText())
}

func init() {
	sched.Observe = func() string { return live.observed() }
	sched.TakesCalls = func() bool {
		return len(live.services)+len(live.ports) > 0 || live.Write != nil
	}
}
