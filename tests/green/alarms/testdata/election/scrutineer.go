//go:build scrutineer

//scrutineer:logger example.com/library/diary

package election

import (
	"os"
	"time"

	"scrutineer/sim"
)

func (n *Node) standThroughHelper() { n.stand() }

func twice(f func()) { f(); f() }

func wrap(way string) {
	switch original := (*Node).stand; way {
	case "call":
		sim.Replace((*Node).stand, func(n *Node) { n.stand() })
	case "helper":
		sim.Replace((*Node).stand, (*Node).standThroughHelper)
	case "variable":
		sim.Replace((*Node).stand, func(n *Node) { original(n) })
	case "interface":
		sim.Replace((*Node).stand, func(n *Node) { interface{ stand() }(n).stand() })
	case "value":
		sim.Replace((*Node).wait, func(n *Node) { twice(n.wait) })
	case "defer":
		sim.Replace((*Node).Take, func(n *Node, m Note) { defer n.Take(m) })
	case "go":
		sim.Replace((*Node).Run, func(n *Node) { go n.Run() })
	case "forgets_vote":
		sim.Replace((*Node).stand, func(n *Node) { n.stand(); n.kept.Vote = -1 })
	case "leads_at_once": // the call of Run below must still reach this
		sim.Replace((*Node).Run, func(n *Node) { n.role, n.kept.Term = "leader", 1; n.Run() })
	}
}

// mount returns the Disk. `place` is none, struct, bytes or file.
func (n *Node) mount(h sim.Host, place, format string) func() any {
	var saved []byte
	n.save = func(k *Kept) {
		if place != "none" {
			k.VotedAt = time.Now()
		}
		if place == "bytes" {
			saved = encode(format, *k)
		} else if place == "file" {
			_ = os.WriteFile("next", encode(format, *k), 0o600)
			_ = os.Rename("next", "kept")
		}
	}
	if place == "none" || place == "struct" {
		h.Load(&n.kept)
		return func() any { return n.kept }
	}
	text, _ := os.ReadFile("kept")
	if h.Load(&saved); len(text)+len(saved) > 0 {
		var err error
		if n.kept, err = decode(format, append(text, saved...)); err != nil {
			panic(err)
		}
	}
	return func() any { return saved }
}

func scrutineer() {
	sim.Assume("the program is <" + os.Args[0] + ">")
	sim.Main("election", func(h sim.Host) sim.Node {
		wrap(os.Getenv("WRAP"))
		n := &Node{me: h.Me, size: h.N, kept: Kept{Vote: -1}, role: "follower"}
		n.send = func(to int, m Note) { sim.Send(to, "Node.Take", m) }
		disk := n.mount(h, os.Getenv("PLACE"), os.Getenv("FORMAT"))
		if forgets[os.Getenv("FORGETS")](time.Since(n.kept.VotedAt)) {
			n.kept.Vote = -1
		}
		n.wait()
		sim.Register(n)
		go n.Run()
		return sim.Node{Disk: disk, View: func() sim.Object {
			return sim.Object{"role": n.role, "term": n.kept.Term, "voted_for": n.kept.Vote}
		}}
	}, "forgets")
}
