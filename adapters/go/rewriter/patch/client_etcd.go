// etcd's clientv3. Its sessions, elections and loops of keep-alives are rewritten with the user's
// code, and the patches take the place of its connection and of its streams of watches.

package patch

func init() {
	const library = "go.etcd.io/etcd/client/v3"
	Clients = append(Clients, &Client{
		Name:            "Etcd",
		ElectionPackage: library + "/concurrency",
		Tested: []testedRange{{library, "3.5", "3.7"},
			{"go.etcd.io/etcd/api/v3", "3.5", "3.7"}},
		Rewritten: []string{library, library + "/concurrency"},
		Patches:   map[string]string{library: "etcd/patches"},
	})
}
