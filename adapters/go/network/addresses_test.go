package network

import (
	"testing"

	"scrutineer/node"
)

func TestTheAddressOfACardLeadsToItsNode(t *testing.T) {
	node.Count = 3
	Restart()
	for index := 0; index < node.Count; index++ {
		own := InterfaceIP(index)
		if got := numberOf(own.String() + ":9000"); got != index || !own.IsPrivate() {
			t.Errorf("node %d has the address %v, which leads to node %d", index, own, got)
		}
	}
}
