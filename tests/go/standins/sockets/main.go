// The program's own bytes by TCP and UDP, between sockets that it opens on this machine.
package main

import (
	"bufio"
	"encoding/gob"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"regexp"
	"time"
)

const moment = 50 * time.Millisecond

func show(values ...any) {
	fmt.Print(regexp.MustCompile(`127\.0\.0\.1:\d+`).ReplaceAllString(fmt.Sprintln(values...), "A"))
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func pair() (client, server net.Conn) {
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	defer l.Close()
	return must(net.DialTimeout("tcp", l.Addr().String(), time.Minute)), must(l.Accept())
}

type vote struct {
	Term int
	From string
}

func encodings() {
	client, server := pair()
	show(client.LocalAddr().String() == server.RemoteAddr().String())
	encoder, decoder := gob.NewEncoder(client), gob.NewDecoder(server)
	show(encoder.Encode(vote{200, "a"}), encoder.Encode(vote{2, "b"}))
	var first, second, third vote
	show(decoder.Decode(&first), decoder.Decode(&second), &first, &second)
	show(json.NewEncoder(server).Encode(first), json.NewDecoder(client).Decode(&third), &third)
	fmt.Fprint(client, "one\ntw")
	fmt.Fprint(client, "o\n")
	show(client.(*net.TCPConn).CloseWrite())
	for lines := bufio.NewScanner(server); lines.Scan(); {
		fmt.Fprint(server, "<", lines.Text(), ">")
	}
	show(server.Close(), string(must(io.ReadAll(client))))
}

func endings() {
	client, server := pair()
	buffer := make([]byte, 2)
	show(client.Write([]byte("abc")))
	show(client.Close(), client.Close())
	show(client.Read(buffer))
	show(client.Write(buffer))
	for k := 0; k < 3; k++ {
		show(server.Read(buffer))
	}
	_, err := server.Write(buffer)
	for show(err); err == nil; time.Sleep(moment) {
		_, err = server.Write(buffer)
	}
	show(err)

	client, server = pair()
	defer server.Close()
	time.AfterFunc(moment, func() { client.Close() })
	show(client.Read(buffer))

	l := must(net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)}))
	client = must(net.DialTCP("tcp", nil, l.Addr().(*net.TCPAddr)))
	show(l.Close())
	show(client.Read(buffer))
	show(client.Read(buffer))
	show(l.Accept())
	show(net.Dial("tcp", l.Addr().String()))
}

func deadlines() {
	client, server := pair()
	buffer := make([]byte, 8)
	show(client.SetDeadline(time.Now().Add(moment)))
	_, err := client.Read(buffer)
	show(err, err.(net.Error).Timeout(), errors.Is(err, os.ErrDeadlineExceeded))
	fmt.Fprint(server, "late")
	show(client.Read(buffer))
	show(client.SetWriteDeadline(time.Now().Add(-moment)))
	show(client.Write(buffer))
	show(client.SetDeadline(time.Time{}))
	show(client.Read(buffer))
	time.AfterFunc(moment, func() { client.SetReadDeadline(time.Now()) })
	show(client.Read(buffer))
	show(server.Close())

	l := must(net.Listen("tcp", "127.0.0.1:0"))
	show(l.(*net.TCPListener).SetDeadline(time.Now().Add(moment)))
	show(l.Accept())
	switch tcp := l.(type) {
	case *net.TCPListener:
		show(tcp.Close())
	default:
		show(tcp.Accept())
	}
}

func datagrams() {
	server, buffer := must(net.ListenPacket("udp", "127.0.0.1:0")), make([]byte, 4)
	at := must(net.ResolveUDPAddr("udp", server.LocalAddr().String()))
	show(net.ListenUDP("udp", at))
	client := must(net.Dial("udp", at.String())).(*net.UDPConn)
	for _, text := range []string{"too long", "", "\xff"} {
		show(client.Write([]byte(text)))
		count, from, err := server.ReadFrom(buffer)
		show(buffer[:count], from.String() == client.LocalAddr().String(), err)
	}
	stranger := must(net.ListenUDP("udp", &net.UDPAddr{IP: at.IP}))
	show(stranger.WriteTo([]byte("x"), client.LocalAddr()))
	show(server.WriteTo([]byte("yes"), client.LocalAddr()))
	show(client.ReadFromUDP(buffer))
	show(client.WriteToUDP(buffer, at))
	show(stranger.Write(buffer))
	show(server.SetReadDeadline(time.Now().Add(moment)))
	show(server.ReadFrom(buffer))
	time.AfterFunc(moment, func() { client.Close() })
	show(client.Read(buffer))
	show(client.Close())
}

// interfaces shows only what all machines share.
func interfaces() {
	all, err := net.InterfaceAddrs()
	show(all[0], err)
	devices, err := net.Interfaces()
	own, _ := devices[0].Addrs()
	show(devices[0].Name, devices[0].Flags&(net.FlagUp|net.FlagLoopback), own[0].(*net.IPNet), err)
}

func main() {
	interfaces()
	encodings()
	endings()
	deadlines()
	datagrams()
	show(net.LookupHost("127.0.0.1"))
}
