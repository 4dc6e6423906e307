// A function sends messages of several types. The log has a dummy entry, and a bug: the leader
// commits alone.

package election

import "time"

type Message interface{ isMessage() }
type ask struct{ term, from uint64 }
type grant struct{ term uint64 }

func (ask) isMessage()   {}
func (grant) isMessage() {}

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
		n.send(n.id%3+1, ask{n.term, n.id})
	}
}

func (n *Node) Step(m Message) {
	if a, ok := m.(ask); !ok {
		n.count(m.(grant).term, true)
	} else if n.grant(a.term, a.from) {
		n.send(a.from, grant{a.term})
	}
}

func (n *Node) Propose(command string) {
	n.Log, n.commitIndex = append(n.Log, Entry{n.term, command}), len(n.Log)
	n.save(n.Saved)
}
