// This file describes etcd's clientv3. Its sessions, elections and keep-alive loops are rewritten
// with the user's code. The patches replace its connection and its watch streams.

package patch

func etcdClient() *Client {
	const library = "go.etcd.io/etcd/client/v3"
	return &Client{
		Name:            "Etcd",
		ElectionPackage: library + "/concurrency",
		Tested: []testedRange{{library, "3.5", "3.7"},
			{"go.etcd.io/etcd/api/v3", "3.5", "3.7"}},
		Rewritten: []string{library, library + "/concurrency"},
		Patches: map[string][]Patch{library: {
			{File: "etcd/patches/store_client.go",
				Replaces: `newClient RetryKVClient RetryLeaseClient (*Client).Dial (*Client).getToken
					(*Client).SetEndpoints (*Client).Endpoints (*Client).Close`},
			{File: "etcd/patches/store_keys.go"},
			{File: "etcd/patches/store_leases.go",
				Replaces: `(*lessor).KeepAlive (*lessor).recvKeepAlive (*lessor).sendKeepAliveLoop
					(*lessor).deadlineLoop`},
			{File: "etcd/patches/store_watches.go", Replaces: "NewWatcher"},
			{File: "etcd/patches/store_watches_37.go", AppliesIf: lacks("opWatch")},
		}},
	}
}
