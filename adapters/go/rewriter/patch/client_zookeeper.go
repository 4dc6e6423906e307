// This file describes the clients of ZooKeeper. They have no patches, and only run whole.

package patch

var zooKeeperPaths = []string{"github.com/go-zookeeper/zk", "github.com/samuel/go-zookeeper/zk"}

func zooKeeperClient() *Client {
	return &Client{Name: "ZooKeeper", Entries: zooKeeperPaths, Rewritten: zooKeeperPaths,
		NoSearch: "no search runs a client of ZooKeeper"}
}
