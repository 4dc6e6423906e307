// Tokens and jitter on the wire. sched/chance.go has the draws.

package sim

import (
	"strconv"
	"strings"

	"scrutineer/sched"
)

func (p *program) takeTimeAndChance(r *request) {
	if sched.UseEdition(r.Edition); p.servers > 0 {
		sched.Nodes = p.servers
	}
	if hasTicks() {
		p.takeMemory()
	}
}

func appendTokens(text []byte, done effects) []byte {
	var all []Object
	for _, t := range done.Tokens {
		if texts := t.Texts(); texts != nil {
			all = append(all, Object{"number": t.Number, "texts": texts})
		}
	}
	if all == nil {
		return text
	}
	return appendMember(append(text, ','), "tokens", all)
}

func jitterInputs() (all []string) {
	for value := 0; value < sched.JitterValues(); value++ {
		all = append(all, numbered("jitter", value))
	}
	if unsent != nil {
		all = append(all, "send")
	}
	return all
}

func takeJitter(input string) {
	if name, number, _ := strings.Cut(input, "_"); name == "jitter" {
		place, err := strconv.Atoi(number)
		if err != nil {
			place = 1
		}
		sched.TakeJitter(place - 1)
	}
}

// unsent has what the code has sent during a tick, whose answer cannot carry it.
var unsent []sentMessage

var unsentRoot = sched.Global{Name: "(unsent)", Address: &unsent}

func init() { sched.AtStart(func() { unsent = nil }) }

// tick moves the clock. A draw takes no time, and a pause there would add to the pause at the timer
// that it sets. So an open draw first takes its last value.
func (l *life) tick() {
	const drawsMax = 100 // the code may draw until it likes the value
	if sched.JitterValues() > 0 {
		l.prepareStep()
		for k := 0; k < drawsMax && sched.JitterValues() > 0 && !sched.Live.IsOver(); k++ {
			sched.TakeJitter(sched.JitterValues() - 1)
			sched.Settle()
		}
		l.endDiskStep()
		if unsent, l.sent, l.crashPoints = l.sent, nil, nil; unsent != nil {
			sched.Roots = append(sched.Roots, unsentRoot)
		}
	}
	sched.Live.Now += sched.Tick
	sched.Outside(sched.SkipIdleRounds)
	l.fitMemory(sched.Tick)
}

// sendUnsent comes first in the next step. The input `send` does nothing else.
func (l *life) sendUnsent() {
	if unsent != nil {
		l.sent, unsent = unsent, nil
		sched.DropRoot(unsentRoot.Name)
	}
}
