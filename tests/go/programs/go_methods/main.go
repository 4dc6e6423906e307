// Go statements on value, pointer, promoted and interface methods, and on method expressions.
package main

import "fmt"

var gate, done = make(chan bool), make(chan bool)

type counter struct{ n int }
type outer struct{ *counter }

func (c counter) show(tag string)  { <-gate; fmt.Println(tag, c.n); done <- true }
func (c *counter) live(tag string) { <-gate; fmt.Println(tag, c.n); done <- true }

func main() {
	c := counter{}
	release := func() { c.n++; gate <- true; <-done }
	go c.show("copy")
	release()
	go c.live("pointer")
	release()
	bound := c.show
	c.n += 10
	go bound("method value")
	release()
	go counter.show(c, "expression")
	release()
	go (*counter).live(&c, "pointer expression")
	release()
	var shower interface{ show(string) } = c
	go shower.show("interface")
	shower = nil
	release()
	go outer{&c}.live("promoted")
	release()
}
