package main

import (
	"context"
	"fmt"
	"net"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/status"

	"standins/grpc/pb"
)

func serveAt(address string) (*grpc.Server, string) {
	listener, _ := net.Listen("tcp", address)
	server := grpc.NewServer()
	pb.RegisterEchoServer(server, echo{})
	go server.Serve(listener)
	return server, listener.Addr().String()
}

// reaches reports whether the channel gets into the state in time.
func reaches(cc *grpc.ClientConn, wanted connectivity.State, limit time.Duration) bool {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	for now := cc.GetState(); now != wanted; now = cc.GetState() {
		if !cc.WaitForStateChange(ctx, now) {
			return false
		}
	}
	return true
}

// states follows channels while their server stops and returns.
func states() {
	const short, long = 300 * time.Millisecond, 20 * time.Second
	server, address := serveAt("127.0.0.1:0")
	cc, _ := grpc.Dial(address, grpc.WithInsecure())
	call := func(limit time.Duration, options ...grpc.CallOption) {
		ctx, cancel := context.WithTimeout(context.Background(), limit)
		defer cancel()
		_, err := pb.NewEchoClient(cc).Say(ctx, &pb.Note{}, options...)
		fmt.Println("call", status.Code(err))
	}
	fmt.Println("ready", reaches(cc, connectivity.Ready, long))
	server.Stop()
	fmt.Println("changes", cc.WaitForStateChange(context.Background(), connectivity.Ready))
	fmt.Println("dials by itself", reaches(cc, connectivity.TransientFailure, short))
	call(long)
	fmt.Println("fails", reaches(cc, connectivity.TransientFailure, long))
	call(short, grpc.WaitForReady(true))
	for _, option := range []grpc.DialOption{grpc.WithTimeout(short),
		grpc.FailOnNonTempDialError(true)} {
		_, err := grpc.Dial(address, grpc.WithInsecure(), grpc.WithBlock(), option)
		fmt.Println(strings.ReplaceAll(fmt.Sprint(err), address, "ADDRESS"))
	}

	returned := make(chan *grpc.Server, 1)
	time.AfterFunc(short, func() {
		server, _ := serveAt(address)
		returned <- server
	})
	other, err := grpc.Dial(address, grpc.WithInsecure(), grpc.WithBlock())
	fmt.Println(err, len(returned), other.GetState(), reaches(cc, connectivity.Ready, long))
	call(long, grpc.WaitForReady(true))
	time.AfterFunc(short, func() { _ = other.Close() })
	fmt.Println("closed", reaches(other, connectivity.Shutdown, long), cc.Close())
	(<-returned).Stop()
}
