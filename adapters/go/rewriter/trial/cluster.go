// This file orders the steps of a trial. Messages arrive at once, and then time passes. In the last
// third of the run all calls fail, since code often needs a library only to retry.

package trial

import (
	"encoding/json"
	"strings"

	"scrutineer/lists"
)

type delivery struct {
	to      string
	request object
}

type cluster struct {
	processes  []*process // The order is that of parties.
	hasStore   bool
	isCut      bool
	now, ticks int64 // A program heeds one of these. The first counts microseconds.
	inFlight   []delivery
	requests   int
	answers    strings.Builder
}

func answersOf(processes []*process, steps int) string {
	c, nodes := &cluster{processes: processes}, parties[:3]
	for _, one := range processes {
		one.ask(object{"type": "hello", "version": 1, "nodes": nodes})
	}
	// Only a search shows the state, in which a dependency may keep a random number.
	first := processes[0]
	c.hasStore = first.last.Service != ""
	c.answers.Write(first.ask(object{"type": "start", "node": "n1"}))
	if c.hasStore {
		c.answers.Write(first.ask(object{"type": "input", "name": "begin"}))
		c.ask("store", object{"type": "start", "node": "store"})
	}
	for _, name := range nodes {
		if c.ask(name, object{"type": "start", "node": name}); c.hasStore {
			c.ask(name, object{"type": "input", "name": "begin"})
		}
	}
	for k := 0; k < steps; k++ {
		if c.isCut = 3*k >= 2*steps; k == steps/3 {
			c.beginOperations()
		}
		c.step()
	}
	return c.answers.String()
}

// beginOperations writes and reads at each node with clients. That code may need a library too.
func (c *cluster) beginOperations() {
	for i, one := range c.processes {
		if one.last.Clients {
			c.ask(parties[i], object{"type": "put", "client": 1, "value": parties[i]})
			c.ask(parties[i], object{"type": "get", "client": 2})
		}
	}
}

func (c *cluster) step() {
	if len(c.inFlight) > 0 {
		next := c.inFlight[0]
		c.inFlight = c.inFlight[1:]
		c.ask(next.to, next.request)
		return
	}
	woken, earliest := "", answer{}
	for i, one := range c.processes {
		if due := one.last.Due; len(due) > 0 {
			c.ask(parties[i], object{"type": "input", "name": due[0]})
			return
		} else if one.last.Timer > 0 && (woken == "" || one.last.Next < earliest.Next) {
			woken, earliest = parties[i], one.last
		}
	}
	if woken != "" {
		c.now = earliest.Next
		c.ask(woken, object{"type": "timer", "timer": earliest.Timer})
	} else if c.hasStore {
		c.ticks++
		for _, name := range parties {
			c.ask(name, object{"type": "tick"})
		}
	}
}

func (c *cluster) ask(name string, request object) {
	c.requests++
	request["seed"], request["now"], request["ticks"] = c.requests, c.now, c.ticks
	p := c.processes[lists.Index(parties, name)]
	c.answers.Write(p.ask(request))
	c.answerSockets(name, p.last.Sockets)
	for _, m := range p.last.Send {
		next := delivery{m.Dest, object{"type": "deliver", "src": name, "body": m.Body, "id": m.ID,
			"reply_to": m.ReplyTo, "call": m.Call}}
		if name == "store" {
			next.request["call"] = request["call"]
		} else if c.isCut && (m.ID > 0 || m.Call != "") {
			next = delivery{name, object{"type": "deliver", "src": m.Dest, "body": nil,
				"reply_to": m.ID, "call": m.Call}}
		}
		c.inFlight = append(c.inFlight, next)
	}
}

// answerSockets plays a store that accepts connections, and never replies.
func (c *cluster) answerSockets(name string, text json.RawMessage) {
	var all []struct {
		Socket int
		Event  string
	}
	_ = json.Unmarshal(text, &all) // Most answers have no sockets.
	for _, one := range all {
		event := map[bool]map[string]string{false: {"dial": "open"},
			true: {"dial": "refused", "data": "reset"}}[c.isCut][one.Event]
		if event != "" {
			c.inFlight = append(c.inFlight,
				delivery{name, object{"type": "socket", "socket": one.Socket, "event": event}})
		}
	}
}
