// This file describes controller-runtime, which runs only whole. Nothing here depends on the user's
// code, so all operators with the same versions share their compiled libraries.

package patch

import (
	"strings"

	"scrutineer/lists"
)

// ControllerRuntime is the module, and Manager the package that holds the election.
const (
	ControllerRuntime = "sigs.k8s.io/controller-runtime"
	Manager           = ofOperators + "manager"
	ofOperators       = ControllerRuntime + "/pkg/"
)

// addManager extends the description of the whole client-go.
func (c *Client) addManager() {
	c.Rewritten = append(append(c.Rewritten, watchers...), ControllerRuntime+"/...",
		ofOperators+"metrics/server/...", clientGo+"discovery", clientGo+"discovery/cached/memory",
		clientGo+"restmapper", clientGo+"tools/events", clientGo+"util/consistencydetector",
		"golang.org/x/time/...", "golang.org/x/sync/...")
	// Other projects of sigs.k8s.io have runnables and reconcilers, which must be rewritten.
	c.NotRewritten = append(lists.Without(c.NotRewritten, "sigs.k8s.io/..."), ofOperators+"log/...",
		ofOperators+"metrics/...", ofOperators+"internal/metrics", ofOperators+"scheme",
		ofOperators+"internal/controller/metrics", ofOperators+"certwatcher/metrics",
		ofOperators+"webhook/internal/metrics", ofOperators+"webhook/conversion/...",
		"github.com/prometheus/...")
	// This file would pull in the API server's own libraries, with CEL and gRPC.
	c.Dropped = []string{ofOperators + "metrics/filters/filters.go"}
	for path, more := range managerPatches {
		c.Patches[path] = append(c.Patches[path], more...)
	}
}

// first returns a patch that puts statements at the beginning of a function, if that exists.
func first(function, statements string) Patch {
	return Patch{AppliesIf: declares(function), Edits: []Edit{{function, `\A((?s:.*?)\{)\n`,
		"$1 " + strings.Join(strings.Fields(statements), " ") + ";\n"}}}
}

// A server or a watcher of files that nobody needs only waits for the manager's end.
const idles = "if true { <-ctx.Done(); return nil }"

var managerPatches = map[string][]Patch{
	Manager: {{File: "kubernetes/whole/manager.go", Replaces: "(*controllerManager).Start",
		Edits: []Edit{
			{Anywhere, `leaderelection\.NewLeaderElector\(`, "leaderelection.SimNewElector("},
			{"(*runnables).Add", `\.LeaderElection\.Add\(fn,`, ".LeaderElection.Add(simWork{r, fn},"}}}},
	ofOperators + "metrics/filters": {{File: "kubernetes/whole/filters.go"}},
	ofOperators + "metrics/server":  {first("(*defaultServer).Start", idles)},
	ofOperators + "webhook": {first("(*DefaultServer).Start", idles), first("(*Server).Start", idles),
		first("(*DefaultServer).StartedChecker", "if true { return healthz.Ping }")},
	ofOperators + "certwatcher": {first("New", "if true { return &CertWatcher{}, nil }"),
		first("(*CertWatcher).Start", idles)},
	// This library would make certificates for the webhooks, and wait until a kubelet mounts them.
	"github.com/open-policy-agent/cert-controller/pkg/rotator": {first("AddRotator",
		"if cr.IsReady != nil { close(cr.IsReady) }; if true { return nil }")},
	// This loop only feeds a metric, and its timer would be most of a run's steps.
	ofOperators + "controller/priorityqueue": {
		first("(*priorityqueue[T]).updateUnfinishedWorkLoop", "if true { return }")},
	// No client speaks protobuf, so no start needs to list the kinds that could.
	ofOperators + "client/apiutil": {{Edits: []Edit{{Anywhere,
		`(clientgoscheme\.AddToScheme)\(protobufScheme\)`,
		"func(interface{}) error { return nil }($1)"}}}},
	// This would sleep in real time after each error.
	machinery + "util/runtime": {first("(*rudimentaryErrorBackoff).OnError", "if true { return }")},
}
