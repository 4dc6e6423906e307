// What a client hears while etcd elects a leader of its own.

package main

import (
	"fmt"

	v3 "go.etcd.io/etcd/client/v3"
)

// The real client repeats neither of these. `kind` is read or write.
func errorOf(client *v3.Client, kind string) string {
	op := v3.OpGet("a")
	if kind == "write" {
		op = v3.OpPut("a", "b")
	}
	_, err := client.Txn(ctx).Then(op).Commit()
	return fmt.Sprintf("%s: %T %[2]v", kind, err)
}

// meetFailover prints whether its member leads. It calls once the test has stopped the leader.
func meetFailover(client *v3.Client) {
	must(client.Get(ctx, "a"))
	status := must(client.Status(ctx, client.Endpoints()[0]))
	fmt.Println(status.Leader == status.Header.MemberId)
	var kind string
	must(fmt.Scan(&kind))
	fmt.Println(errorOf(client, kind))
}
