// The numbers of a step's choices. On the wire, the further choices (see sched/delays.go) follow
// the others. So their numbers are known only once the step has run in the usual way.

package sim

import "scrutineer/sched"

// usualWay returns a hash of the history and the request, but for its choice.
func (p *program) usualWay(r *request) uint64 { return mixed(p.way, r.usualHash) }

// rememberChoices saves the run by which withOwnChoice would count them.
func (p *program) rememberChoices(r *request, step sched.Step) {
	if r.Choice == 0 && r.furtherChoice == 0 && step.Choices+step.FurtherChoices > 0 {
		p.firstChoices[p.usualWay(r)] = step.Choices
	}
}

// withOwnChoice returns the request with the number that its choice has in its own row.
func (p *program) withOwnChoice(r *request) *request {
	if r.Choice == 0 || r.Type == "start" {
		return r
	}
	own := *r
	count, isKnown := p.firstChoices[p.usualWay(r)]
	if own.Choice = 0; !isKnown {
		p.apply(&own, true, false)
		count = sched.Live.Choices
		p.firstChoices[p.usualWay(r)] = count
		p.replay(p.history)
	}
	if r.Choice <= count {
		return r
	}
	own.furtherChoice = r.Choice - count
	return &own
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

func init() { sched.Observe = func() string { return live.observed() } }
