// Package voter forgets its vote in a crash. It wins in the middle of a line.
package voter

import "time"

type Voter struct {
	hasVoted, leads bool
	ask             func() bool
}

func (v *Voter) Run() {
	time.Sleep(time.Second) // first
	if !v.hasVoted {
		motto := "pick" + " me"
		v.hasVoted = true                // stands
		v.leads = v.ask() && motto != "" // wins
	}
}

func (v *Voter) Vote(_ int, granted *bool) {
	*granted, v.hasVoted = !v.hasVoted, true // votes
}
