//go:build scrutineer

package odd

import (
	"errors"
	"fmt"
	"io"
	"net"
	"net/rpc"
	"reflect"
	"time"

	"scrutineer/sim"
)

type Command struct{ Key string }

type Args struct {
	Command any
	Tagged  int `json:"-"`
	Empty   []int
	ByID    map[int][]byte
	private int
}

type Reply struct{ First, Second int }

type Service struct {
	n     *node
	saved *bool
	lease time.Time
	pokes chan bool
}

func (s *Service) Echo(args Args, reply *Reply) error {
	s.n.expect(reflect.DeepEqual(args, Args{&Command{"k"}, 1, nil, map[int][]byte{2: {0xff}}, 0}))
	reply.First = 1
	return nil
}

func (s *Service) Refuse(int, *Reply) error { return errors.New("no") }

func (s *Service) Wait(int, *Reply) { <-time.After(time.Second) }

func (s *Service) Claim(int, *Reply) {
	isFree := !*s.saved
	time.Sleep(time.Millisecond)
	s.n.expect(!isFree || !*s.saved)
	*s.saved = true
}

func (s *Service) Look(int, *Reply) { s.n.expect(*s.saved || time.Now().Before(s.lease)) }

func (s *Service) Poke(int, *Reply) { s.pokes <- true }

func (s *Service) Save(_ int, _ *Reply) { go func() { *s.saved = true }() }

// n1 does this once, and n2 serves it.
func (n *node) client(f func(*rpc.Client)) *Service {
	service := &Service{n: n, saved: new(bool)}
	sim.Register(service)
	if n.host.Me == 0 {
		later(func() {
			client, _ := rpc.Dial("tcp", sim.Address(1))
			f(client)
		})
	}
	return service
}

type peer struct{ id int }

func (*peer) send(string) error { panic("the real transport") }

func init() {
	oddities["socket file"] = func(n *node) {
		listener, _ := net.Listen("unix", "/tmp/socket")
		go rpc.Accept(listener)
		n.client(func(c *rpc.Client) { n.seen = fmt.Sprint(c.Call("Service.Refuse", 0, &Reply{})) })
	}
	oddities["as gob"] = func(n *node) {
		n.client(func(c *rpc.Client) {
			reply := Reply{Second: 2}
			args := Args{&Command{"k"}, 1, []int{}, map[int][]byte{2: {0xff}}, 3}
			if c.Call("Service.Echo", args, &reply) != nil {
				return
			}
			n.expect(reply == Reply{1, 2})
			call := <-c.Go("Service.Refuse", 1, &reply, nil).Done
			if call.Error == rpc.ServerError("no") && n.seen == "" {
				n.seen = "done"
			}
		})
	}
	oddities["call fails"] = func(n *node) {
		n.client(func(c *rpc.Client) {
			n.expect(c.Call("Service.Refuse", 1, nil) != io.ErrUnexpectedEOF)
		})
	}
	oddities["handlers"] = func(n *node) {
		n.client(func(c *rpc.Client) { _ = c.Call("Service.Wait", 1, nil) })
	}
	oddities["handler sleeps"] = func(n *node) {
		n.client(func(c *rpc.Client) { _ = c.Call("Service.Claim", 1, nil) })
	}
	// A call may come when the lease is over, and before the timer that knows it.
	oddities["quiet timer"] = func(n *node) {
		service := n.client(func(c *rpc.Client) { _ = c.Call("Service.Look", 1, nil) })
		service.lease = time.Now().Add(time.Second)
		time.AfterFunc(time.Minute, func() { *service.saved = true })
	}
	// Each call leaves a timer behind that nobody waits for, and that the state lacks.
	oddities["drops timers"] = func(n *node) {
		service := n.client(func(c *rpc.Client) { _ = c.Call("Service.Poke", 1, nil) })
		service.pokes = make(chan bool)
		go func() {
			for {
				select {
				case <-service.pokes:
				case <-time.After(time.Minute):
					n.tick(false)
				}
			}
		}()
	}
	// The counter has no end, but every walk soon stops it for good.
	oddities["counts until"] = func(n *node) {
		service := n.client(func(c *rpc.Client) {
			for k := 0; k < 12; k++ {
				_ = c.Call("Service.Refuse", k, nil)
			}
			_ = c.Call("Service.Save", 1, nil)
		})
		go func() {
			for turns := 0; n.host.Me == 1 && !*service.saved; turns++ {
				time.Sleep(time.Second)
				n.tick(false)
			}
		}()
	}
	oddities["misspelled"] = func(n *node) {
		n.client(func(c *rpc.Client) { _ = c.Call("Service.Wiat", 1, nil) })
	}
	oddities["saves late"] = func(n *node) {
		service := n.client(func(c *rpc.Client) {
			if c.Call("Service.Save", 1, nil) == nil {
				n.seen = "acknowledged"
			}
		})
		n.host.Load(service.saved)
		n.Disk = func() any { return service.saved }
		n.View = func() sim.Object { return sim.Object{"seen": n.seen, "saved": *service.saved} }
	}
	oddities["replaces"] = func(n *node) {
		sim.Replace((*peer).send, func(p *peer, text string) error {
			n.seen = fmt.Sprint(text, p.id)
			return nil
		})
		var sender interface{ send(string) error } = &peer{7}
		later(func() { _ = sender.send("to") })
	}
	oddities["writes"] = func(n *node) {
		type entry struct {
			Term  int
			Value string
		}
		var log []entry
		n.Write = func(value string) { log = append(log, entry{1, value}) }
		n.View = func() sim.Object {
			return sim.Object{"role": n.host.Me == 0, "term": 1, "log": log, "seen": len(log)}
		}
	}
}
