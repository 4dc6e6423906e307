//go:build scrutineer

package main

import (
	"context"
	"net"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

func method(name string, serve func(int64, *bool) error) grpc.MethodDesc {
	return grpc.MethodDesc{MethodName: name, Handler: func(_ any, _ context.Context,
		decode func(any) error, _ grpc.UnaryServerInterceptor) (any, error) {
		term, reply := new(wrapperspb.Int64Value), new(wrapperspb.BoolValue)
		_ = decode(term)
		return reply, serve(term.Value, &reply.Value)
	}}
}

func (n *Node) serve(listener net.Listener) {
	server := grpc.NewServer()
	server.RegisterService(&grpc.ServiceDesc{ServiceName: "Node", HandlerType: (*any)(nil),
		Methods: []grpc.MethodDesc{method("Vote", n.Vote), method("Heartbeat", n.Heartbeat)}}, n)
	go server.Serve(listener)
}

func invoke(cc *grpc.ClientConn, method string, term int64) bool {
	ctx, cancel := context.WithTimeout(context.Background(), 100*time.Millisecond)
	defer cancel()
	var reply wrapperspb.BoolValue
	return cc.Invoke(ctx, "/Node/"+method, wrapperspb.Int64(term), &reply) == nil && reply.Value
}

func init() {
	cases["blocking dial"] = func(n *Node, listener net.Listener) transport {
		n.serve(listener)
		var channels sync.Map
		connect := func(peer string) {
			cc, _ := grpc.Dial(peer, grpc.WithInsecure(), grpc.WithBlock())
			channels.Store(peer, cc)
		}
		for _, peer := range n.peers {
			if isFixed {
				go connect(peer)
			} else {
				connect(peer)
			}
		}
		return func(peer, method string, term int64) (isGranted, hasLeft bool) {
			cc, isThere := channels.Load(peer)
			return isThere && invoke(cc.(*grpc.ClientConn), method, term), false
		}
	}
	cases["failure means left"] = func(n *Node, listener net.Listener) transport {
		n.serve(listener)
		channels := map[string]*grpc.ClientConn{}
		for _, peer := range n.peers {
			channels[peer], _ = grpc.Dial(peer, grpc.WithInsecure())
		}
		return func(peer, method string, term int64) (isGranted, hasLeft bool) {
			if channels[peer].GetState() == connectivity.TransientFailure {
				return false, !isFixed
			}
			return invoke(channels[peer], method, term), false
		}
	}
}
