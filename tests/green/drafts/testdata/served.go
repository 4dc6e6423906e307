// A node that talks HTTP. The test also makes it package main.

package election

import (
	"flag"
	"net/http"
	"os"
)

type Node struct{ ballot }

func NewNode(id uint64, peers string) *Node { return &Node{ballot{id: id}} }

func (n *Node) ServeHTTP(http.ResponseWriter, *http.Request) {}

func main() {
	id, address := flag.Uint64("id", 0, ""), flag.String("listen", "", "")
	flag.String("colour", "", "")
	flag.Parse()
	panic(http.ListenAndServe(*address, NewNode(*id, os.Getenv("APP_PEERS"))))
}
