// This service elects through the Lock of go-zookeeper.
package main

import (
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"
)

// An Elector leads while it holds the lock.
type Elector struct {
	servers []string
	leads   atomic.Bool
}

// NewElector takes the addresses of ZooKeeper.
func NewElector(zkServers []string) *Elector { return &Elector{servers: zkServers} }

// IsLeader reports whether this node may do the leader's work.
func (e *Elector) IsLeader() bool { return e.leads.Load() }

// Run campaigns for ever. Each term has its own session, so a failed attempt leaves no znode.
func (e *Elector) Run() {
	for {
		e.campaign()
		time.Sleep(time.Second)
	}
}

func (e *Elector) campaign() {
	lost := make(chan struct{}, 1)
	conn, _, err := zk.Connect(e.servers, 6*time.Second, zk.WithEventCallback(func(event zk.Event) {
		if event.State == zk.StateDisconnected {
			select {
			case lost <- struct{}{}:
			default:
			}
		}
	}))
	if err != nil {
		return
	}
	defer conn.Close()
	if zk.NewLock(conn, "/leader", zk.WorldACL(zk.PermAll)).Lock() != nil || len(lost) > 0 {
		return
	}
	e.leads.Store(true)
	<-lost
	e.leads.Store(false)
}

func main() { NewElector([]string{"zookeeper:2181"}).Run() }
