package lease

import (
	"context"
	"log"
	"time"
)

func (n *Node) ping(onError func(error)) bool {
	_, err := n.store.Get(context.Background(), "ping")
	if err != nil {
		onError(err)
	}
	return err == nil
}

// Each of these comes before the node's loop.
var starts = map[string]func(*Node){
	"none":  func(*Node) {},
	"fatal": func(n *Node) { n.ping(func(err error) { log.Fatal(err) }) },
	"panic": func(n *Node) { n.ping(func(err error) { panic(err) }) },
	"text":  func(n *Node) { n.ping(func(err error) { log.Panicf("no store: %v", err) }) },
	"retry": func(n *Node) {
		for !n.ping(func(error) {}) {
			time.Sleep(time.Second)
		}
	},

	// These are bugs.
	"assertion": func(n *Node) { n.ping(func(error) { panic("unreachable") }) },
	"nil":       func(n *Node) { n.ping(func(error) { _ = n.until.Load().String() }) },
	"no_failure": func(n *Node) {
		if n.ping(func(error) {}) {
			log.Fatal("the key is missing")
		}
	},
	"later": func(n *Node) {
		n.ping(func(err error) { time.AfterFunc(time.Second, func() { log.Fatal(err) }) })
	},
	"endless": (*Node).Run,
}
