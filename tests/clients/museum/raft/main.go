// A replicated log on hashicorp/raft, with the library's defaults.
package main

import (
	"io"
	"log"
	"time"

	"github.com/hashicorp/raft"
	bolt "github.com/hashicorp/raft-boltdb"
)

type machine struct{}

func (machine) Apply(*raft.Log) any                 { return nil }
func (machine) Snapshot() (raft.FSMSnapshot, error) { return machine{}, nil }
func (machine) Restore(io.ReadCloser) error         { return nil }
func (machine) Persist(to raft.SnapshotSink) error  { return to.Close() }
func (machine) Release()                            {}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func open(address string, voters []string) *raft.Raft {
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(address)
	store := must(bolt.NewBoltStore("raft.db"))
	snapshots := must(raft.NewFileSnapshotStore(".", 1, io.Discard))
	transport := must(raft.NewTCPTransport(address, nil, 1, time.Second, io.Discard))
	node := must(raft.NewRaft(config, machine{}, store, store, snapshots, transport))
	var all raft.Configuration
	for _, one := range voters {
		all.Servers = append(all.Servers,
			raft.Server{ID: raft.ServerID(one), Address: raft.ServerAddress(one)})
	}
	node.BootstrapCluster(all)
	return node
}

func main() {}
