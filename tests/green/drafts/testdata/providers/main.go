// The agent has no direct call of its election.
package main

import (
	_ "example.test/election/lease"
	"example.test/election/registry"
)

func main() {
	registry.StartAll()
	select {}
}
