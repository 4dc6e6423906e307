//go:build scrutineer

// Package receivers keeps a counter where only a method value leads to it. If the state lacked the
// receiver, all counts would look alike, and a search would never see the third.
package receivers

import (
	"time"

	"scrutineer/sim"
)

type counter struct{ count int }

func (c *counter) next() int {
	c.count = (c.count + 1) % 4
	return c.count
}

func newCounter() *counter { return &counter{} }

type stepper interface{ next() int }

type handle struct{ to *counter }

func (h handle) next() int { return h.to.next() }

type box[T stepper] struct{ content T }

func (b *box[T]) next() int { return b.content.next() }

func nextOf[T stepper](content T) func() int { return content.next }

var forms = map[string]func() func() int{
	"literal":   func() func() int { return (&counter{}).next },
	"result":    func() func() int { return newCounter().next },
	"value":     func() func() int { return handle{&counter{}}.next },
	"interface": func() func() int { return stepper(newCounter()).next },
	"embedded":  func() func() int { return (&struct{ counter }{}).next },
	"generic":   func() func() int { return (&box[*counter]{newCounter()}).next },
	"parameter": func() func() int { return nextOf(newCounter()) },
	"variable": func() func() int {
		var own counter
		return own.next
	},
	"copy": func() func() int {
		h := &handle{newCounter()}
		defer func() { h.to = nil }()
		return h.next
	},
	"embedded_pointer": func() func() int {
		outer := &struct{ *counter }{newCounter()}
		defer func() { outer.counter = nil }()
		return outer.next
	},
	"embedded_interface": func() func() int {
		outer := &struct{ stepper }{newCounter()}
		defer func() { outer.stepper = nil }()
		return outer.next
	},
}

type node struct {
	next           func() int
	clock          counter
	isOdd, isThird bool
}

func (n *node) snapshot() *counter { return &counter{n.clock.count} }

// compare notices if its goroutine has begun two rounds late.
func (c *counter) compare(n *node) { n.isThird = (c.count+2)%4 == n.clock.count }

func (n *node) run() {
	for {
		time.Sleep(time.Second)
		if n.isOdd = !n.isOdd; n.next != nil { // The new view ends the step.
			n.isThird = n.next() == 3
		} else {
			n.clock.next()
			go n.snapshot().compare(n)
		}
	}
}

func scrutineer() {
	form := sim.Setting("form", "go", "how the method value is made", "go", "literal", "result",
		"value", "interface", "embedded", "generic", "parameter", "variable", "copy",
		"embedded_pointer", "embedded_interface")
	sim.Main("receivers", func(sim.Host) sim.Node {
		n := &node{}
		if form() != "go" {
			n.next = forms[form()]()
		}
		go n.run()
		return sim.Node{
			View: func() sim.Object { return sim.Object{"odd": n.isOdd, "third": n.isThird} }}
	})
}
