// This file describes the clients for the build that runs them whole, on simulated sockets. That
// build takes any version, so it names no function unless it has to. It needs no entry for a
// library that is not listed here.

package patch

import (
	"regexp"
	"strings"

	"scrutineer/lists"
	"scrutineer/rewriter/importpath"
)

// Whole returns the description of a store's clients, or nil. `ownCode` is the text of the user's
// packages.
func Whole(store, ownCode string, isOperator bool) *Client {
	c := &Client{Name: store, Patches: map[string][]Patch{}}
	switch store {
	case "Redis":
		c.OfferedBy = "scrutineer/clients/redis/link"
		c.Rewritten = append([]string{GoRedis6 + "/...", "github.com/redis/go-redis/...", redigo,
			oldRedigo}, redisLocks...)
		// Rewriting these telemetry hooks would involve all of OpenTelemetry.
		c.NotRewritten = []string{"github.com/redis/go-redis/extra/...", GoRedis6 + "/extra/..."}
	case "Etcd":
		c.OfferedBy, c.NotRewritten = "scrutineer/clients/etcd", etcdClient().NotRewritten
		for _, one := range append([]string{"go.etcd.io/etcd/client/v2"}, EtcdPaths...) {
			c.Rewritten = append(c.Rewritten, one+"/...")
		}
	case "ZooKeeper":
		c.OfferedBy, c.Rewritten = "scrutineer/clients/zookeeper", zooKeeperPaths
	case "Postgres":
		c.OfferedBy = "scrutineer/clients/postgres/link"
		c.Rewritten = []string{CopyOfSQL, LibPQ + "/...", "github.com/jackc/..."}
		// Each start would build the large tables of pgtype again.
		c.NotRewritten = []string{PGX + "/pgtype/...", "github.com/jackc/pgtype/...",
			"github.com/prometheus/..."}
		// Old versions read the real clock of the runtime.
		c.Patches[puddle] = puddlePatches[:1]
		c.Patches[CopyOfSQL] = []Patch{scanContextPatch}
	case "Kubernetes":
		if c = wholeKubernetes(ownCode); isOperator || strings.Contains(ownCode, clientGo+"informers") {
			c.keepAllKinds()
		}
		if isOperator {
			c.addManager()
		}
	default:
		return nil
	}
	c.Patches["github.com/prometheus/client_golang/prometheus"] = []Patch{
		{File: "prometheus/registry.go", Replaces: "(*Registry).Register"}}
	return c
}

var redisLocks = []string{redsync + "/...", "github.com/bsm/redislock"}

// IsRedisLock reports whether the package belongs to a lock library, which may sit on any client.
func IsRedisLock(importPath string) bool { return importpath.MatchesAny(importPath, redisLocks) }

var usesWatches = regexp.MustCompile(`\.Watch\(|client-go/(informers|tools/(cache|watch))`)

var watchers = []string{machinery + "watch", machinery + "util/cache", "k8s.io/utils/trace",
	clientGo + "informers", clientGo + "tools/cache/...", clientGo + "tools/pager",
	clientGo + "tools/watch", clientGo + "dynamic/dynamicinformer",
	clientGo + "metadata/metadatainformer"}

// wholeKubernetes keeps the stubs of all resources that the code does not mention, so that both
// builds share most of their compiled packages. Its patches only give the node a cluster, drop
// events, and tell sim.Leads and the reports what the elector does.
func wholeKubernetes(ownCode string) *Client {
	c := kubernetesClient()
	c.OfferedBy, c.Refused = "scrutineer/clients/kubernetes", nil
	c.Rewritten = append(c.Rewritten, clientGo+"rest", clientGo+"transport",
		clientGo+"util/flowcontrol", clientGo+"util/connrotation")
	if usesWatches.MatchString(ownCode) {
		c.Rewritten = append(c.Rewritten, watchers...)
	}
	patches := map[string][]Patch{clientGo + "tools/leaderelection": {
		{File: "kubernetes/whole/leaderelection.go", Replaces: "NewLeaderElector"},
		{AppliesIf: declares("(*LeaderElector).release"),
			Edits: []Edit{{"(*LeaderElector).release", `(func \(\w+ \*LeaderElector\) .*\{)`,
				"$1 simNoteRelease();"}}}}}
	for _, path := range []string{clientGo + "rest", clientGo + "tools/clientcmd",
		clientGo + "tools/record", machinery + "util/runtime"} {
		for _, one := range c.Patches[path] {
			one.RequiredFrom = ""
			patches[path] = append(patches[path], one)
		}
	}
	groups, isRemovable := groupsIn(ownCode), c.IsRemovable
	c.Patches, c.StubReason = patches, stubsBesides(groups)
	// A typed client compiles only if its configurations for Apply have their methods.
	c.IsRemovable = func(importPath, file string) bool {
		group := strings.TrimPrefix(importPath, clientGo+"applyconfigurations/")
		return isRemovable(importPath, file) && !lists.Has(groups, group)
	}
	return c
}

// keepAllKinds suits code that may reach any resource. The API server reads only a few kinds as
// protobuf, so each client speaks JSON, and the build drops the code for protobuf.
func (c *Client) keepAllKinds() {
	c.IsRemovable, c.KeptMethods = nil, "String Reset ProtoMessage"
	c.StubReason = func(importPath, file string) string {
		if file != "generated.pb.go" || !importpath.IsBelow(importPath, "k8s.io/api") {
			return ""
		}
		return "the build has dropped the protobuf code; add //scrutineer:rewrite " + importPath
	}
	c.Patches[clientGo+"rest"] = append(c.Patches[clientGo+"rest"], first("NewRESTClient",
		`baseURL.Host = "kubernetes.invalid";
		config.ContentType, config.AcceptContentTypes = "application/json", ""`))
}

var (
	// A clientset's CoreV1() counts unless it only goes to resourcelock.New.
	groupInCall   = regexp.MustCompile(`\.([A-Z][a-z]+)\w*?(V\d\w*)\(\)[^,]`)
	groupInImport = regexp.MustCompile(`(?:k8s\.io/api|kubernetes/typed)/(\w+)/(v\d\w*)"`)
	lockInCore    = regexp.MustCompile(`(?i)(configmaps?|endpoints)\w*lock|"(configmaps|endpoints)`)
)

// groupsIn returns the groups of resources that the code mentions, such as "apps/v1". Most of them
// embed types of core/v1.
func groupsIn(code string) (all []string) {
	for _, pattern := range []*regexp.Regexp{groupInCall, groupInImport} {
		for _, match := range pattern.FindAllStringSubmatch(code, -1) {
			if group := strings.ToLower(match[1] + "/" + match[2]); group != "coordination/v1" {
				all = append(all, group)
			}
		}
	}
	if all != nil || lockInCore.MatchString(code) {
		all = append(all, "core/v1")
	}
	return all
}

func stubsBesides(groups []string) func(importPath, file string) string {
	return func(importPath, file string) string {
		for _, group := range groups {
			if strings.HasSuffix(importPath, "/"+group) && !strings.Contains(importPath, "/applyconf") {
				return ""
			}
		}
		return kubernetesStubReason(importPath, file)
	}
}
