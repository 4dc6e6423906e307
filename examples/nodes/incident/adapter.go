// The adapter that makes election.go a node program.

package main

import "sort"

func main() {
	Serve(Program{
		Name:     "incident",
		Sentence: "a home-made Raft in Go elects at most one leader in each term",
		Settings: map[string]Setting{"election": {
			Default:  SplitBrain,
			Choices:  []string{string(SplitBrain), string(WriteUpFix), string(Correct)},
			Sentence: "lead without votes, collect them as the write-up proposes, or follow Raft",
		}},
		Start: start,
	})
}

type adapter struct{ *Server }

func start(host *Host) Adapter {
	var stored Durable
	host.Load(&stored)
	return adapter{NewServer(host.Name, host.Peers(), Version(host.Word("election")), host, stored)}
}

func (a adapter) Input(name string) {
	if name == "timeout" {
		a.StartElection()
	} else {
		a.SendHeartbeats()
	}
}

func (a adapter) Deliver(src string, body Body) {
	var message Message
	body.Decode(&message)
	a.Receive(src, message)
}

func (a adapter) Report() Report {
	timer := "timeout"
	if a.role == "leader" {
		timer = "heartbeat"
	}
	votes := []string{}
	for voter := range a.votes {
		votes = append(votes, voter)
	}
	sort.Strings(votes)
	view := Object{
		"role": a.role, "term": a.Term, "voted_for": NameOrNull(a.VotedFor), "votes": votes,
	}
	return Report{State: Dump(a.Server), View: view, Inputs: []string{timer}}
}
