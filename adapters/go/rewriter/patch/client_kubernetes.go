// client-go. The cut is at LeaseInterface, so the real LeaseLock and the election's timers run.

package patch

import (
	"strings"

	"scrutineer/rewriter/importpath"
	"scrutineer/rewriter/query"
)

const (
	clientGo     = "k8s.io/client-go/"
	machinery    = "k8s.io/apimachinery/pkg/"
	leaseClient  = clientGo + "kubernetes/typed/coordination/v1"
	leaseTypes   = "k8s.io/api/coordination/v1"
	resourceLock = clientGo + "tools/leaderelection/resourcelock"
)

func init() {
	const madeUp = "the store keeps neither the times of a Lease nor its count of transitions; " +
		"elect with package leaderelection, or replace this function with sim.Replace"
	Clients = append(Clients, &Client{
		Name:            "Kubernetes",
		ElectionPackage: clientGo + "tools/leaderelection",
		LeaderTest:      "sim.Leads()",
		Tested:          []testedRange{{"k8s.io/client-go", "0.26", "0.38"}},
		NotRewritten: []string{"k8s.io/...", "sigs.k8s.io/...", "golang.org/x/net/...",
			"golang.org/x/text/...", "google.golang.org/protobuf/...", "go.yaml.in/...",
			"github.com/google/gnostic-models/..."},
		StubReason: beyondLeases,
		Generated:  append([]string{"k8s.io/api/...", clientGo + "kubernetes/scheme"}, otherClients...),
		IsRemovable: func(importPath, file string) bool {
			return isEncoder(file) || importpath.IsBelow(importPath, clientGo+"applyconfigurations") &&
				!strings.HasSuffix(importPath, "/coordination/v1")
		},
		// It alone imports the informers of all resources.
		Dropped: []string{clientGo + "tools/leaderelection/leasecandidate.go"},
		Rewritten: []string{clientGo + "tools/leaderelection/...", clientGo + "util/retry",
			machinery + "util/wait", "k8s.io/utils/clock", clientGo + "util/workqueue",
			"sigs.k8s.io/controller-runtime/pkg/manager/signals"},
		Patches: map[string]string{
			clientGo + "kubernetes":               "kubernetes/patches/clientset",
			clientGo + "kubernetes/typed/core/v1": "kubernetes/patches/core",
			clientGo + "rest":                     "kubernetes/patches/rest",
			clientGo + "tools/clientcmd":          "kubernetes/patches/clientcmd",
			clientGo + "tools/leaderelection":     "kubernetes/patches/leaderelection",
			clientGo + "tools/record":             "kubernetes/patches/record",
			leaseClient:                           "kubernetes/patches/coordination",
			machinery + "util/runtime":            "kubernetes/patches/runtime",
			machinery + "util/wait":               "kubernetes/patches/wait",
		},
		Refused: map[string]string{
			leaseTypes + ".AcquireTime": madeUp, resourceLock + ".AcquireTime": madeUp,
			leaseTypes + ".RenewTime": madeUp, resourceLock + ".RenewTime": madeUp,
			leaseTypes + ".LeaseTransitions": madeUp, resourceLock + ".LeaderTransitions": madeUp,
		},
	})
}

var otherClients = []string{clientGo + "kubernetes/typed/...", clientGo + "informers/...",
	clientGo + "listers/...", clientGo + "applyconfigurations/...", clientGo + "discovery/...",
	clientGo + "openapi/...", clientGo + "dynamic/...", "github.com/google/gnostic-models/...",
	"github.com/google/gnostic/..."}

func isEncoder(file string) bool {
	return query.HasName("generated.pb.go types_swagger_doc_generated.go zz_generated.model_name.go "+
		"zz_generated.prerelease-lifecycle.go", file)
}

func beyondLeases(importPath, file string) string {
	isHollow := importpath.MatchesAny(importPath, otherClients) && !strings.HasSuffix(file, ".pb.go")
	if importpath.IsBelow(importPath, "k8s.io/api") {
		isHollow = isEncoder(file) ||
			file == "zz_generated.deepcopy.go" && importPath != "k8s.io/api/core/v1"
	}
	if !isHollow || importPath == leaseClient || importPath == leaseTypes {
		return ""
	}
	return "sim.UseKubernetes plays only Leases, and this needs " + importPath +
		"; replace this function with sim.Replace"
}
