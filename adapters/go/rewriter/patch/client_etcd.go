// This file describes etcd's clientv3. Its sessions, elections and keep-alive loops are rewritten
// with the user's code. The patches replace its connection and its watch streams.

package patch

// EtcdPaths has the import path of clientv3, and then those that it had before version 3.5.
var EtcdPaths = []string{"go.etcd.io/etcd/client/v3", "go.etcd.io/etcd/clientv3",
	"github.com/coreos/etcd/clientv3"}

func etcdClient() *Client {
	library := EtcdPaths[0]
	c := &Client{
		Name:            "Etcd",
		ElectionPackage: library + "/concurrency",
		Tested: []testedRange{{library, "3.5", "3.7"},
			{"go.etcd.io/etcd/api/v3", "3.5", "3.7"}},
		NotRewritten: []string{"google.golang.org/protobuf/...", "google.golang.org/genproto/...",
			"golang.org/x/net/...", "golang.org/x/text/...", "go.uber.org/zap/...",
			"github.com/grpc-ecosystem/grpc-gateway/...", "go.etcd.io/etcd/api/..."},
		Patches:   map[string][]Patch{},
		Relocated: "etcdserverpb mvccpb rpctypes",
	}
	for _, one := range EtcdPaths {
		c.Rewritten = append(c.Rewritten, one, one+"/concurrency")
		c.Patches[one] = []Patch{
			{File: "etcd/patches/store_client.go",
				Replaces: `newClient RetryKVClient RetryLeaseClient (*Client).Dial (*Client).getToken
					(*Client).SetEndpoints (*Client).Endpoints (*Client).Close`},
			{File: "etcd/patches/store_keys.go"},
			{File: "etcd/patches/store_leases.go",
				Replaces: `(*lessor).KeepAlive (*lessor).recvKeepAlive (*lessor).sendKeepAliveLoop
					(*lessor).deadlineLoop`},
			{File: "etcd/patches/store_watches.go", Replaces: "NewWatcher"},
			{File: "etcd/patches/store_watches_37.go", AppliesIf: lacks("opWatch")},
			{File: "etcd/patches/store_client_33.go", AppliesIf: declares("(*Client).newRetryWrapper"),
				Replaces: "RetryClusterClient RetryAuthClient RetryMaintenanceClient"},
		}
	}
	return c
}
