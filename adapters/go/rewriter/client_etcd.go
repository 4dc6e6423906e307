// etcd's clientv3. Its sessions, elections and loops of keep-alives are rewritten with the user's
// code, and the patches take the place of its connection and of its streams of watches.

package main

func init() {
	const library = "go.etcd.io/etcd/client/v3"
	clients = append(clients, &client{
		name:      "Etcd",
		sign:      library + "/concurrency",
		tested:    []testedRange{{library, "3.5", "3.7"}, {"go.etcd.io/etcd/api/v3", "3.5", "3.7"}},
		rewritten: []string{library, library + "/concurrency"},
		patches:   map[string]string{library: "etcd/patches"},
	})
}
