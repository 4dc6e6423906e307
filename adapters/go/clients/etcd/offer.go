// This file offers etcd to adapters. Scrutineer itself plays the server.

package etcd

import (
	"encoding/json"
	"fmt"
	"time"

	"scrutineer/datastore"
	"scrutineer/jsonbuf"
	"scrutineer/sched"
	"scrutineer/settings"
	"scrutineer/sim"
)

// The client checks this often whether it has to send a keep-alive.
const usualTick = 500 * time.Millisecond

var watchInterval int

func init() {
	leftOut := []string{"google.golang.org/protobuf/internal/impl.MessageState.atomicMessageInfo"}
	for _, library := range []string{"go.etcd.io/etcd/client/v3.", "go.etcd.io/etcd/clientv3.",
		"github.com/coreos/etcd/clientv3."} {
		leftOut = append(leftOut, library+"Client.cfg", library+"cluster.remote", library+"auth.remote",
			library+"authClient.remote", library+"maintenance.remote", library+"maintenance.dial")
	}
	datastore.Offer(datastore.Client{
		Name:        "Etcd",
		Tick:        usualTick,
		CallLetters: map[string]string{"KeepAlive": "k"},
		Prepare:     prepare,
		Describe:    describe,
		ErrorTexts:  []string{"code = Unavailable", leaderChanged, timedOut, "etcdserver: no leader"},
		ServerErrors: "in a search, the only errors of etcd itself are `leader changed` for a read, " +
			"and `request timed out` for a write, which may still have taken effect",
		Assumes: []string{
			"in a search, a failed call to etcd stands for one whose retries have failed too; the " +
				"client's options for dialling, its interceptors and its password change nothing",
			"in a search, no keep-alive reaches etcd while another for that lease waits for its reply",
			"in a search, etcd's client gives up a lease a full second after its deadline, which is " +
				"the latest, and is not preempted while it hands on the reply to a keep-alive",
		},
		Hides: []string{"grant", "end", "sort", "order", "limit", "count", "more", "replies",
			"else", "brief", "code"},
		LeaveOut: leftOut,
	})
}

func prepare(options datastore.Options) {
	if time.Second%options.Tick != 0 {
		sched.Refuse(fmt.Sprintf("the Tick is %v, but etcd's leases count in seconds; accepted: a "+
			"Tick that divides a second, and with keep-alives one that divides %v", options.Tick,
			usualTick))
	}
	sim.Setting("puts_per_term", 2, // The store reads this setting.
		"etcd takes one lease and so many revisions with a put for each term of max_term", 1, 100)
	settings.Declare("watch_interval", jsonbuf.Object{"default": 0, "max": 1000, "ticks": true,
		"sentence": "a watch asks etcd for events after at most this time; 0: after any time"},
		func(text json.RawMessage) {
			watchInterval = 0
			_ = json.Unmarshal(text, &watchInterval) // Without a text, the default stays.
		})
}

func describe(options datastore.Options) jsonbuf.Object {
	return jsonbuf.Object{"lease": options.Lease, "protects": options.Protected, "sessions": true}
}
