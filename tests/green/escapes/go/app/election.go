package app

import (
	"time"

	"example.org/driver"
)

// Node leads at once if it is the first.
type Node struct{ role string }

// Run is the whole election.
func (n *Node) Run(isFirst bool) {
	time.Sleep(time.Second)
	driver.Touch("step")
	if isFirst {
		n.role = "leader"
	}
}
