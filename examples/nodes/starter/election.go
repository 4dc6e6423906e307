// A node program for Scrutineer: a small election, behind an adapter.
//
//	go build -o node node.go  # add wire.go, if that is a file of its own
//	scrutineer check --node ./node --set max_crashes=1
//
// Replace the type election, at the end of this file, with your own code.

package main

// Your part begins here.

func main() {
	Serve(Program{Name: "my-election", Start: startElection, CrashAtWrites: true})
}

// stored is what survives a crash.
type stored struct {
	Term     uint64 `json:"term"`
	VotedFor string `json:"voted_for"`
}

type message struct {
	Type string `json:"type"`
	Term uint64 `json:"term"`
}

type election struct {
	stored
	host  *Host
	role  string
	votes map[string]bool
}

func startElection(host *Host) Adapter {
	e := &election{host: host, role: "follower"}
	host.Load(&e.stored)
	return e
}

// Input is called when a timer fires. Report says which timers run.
func (e *election) Input(name string) {
	kind := "Heartbeat"
	if name == "timeout" {
		kind = "RequestVote"
		e.Term++
		e.role, e.VotedFor, e.votes = "candidate", e.host.Name, map[string]bool{}
		e.host.Store(e.stored)
		e.count(e.host.Name)
	}
	for _, peer := range e.host.Peers() {
		e.host.Send(peer, message{kind, e.Term})
	}
}

// Deliver is called when a message arrives.
func (e *election) Deliver(src string, body Body) {
	var m message
	body.Decode(&m)
	if m.Term > e.Term {
		e.Term, e.VotedFor, e.role, e.votes = m.Term, "", "follower", nil
		e.host.Store(e.stored)
	}
	switch {
	case m.Term < e.Term: // stale
	case m.Type == "RequestVote" && (e.VotedFor == "" || e.VotedFor == src):
		e.VotedFor = src
		e.host.Store(e.stored)
		e.host.Send(src, message{"Vote", e.Term})
	case m.Type == "Vote" && e.role == "candidate":
		e.count(src)
	case m.Type == "Heartbeat":
		e.role, e.votes = "follower", nil
	}
}

func (e *election) count(voter string) {
	e.votes[voter] = true
	if len(e.votes) > len(e.host.Nodes)/2 {
		e.role, e.votes = "leader", nil
	}
}

// Report shows the node to Scrutineer. Raft's properties read role, term and voted_for.
func (e *election) Report() Report {
	timer := "timeout"
	if e.role == "leader" {
		timer = "heartbeat"
	}
	return Report{
		State:  Dump(e),
		View:   Object{"role": e.role, "term": e.Term, "voted_for": NameOrNull(e.VotedFor)},
		Inputs: []string{timer},
	}
}
