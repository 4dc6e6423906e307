package main

import (
	"bytes"
	"net"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
)

const socketName = ".s.PGSQL.5432"

// A proxy passes bytes between the drivers and the server, and can cut a connection.
type proxy struct {
	folder string
	mutex  sync.Mutex
	left   int  // The request that brings this to 0 loses its connection.
	isLate bool // The server still gets that request, and only its reply is lost.
}

func newProxy(server string) *proxy {
	p := &proxy{folder: filepath.Join(server, "proxy")}
	check(os.MkdirAll(p.folder, 0o700))
	listener, err := net.Listen("unix", filepath.Join(p.folder, socketName))
	check(err)
	go func() {
		for {
			client, err := listener.Accept()
			check(err)
			upstream, err := net.Dial("unix", filepath.Join(server, socketName))
			check(err)
			losesReply := &atomic.Bool{}
			go pass(upstream, client, func([]byte) bool { return !losesReply.Load() })
			go pass(client, upstream, func(request []byte) bool { return p.passes(request, losesReply) })
		}
	}()
	return p
}

// plan returns how many requests the last plan had left.
func (p *proxy) plan(request int, isLate bool) (left int) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	left, p.left, p.isLate = p.left, request, isLate
	return left
}

// Scrutineer lets neither a new connection fail, nor the closing of a statement.
func (p *proxy) passes(request []byte, losesReply *atomic.Bool) bool {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.left == 0 || !bytes.ContainsAny(request[:1], "QPB") {
		return true
	}
	p.left--
	losesReply.Store(p.left == 0 && p.isLate)
	return p.left > 0 || p.isLate
}

func pass(from, to net.Conn, passes func([]byte) bool) {
	defer from.Close()
	defer to.Close()
	for buffer := make([]byte, 1<<16); ; {
		count, err := from.Read(buffer)
		if err != nil || !passes(buffer[:count]) {
			return
		} else if _, err := to.Write(buffer[:count]); err != nil {
			return
		}
	}
}
