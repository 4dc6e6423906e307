// A function sends the messages. The log has a dummy entry, and a bug: the leader commits alone.

package election

import "time"

type Message struct {
	Term, From uint64
	IsGrant    bool
}

type Entry struct {
	Term    uint64
	Command string
}

type Saved struct{ Log []Entry }

type Node struct {
	ballot
	Saved
	commitIndex int
	send        func(uint64, Message)
	save        func(Saved)
}

func NewNode(id uint64, send func(to uint64, m Message), saved Saved, save func(Saved)) *Node {
	if saved.Log == nil {
		saved.Log = []Entry{{}}
	}
	return &Node{ballot: ballot{id: id}, Saved: saved, send: send, save: save}
}

func (n *Node) Run() {
	for range time.Tick(time.Second) {
		n.stand()
		n.send(n.id%3+1, Message{n.term, n.id, false})
		n.send((n.id+1)%3+1, Message{n.term, n.id, false})
	}
}

func (n *Node) Step(m Message) {
	if m.IsGrant {
		n.count(m.Term, true)
	} else if n.grant(m.Term, m.From) {
		n.send(m.From, Message{m.Term, n.id, true})
	}
}

func (n *Node) Propose(command string) {
	n.Log, n.commitIndex = append(n.Log, Entry{n.term, command}), len(n.Log)
	n.save(n.Saved)
}
