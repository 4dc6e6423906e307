// Package election is a correct election over gRPC. It needs no generated code.
package election

import (
	"context"
	"math/rand"
	"net"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// Start serves the peers, and runs elections for ever.
func (n *Node) Start(listener net.Listener) {
	server := grpc.NewServer()
	server.RegisterService(&grpc.ServiceDesc{ServiceName: "Node", HandlerType: (*any)(nil),
		Methods: []grpc.MethodDesc{{MethodName: "Vote", Handler: onVote},
			{MethodName: "Heartbeat", Handler: onHeartbeat}}}, n)
	go server.Serve(listener)
	go n.connectAndElect()
}

func (n *Node) connectAndElect() {
	connections := map[string]*grpc.ClientConn{}
	for _, peer := range n.peers {
		connections[peer], _ = grpc.NewClient(peer,
			grpc.WithTransportCredentials(insecure.NewCredentials()))
	}
	n.elect(func(peer, method string, term int64) bool {
		ctx, cancel := context.WithTimeout(context.Background(), 100*time.Millisecond)
		defer cancel()
		var reply wrapperspb.BoolValue
		err := connections[peer].Invoke(ctx, "/Node/"+method, wrapperspb.Int64(term), &reply)
		return err == nil && reply.Value
	})
}

func onVote(n any, _ context.Context, decode func(any) error, _ grpc.UnaryServerInterceptor,
) (any, error) {
	var term wrapperspb.Int64Value
	err := decode(&term)
	return wrapperspb.Bool(n.(*Node).vote(term.Value)), err
}

func onHeartbeat(n any, _ context.Context, decode func(any) error, _ grpc.UnaryServerInterceptor,
) (any, error) {
	var term wrapperspb.Int64Value
	err := decode(&term)
	n.(*Node).heartbeat(term.Value)
	return wrapperspb.Bool(false), err
}

// A Node grants one vote in each term, to the first request that has a higher term than its own.
type Node struct {
	peers []string

	mu       sync.Mutex
	role     string
	term     int64
	votes    int
	deadline time.Time
}

func (n *Node) become(role string, term int64) {
	n.role, n.term, n.votes = role, term, 0
	n.deadline = time.Now().Add(time.Duration(300+rand.Intn(300)) * time.Millisecond)
}

func (n *Node) vote(term int64) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	isNew := term > n.term
	if isNew {
		n.become("follower", term)
	}
	return isNew
}

func (n *Node) heartbeat(term int64) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if term >= n.term {
		n.become("follower", term)
	}
}

func (n *Node) elect(call func(peer, method string, term int64) bool) {
	for range time.Tick(100 * time.Millisecond) {
		n.mu.Lock()
		if n.role == "leader" {
			for _, peer := range n.peers {
				go call(peer, "Heartbeat", n.term)
			}
		} else if time.Now().After(n.deadline) {
			n.become("candidate", n.term+1)
			for _, peer := range n.peers {
				go func(term int64) { n.count(term, call(peer, "Vote", term)) }(n.term)
			}
		}
		n.mu.Unlock()
	}
}

func (n *Node) count(term int64, isGranted bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if isGranted && n.role == "candidate" && n.term == term {
		if n.votes++; 2*(n.votes+1) > len(n.peers)+1 {
			n.role, n.votes = "leader", 0
		}
	}
}
