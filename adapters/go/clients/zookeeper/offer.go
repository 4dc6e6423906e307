// Package zookeeper offers ZooKeeper to adapters. Scrutineer itself plays the server, and only a
// simulation runs its clients.
package zookeeper

import (
	"scrutineer/datastore"
	"scrutineer/jsonbuf"
)

func init() {
	datastore.Offer(datastore.Client{
		Name:         "ZooKeeper",
		LacksFencing: true,
		Describe: func(options datastore.Options) jsonbuf.Object {
			return jsonbuf.Object{"lease": options.Lease}
		},
		ErrorTexts: []string{"zk: connection closed", "zk: could not connect to a server",
			"zk: session has been expired"},
		ServerErrors: "ZooKeeper rejects no call; a server without a quorum drops its connections",
	})
}
