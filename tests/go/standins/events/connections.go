package main

import (
	"fmt"
	"net"
	"net/rpc"
	"net/rpc/jsonrpc"

	"standins/events/outside"
)

type Stalls struct{ hasBegun chan bool }

func (s Stalls) Wait(int, *int) error {
	s.hasBegun <- true
	select {}
}

// connections breaks a connection while it carries a call, and another while it is idle.
func connections() {
	service, accepted := Stalls{make(chan bool)}, make(chan net.Conn, 9)
	_ = rpc.Register(service)
	listener, _ := net.Listen("tcp", "127.0.0.1:0")
	go func() {
		for {
			connection, _ := listener.Accept()
			accepted <- connection
			go jsonrpc.ServeConn(connection)
		}
	}()
	for _, isIdle := range []bool{false, true} {
		client, _ := jsonrpc.Dial("tcp", listener.Addr().String())
		var half int
		fmt.Println(client.Call("Halves.Of", 3, &half), client.Call("Halves.Of", 4, &half), half)
		if isIdle {
			outside.Break(accepted)
		} else {
			call := client.Go("Stalls.Wait", 0, &half, nil)
			<-service.hasBegun
			outside.Break(accepted)
			fmt.Println((<-call.Done).Error)
		}
		for k := 0; k < 2; k++ {
			fmt.Println(client.Call("Halves.Of", 4, &half) == rpc.ErrShutdown)
		}
		fmt.Println(client.Close(), client.Close())
	}
}
