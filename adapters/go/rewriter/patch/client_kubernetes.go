// This file describes client-go. The simulation starts at LeaseInterface, so the real LeaseLock and
// the election's real timers run.

package patch

import (
	"go/ast"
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

func kubernetesClient() *Client {
	const notStored = "the store keeps neither the times of a Lease nor its count of transitions; " +
		"elect with package leaderelection, or replace this function with sim.Replace"
	return &Client{
		Name:            "Kubernetes",
		ElectionPackage: clientGo + "tools/leaderelection",
		LeaderTest:      "sim.Leads()",
		Tested:          []testedRange{{"k8s.io/client-go", "0.17", "0.38"}},
		NotRewritten: []string{"k8s.io/...", "sigs.k8s.io/...", "golang.org/x/net/...",
			"golang.org/x/text/...", "google.golang.org/protobuf/...", "go.yaml.in/...",
			"github.com/google/gnostic-models/..."},
		StubReason: kubernetesStubReason,
		Generated:  append([]string{"k8s.io/api/...", clientGo + "kubernetes/scheme"}, otherClients...),
		IsRemovable: func(importPath, file string) bool {
			return isEncoder(file) || importpath.IsBelow(importPath, clientGo+"applyconfigurations") &&
				!strings.HasSuffix(importPath, "/coordination/v1")
		},
		// This one file would pull in the informers of all resources.
		Dropped: []string{clientGo + "tools/leaderelection/leasecandidate.go"},
		Rewritten: []string{clientGo + "tools/leaderelection/...", clientGo + "util/retry",
			machinery + "util/wait", "k8s.io/utils/clock", clientGo + "util/workqueue",
			machinery + "util/clock", Manager + "/signals"},
		Patches: kubernetesPatches,
		Refused: map[string]string{
			leaseTypes + ".AcquireTime": notStored, resourceLock + ".AcquireTime": notStored,
			leaseTypes + ".RenewTime": notStored, resourceLock + ".RenewTime": notStored,
			leaseTypes + ".LeaseTransitions": notStored, resourceLock + ".LeaderTransitions": notStored,
		},
	}
}

var kubernetesPatches = map[string][]Patch{
	clientGo + "kubernetes": {{File: "kubernetes/patches/clientset/patch.go",
		Replaces:          "NewForConfig NewForConfigOrDie",
		ReplacesIfPresent: "NewForConfigAndClient", RequiredFrom: "0.26"}},
	clientGo + "kubernetes/typed/core/v1": {{File: "kubernetes/patches/core/patch.go",
		Replaces: `New NewForConfig NewForConfigOrDie (*CoreV1Client).RESTClient
			(*CoreV1Client).Events (*CoreV1Client).ConfigMaps (*CoreV1Client).Endpoints`},
		{File: "kubernetes/patches/core/calls.go", AppliesIf: takesContext("configMaps", true)},
		{File: "kubernetes/patches/core/old_calls.go", AppliesIf: takesContext("configMaps", false)}},
	clientGo + "rest": {{File: "kubernetes/patches/rest/patch.go", Replaces: "InClusterConfig"}},
	clientGo + "tools/clientcmd": {{File: "kubernetes/patches/clientcmd/patch.go",
		Replaces: `(*ClientConfigLoadingRules).Load (*DeferredLoadingClientConfig).ClientConfig
			(*DeferredLoadingClientConfig).Namespace`}},
	clientGo + "tools/leaderelection": {
		{File: "kubernetes/patches/leaderelection/patch.go", Replaces: "NewLeaderElector"},
		{File: "kubernetes/patches/leaderelection/recovery.go",
			Replaces:  "(*LeaderElector).recordAttempt",
			AppliesIf: declares("(*LeaderElector).recordAttempt"), RequiredFrom: "0.38"}},
	clientGo + "tools/record": {{File: "kubernetes/patches/record/patch.go",
		Replaces: `NewBroadcaster (*recorderImpl).generateEvent
			(*eventBroadcasterImpl).StartRecordingToSink (*eventBroadcasterImpl).StartEventWatcher`,
		ReplacesIfPresent: "(*eventBroadcasterImpl).Shutdown", RequiredFrom: "0.17"},
		{File: "kubernetes/patches/record/structured.go",
			Replaces:  "(*eventBroadcasterImpl).StartStructuredLogging",
			AppliesIf: declares("(*eventBroadcasterImpl).StartStructuredLogging"), RequiredFrom: "0.19"}},
	leaseClient: {{File: "kubernetes/patches/coordination/patch.go",
		Replaces:          "NewForConfig (*CoordinationV1Client).Leases",
		ReplacesIfPresent: "NewForConfigAndClient", RequiredFrom: "0.26"},
		{File: "kubernetes/patches/coordination/calls.go", AppliesIf: takesContext("leases", true)},
		{File: "kubernetes/patches/coordination/old_calls.go",
			AppliesIf: takesContext("leases", false)}},
	machinery + "util/runtime": {{File: "kubernetes/patches/runtime/patch.go",
		Replaces:          "HandleCrash",
		ReplacesIfPresent: "HandleCrashWithContext HandleCrashWithLogger", RequiredFrom: "0.37"}},
	machinery + "util/wait": {{File: "kubernetes/patches/wait/patch.go",
		Replaces: "Jitter JitterUntil JitterUntilWithContext"}},
}

// takesContext tests whether the calls of a typed client take one. New versions inherit Get.
func takesContext(client string, wanted bool) func(Declarations) bool {
	return func(d Declarations) bool {
		get, isDeclared := d["(*"+client+").Get"].(*ast.FuncDecl)
		return wanted == (!isDeclared || get.Type.Params.NumFields() > 2)
	}
}

// otherClients lists the generated packages that serve resources other than Leases.
var otherClients = []string{clientGo + "kubernetes/typed/...", clientGo + "informers/...",
	clientGo + "listers/...", clientGo + "applyconfigurations/...", clientGo + "discovery/...",
	clientGo + "openapi/...", clientGo + "dynamic/...", "github.com/google/gnostic-models/...",
	"github.com/google/gnostic/..."}

func isEncoder(file string) bool {
	return query.HasName("generated.pb.go types_swagger_doc_generated.go zz_generated.model_name.go "+
		"zz_generated.prerelease-lifecycle.go", file)
}

func kubernetesStubReason(importPath, file string) string {
	isStubbed := importpath.MatchesAny(importPath, otherClients) && !strings.HasSuffix(file, ".pb.go")
	if importpath.IsBelow(importPath, "k8s.io/api") {
		isStubbed = isEncoder(file) ||
			file == "zz_generated.deepcopy.go" && importPath != "k8s.io/api/core/v1"
	}
	if !isStubbed || importPath == leaseClient || importPath == leaseTypes {
		return ""
	}
	return "sim.UseKubernetes plays only Leases, and this needs " + importPath +
		"; replace this function with sim.Replace"
}
