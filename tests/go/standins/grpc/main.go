// Unary calls on loopback through generated stubs, with their metadata and their statuses.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/encoding"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"standins/events/outside"
	"standins/grpc/pb"
)

// The codec of Debian 12's gRPC may be older than these stubs.
type codec struct{}

func (codec) Name() string                       { return "proto" }
func (codec) Marshal(m any) ([]byte, error)      { return proto.Marshal(m.(proto.Message)) }
func (codec) Unmarshal(data []byte, m any) error { return proto.Unmarshal(data, m.(proto.Message)) }

type echo struct {
	pb.UnimplementedEchoServer
	begun, mayEnd chan bool
}

func (e echo) Say(ctx context.Context, note *pb.Note) (*pb.Note, error) {
	switch note.Text {
	case "status":
		return note, status.Error(codes.FailedPrecondition, "not the leader")
	case "error":
		return nil, errors.New("plain")
	case "wait":
		e.begun <- true
		<-e.mayEnd
	case "context":
		md, _ := metadata.FromIncomingContext(ctx)
		from, _ := peer.FromContext(ctx)
		method, _ := grpc.Method(ctx)
		_, hasDeadline := ctx.Deadline()
		fmt.Println(md.Get("id"), from.Addr.(*net.TCPAddr).IP, method, hasDeadline,
			grpc.SetHeader(ctx, metadata.Pairs("h", "1")), grpc.SetTrailer(ctx, metadata.Pairs("t", "2")))
	}
	return note, nil
}

func atServer(name string) grpc.UnaryServerInterceptor {
	return func(ctx context.Context, args any, i *grpc.UnaryServerInfo, next grpc.UnaryHandler,
	) (any, error) {
		if args.(*pb.Note).Text == "context" {
			fmt.Println("server", name, i.FullMethod)
		}
		return next(ctx, args)
	}
}

func atClient(name string) grpc.UnaryClientInterceptor {
	return func(ctx context.Context, method string, args, reply any, cc *grpc.ClientConn,
		next grpc.UnaryInvoker, options ...grpc.CallOption) error {
		ctx = metadata.AppendToOutgoingContext(ctx, "id", name)
		return next(ctx, method, args, reply, cc, options...)
	}
}

func show(note *pb.Note, err error) { fmt.Println(note.GetText(), status.Code(err), err) }

func main() {
	marshalMaps()
	encoding.RegisterCodec(codec{})
	states()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		log.Fatal(err)
	}
	server := grpc.NewServer(grpc.ChainUnaryInterceptor(atServer("b"), atServer("c")),
		grpc.UnaryInterceptor(atServer("a")), grpc.MaxRecvMsgSize(1<<20))
	service := echo{begun: make(chan bool, 9), mayEnd: make(chan bool)}
	pb.RegisterEchoServer(server, service)
	ended := make(chan error)
	go func() { ended <- server.Serve(listener) }()
	cc, err := grpc.Dial("passthrough:///"+listener.Addr().String(), grpc.WithInsecure(),
		grpc.WithBlock(), grpc.WithChainUnaryInterceptor(atClient("b")),
		grpc.WithUnaryInterceptor(atClient("a")))
	fmt.Println(err, cc.GetState())
	client, always := pb.NewEchoClient(cc), context.Background()

	sent := &pb.Note{Text: "é", Parts: []*pb.Note{{Kind: &pb.Note_Vote{}}, {}},
		Labels: map[string][]byte{"b": {0xff}, "a": nil}, Kind: &pb.Note_Term{Term: -3}}
	reply := &pb.Note{Labels: map[string][]byte{"old": nil}}
	fmt.Println(cc.Invoke(always, "/pb.Echo/Say", sent, reply), proto.Equal(sent, reply))
	show(client.Say(always, &pb.Note{Text: "status"}))
	show(client.Say(always, &pb.Note{Text: "error"}))
	show(reply, cc.Invoke(always, "/pb.Echo/Shout", sent, reply))
	show(reply, cc.Invoke(always, "/pb.Other/Say", sent, reply))

	var header, trailer metadata.MD
	ctx, cancel := context.WithTimeout(always, time.Minute)
	show(client.Say(ctx, &pb.Note{Text: "context"}, grpc.Header(&header), grpc.Trailer(&trailer)))
	fmt.Println(header.Get("h"), trailer.Get("t"))
	go func() {
		<-service.begun
		cancel()
	}()
	show(client.Say(ctx, &pb.Note{Text: "wait"}))
	show(client.Say(ctx, &pb.Note{}))
	short, cancelShort := context.WithTimeout(always, 50*time.Millisecond)
	defer cancelShort()
	_, err = client.Say(short, &pb.Note{Text: "wait"})
	fmt.Println(status.Code(err))

	close(service.mayEnd)
	server.GracefulStop()
	_, err = client.Say(always, &pb.Note{})
	fmt.Println(<-ended, status.Code(err), server.Serve(listener))
	fmt.Println(cc.Close(), cc.GetState(), cc.Close())
	show(client.Say(always, &pb.Note{}))

	for _, option := range []grpc.DialOption{grpc.WithTimeout(50 * time.Millisecond),
		grpc.FailOnNonTempDialError(true)} {
		_ = outside.DialClosedPort(func(to string) error {
			_, err := grpc.Dial(to, grpc.WithInsecure(), grpc.WithBlock(), option)
			return err
		})
	}
}
