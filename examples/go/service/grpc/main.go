// One node that talks gRPC: FOLDER OWN_ADDRESS PEER_ADDRESS...
package main

import (
	"context"
	"log"
	"math/rand"
	"net"
	"os"
	"time"

	"google.golang.org/grpc"

	"example.com/service/grpc/pb"
	"example.com/service/internal/election"
)

func main() {
	if len(os.Args) < 3 {
		log.Fatalf("usage: %s FOLDER OWN_ADDRESS PEER_ADDRESS...", os.Args[0])
	}
	rand.Seed(time.Now().UnixNano())
	start(os.Args[1], os.Args[2], os.Args[3:])
	select {}
}

func start(folder, address string, others []string) *election.Node {
	var peers []election.Peer
	for _, other := range others {
		connection, err := grpc.Dial(other, grpc.WithInsecure())
		if err != nil {
			log.Fatal(err)
		}
		peers = append(peers, peer{pb.NewElectionClient(connection)})
	}
	listener, err := net.Listen("tcp", address)
	if err != nil {
		log.Fatal(err)
	}
	node := election.Start(address, peers, folder)
	server := grpc.NewServer()
	pb.RegisterElectionServer(server, service{node})
	go func() { log.Fatal(server.Serve(listener)) }()
	return node
}

type service struct{ node *election.Node }

func (s service) Vote(ctx context.Context, r *pb.Request) (*pb.Reply, error) {
	return toWire(s.node.Vote(ctx, election.Request{Term: int(r.Term), From: r.From}))
}

func (s service) Heartbeat(ctx context.Context, r *pb.Request) (*pb.Reply, error) {
	return toWire(s.node.Heartbeat(ctx, election.Request{Term: int(r.Term), From: r.From}))
}

func toWire(reply election.Reply, err error) (*pb.Reply, error) {
	return &pb.Reply{Term: int64(reply.Term), Granted: reply.Granted}, err
}

type peer struct{ client pb.ElectionClient }

func (p peer) Vote(ctx context.Context, r election.Request) (election.Reply, error) {
	return fromWire(p.client.Vote(ctx, &pb.Request{Term: int64(r.Term), From: r.From}))
}

func (p peer) Heartbeat(ctx context.Context, r election.Request) (election.Reply, error) {
	return fromWire(p.client.Heartbeat(ctx, &pb.Request{Term: int64(r.Term), From: r.From}))
}

func fromWire(reply *pb.Reply, err error) (election.Reply, error) {
	return election.Reply{Term: int(reply.GetTerm()), Granted: reply.GetGranted()}, err
}
