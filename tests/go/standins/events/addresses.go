package main

import (
	"fmt"
	"net"

	"standins/events/outside"
)

func addresses() {
	for _, network := range []string{"tcp", "tcp4", "udp", ""} {
		for _, address := range []string{"", ":80", ":", "localhost:80", "10.0.0.1:0", "10.0.0.1",
			"[::1]:80", "[fe80::1%lo]:80", "::1:80", "10.0.0.1:65536", "10.0.0.1:-1"} {
			fmt.Println(net.ResolveTCPAddr(network, address))
		}
	}
	// The number behind a name leads to the host of that name.
	own, err := net.ResolveTCPAddr("tcp", outside.OwnHost()+":0")
	fmt.Println(own.IP.IsLoopback(), own.Port, err)
	listener, err := net.Listen(own.Network(), own.String())
	fmt.Println(listener.Addr().(*net.TCPAddr).IP.Equal(own.IP), err)
	_, err = net.Dial("tcp", listener.Addr().String())
	fmt.Println(err, listener.Close())
}
