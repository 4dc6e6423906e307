package main

import (
	"errors"
	"fmt"
	"net"
	"net/rpc"
	"net/rpc/jsonrpc"
)

type Halves struct{}

func (Halves) Of(whole int, half *int) error {
	if *half = whole / 2; whole%2 != 0 {
		return errors.New("odd")
	}
	return nil
}

// doubling changes what it sends and what it gets.
type doubling struct{ rpc.ClientCodec }

func (c doubling) WriteRequest(r *rpc.Request, whole any) error {
	if whole.(int) < 0 {
		return errors.New("negative")
	}
	return c.ClientCodec.WriteRequest(r, whole.(int)+10)
}

func (c doubling) ReadResponseBody(into any) error {
	err := c.ClientCodec.ReadResponseBody(into)
	if half, ok := into.(*int); ok {
		*half *= 2
	}
	return err
}

func codecs() {
	_ = rpc.Register(Halves{})
	listener, _ := net.Listen("tcp", "127.0.0.1:0")
	go func() {
		connection, _ := listener.Accept()
		rpc.ServeCodec(jsonrpc.NewServerCodec(connection))
	}()
	connection, _ := net.Dial("tcp", listener.Addr().String())
	client := rpc.NewClientWithCodec(doubling{jsonrpc.NewClientCodec(connection)})
	for _, whole := range []int{4, 5, -1, 0} {
		half := 99
		err := client.Call("Halves.Of", whole, &half)
		fmt.Printf("%d %T %v\n", half, err, err)
	}
	fmt.Println(client.Close(), client.Close(), client.Call("Halves.Of", 2, nil))
}
