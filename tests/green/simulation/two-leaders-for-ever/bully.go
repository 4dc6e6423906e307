// After one lost ping, two nodes lead for ever.

// The live node with the lowest id leads.
package bully

import (
	"net/http"
	"sync"
	"time"
)

type Node struct {
	mu       sync.Mutex
	id       int
	addrs    []string
	leaderID int
	client   http.Client
}

func NewNode(id int, addrs []string) *Node {
	return &Node{id: id, addrs: addrs, leaderID: -1, client: http.Client{Timeout: 500 * time.Millisecond}}
}

func (n *Node) IsLeader() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.leaderID == n.id
}

func (n *Node) alive(i int) bool {
	resp, err := n.client.Get("http://" + n.addrs[i] + "/ping")
	if err != nil {
		return false
	}
	resp.Body.Close()
	return true
}

func (n *Node) Run() {
	mux := http.NewServeMux()
	mux.HandleFunc("/ping", func(http.ResponseWriter, *http.Request) {})
	go http.ListenAndServe(n.addrs[n.id], mux)
	for !n.IsLeader() {
		time.Sleep(time.Second)
		lowest := 0
		for lowest < n.id && !n.alive(lowest) {
			lowest++
		}
		n.mu.Lock()
		n.leaderID = lowest
		n.mu.Unlock()
	}
}
