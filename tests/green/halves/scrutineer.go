//go:build scrutineer

package halves

import (
	"time"

	"scrutineer/sim"
)

func scrutineer() {
	order := sim.Setting("order", "owner", "how a node enters a term", "owner", "one_lock",
		"role_first", "vote_last", "acks", "lazy", "two_locks", "sends", "beats", "sleeps", "stays",
		"tells_first", "unsaved")
	kind := sim.Setting("store", "plain", "how a node saves", "plain", "nested", "worker")
	sim.Main("halves", func(h sim.Host) sim.Node {
		store := &Store{kind: kind(), ballot: Ballot{0, -1}, jobs: make(chan Ballot),
			isDone: make(chan Ballot)}
		h.Load(&store.ballot)
		n := &Node{id: h.Me, peers: h.Peers, order: order(), store: store, inbox: make(chan Message),
			role: "follower", term: store.ballot.Term, vote: store.ballot.Vote,
			send: func(to int, m Message) { sim.Send(to, "Node.Receive", m) }}
		sim.Register(n)
		go n.Run()
		if store.kind == "worker" {
			go store.work()
		}
		if n.order == "beats" {
			go func() {
				for range time.Tick(50 * time.Millisecond) {
					n.beat()
				}
			}()
		}
		return sim.Node{Disk: func() any { return store.ballot }, View: func() sim.Object {
			return sim.Object{"role": n.role, "term": n.term, "voted_for": n.vote}
		}}
	})
}
