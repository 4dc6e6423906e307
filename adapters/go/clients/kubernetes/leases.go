//go:build scrutineer

// Package kubernetes connects client-go to the Leases of a search. It turns each new bit of the
// store into a made-up version and date; programs/stores/kubernetes/calls.h explains that bit.
package kubernetes

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	coordination "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation"

	"scrutineer/datastore"
	"scrutineer/jsonbuf"
	"scrutineer/node"
	"scrutineer/program"
	"scrutineer/random"
	"scrutineer/sched"
	"scrutineer/sim"
	simcontext "scrutineer/standin/context"
	"scrutineer/state"
	"scrutineer/step"
)

func init() {
	const spec = "k8s.io/api/coordination/v1.LeaseSpec."
	const lock = "k8s.io/client-go/tools/leaderelection/resourcelock.LeaderElectionRecord."
	state.Accompany[runtime.Scheme]()
	datastore.Offer(datastore.Client{
		Name:       "Kubernetes",
		NewBackend: func() datastore.Backend { return trialStore{} },
		Prepare:    prepare,
		Describe:   describe,
		Remembers:  true,
		CallsLead:  true,
		Reads:      []string{"Get"},
		Hides:      []string{"name", "bit", "record", "dates", "idle"},
		// Only client-go may use these fields; the rewriter refuses any other code that does.
		LeaveOut: []string{spec + "AcquireTime", spec + "RenewTime", spec + "LeaseTransitions",
			lock + "AcquireTime", lock + "RenewTime", lock + "LeaderTransitions",
			"resourcelock/recordBytes"}, // An old lock has the same fields in this text.
		ErrorTexts: []string{"too many requests"},
		ServerErrors: "the only error of the API server itself is 429, and it takes no effect unless " +
			"the call becomes an orphan",
		Assumes: []string{
			"the code only asks whether a Lease's version or raw record equals the newest it has read",
			"each write of client-go's election changes a Lease's renewTime by a second or more",
			"client-go's rate limit and its own retries are part of a call's delay",
			"where the view has sim.Leads, only OnStartedLeading and its goroutines do the leader's work",
			"events go nowhere"},
	})
}

func prepare(options datastore.Options) {
	if options.Lease != "" {
		sched.Refuse("a Lease of Kubernetes has no fencing; leave out Lease and Protected")
	}
	node.IsInContainer = true
}

func describe(options datastore.Options) jsonbuf.Object {
	if options.Objects == nil {
		return jsonbuf.Object{}
	}
	return jsonbuf.Object{"files": options.Objects}
}

// Leases is the client for the Leases of one namespace.
type Leases struct {
	Namespace string
	Timeout   time.Duration // Timeout limits each call, unless it is 0.
}

// seen holds what a node has last heard of one Lease.
type seen struct {
	bit      int
	isAsking bool
	version  state.Version
}

// A message is a call or a reply.
type message struct {
	Type   string  `json:"type"` // A reply is OK, or has the reason of an error.
	Name   string  `json:"name,omitempty"`
	Bit    int     `json:"bit"`
	Holder *string `json:"holder,omitempty"` // Only traces need this copy.
	Dates  string  `json:"dates,omitempty"`
	Record *record `json:"record,omitempty"`
}

// A record is a Lease without its name, and with leftOut in place of its times.
type record struct {
	Metadata struct {
		Version     string            `json:"resourceVersion,omitempty"`
		Labels      map[string]string `json:"labels,omitempty"`
		Annotations map[string]string `json:"annotations,omitempty"`
	} `json:"metadata"`
	Spec struct {
		Holder    *string `json:"holderIdentity,omitempty"`
		Seconds   *int32  `json:"leaseDurationSeconds,omitempty"`
		RenewTime string  `json:"renewTime,omitempty"`
	} `json:"spec"`
}

const leftOut = "1970-01-01T00:00:00.000000Z"

// Get reads a Lease.
func (l Leases) Get(ctx context.Context, name string, options meta.GetOptions,
) (*coordination.Lease, error) {
	if options.ResourceVersion != "" {
		sched.Refuse("a Get with a resourceVersion may return an old Lease, which the store lacks")
	}
	return l.ask(ctx, message{Type: "Get"}, name)
}

// Write stores a Lease. The verb is Create or Update.
func (l Leases) Write(ctx context.Context, verb string, lease *coordination.Lease, dryRun []string,
) (*coordination.Lease, error) {
	if len(dryRun) > 0 || lease.Name == "" && lease.GenerateName != "" {
		sched.Refuse("the store has no dry runs, and generates no names")
	} else if verb == "Update" && lease.Name == "" { // Old locks keep the result of a failed call.
		return &coordination.Lease{}, errors.New("resource name may not be empty")
	}
	last, r := l.seen(lease.Name), &record{}
	r.Metadata.Labels, r.Metadata.Annotations = lease.Labels, lease.Annotations
	r.Spec.Holder, r.Spec.Seconds = lease.Spec.HolderIdentity, lease.Spec.LeaseDurationSeconds
	if version := lease.ResourceVersion; version != "" && version == last.version.Text {
		r.Metadata.Version = "last seen"
	} else if version != "" {
		r.Metadata.Version = "stale"
	}
	c := message{Type: verb, Holder: r.Spec.Holder, Record: r}
	if renewed := lease.Spec.RenewTime; renewed != nil {
		r.Spec.RenewTime, c.Dates = leftOut, "new"
		if last.version.Text != "" && renewed.Time.Equal(last.version.Date) {
			c.Dates = "seen"
		}
	}
	return l.ask(ctx, c, lease.Name)
}

func (l Leases) seen(name string) *seen { return datastore.Kept[seen](l.Namespace + "/" + name) }

// ask calls the store. With an error it returns an empty Lease, as the real client does.
func (l Leases) ask(ctx context.Context, c message, name string) (*coordination.Lease, error) {
	last, answer := l.seen(name), message{}
	if last.version.Text == "" && (validation.IsDNS1123Subdomain(name) != nil ||
		validation.IsDNS1123Label(l.Namespace) != nil) {
		sched.Refuse(fmt.Sprintf("the Lease is %q in the namespace %q; Kubernetes needs both, and "+
			"takes only names like my-lock-1", name, l.Namespace))
	} else if last.isAsking {
		sched.RefuseSearch("a node makes two calls for one Lease at once; the store's versions " +
			"allow one")
	}
	if l.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = simcontext.WithTimeout(ctx, l.Timeout)
		defer cancel()
	}
	c.Name, c.Bit, last.isAsking = "Lease "+l.Namespace+"/"+name, last.bit, true
	err := datastore.Ask(ctx, c.Type, c, &answer)
	if err == sim.ErrLost && datastore.MayBeRejected() {
		err = anyFailure(ctx, c.Type, name)
	} else if err == nil && c.Type == "Get" && datastore.HasForgotten() {
		step.Abandon("a Get fails if the node's calls have taken longer than the lease")
		err = sim.ErrLost
	} else if err == nil && 1 < answer.Bit && answer.Bit < last.bit {
		err = sim.ErrLost // A stored simulation counts its bits up, and loses an overtaken reply.
	}
	if last.isAsking = false; err != nil {
		return &coordination.Lease{}, err
	} else if answer.Type != "OK" {
		return &coordination.Lease{}, statusError(answer.Type, name)
	}
	if answer.Bit != last.bit || last.version.Text == "" {
		last.bit = answer.Bit
		last.version.Renew()
	}
	r := answer.Record
	lease := &coordination.Lease{
		ObjectMeta: meta.ObjectMeta{Namespace: l.Namespace, Name: name, Labels: r.Metadata.Labels,
			Annotations: r.Metadata.Annotations, ResourceVersion: last.version.Text},
		Spec: coordination.LeaseSpec{HolderIdentity: r.Spec.Holder, LeaseDurationSeconds: r.Spec.Seconds}}
	if r.Spec.RenewTime != "" {
		lease.Spec.RenewTime = &meta.MicroTime{Time: last.version.Date}
	}
	if r.Spec.Seconds != nil {
		datastore.Remember(time.Duration(*r.Spec.Seconds) * time.Second)
	}
	return lease, nil
}

var failures = &program.Site{Where: "a failed call for a Lease", Names: []string{"verb", "context"}}

// anyFailure chooses between a lost call and the error that client-go returns after its last status
// 429. The earlier retries count as part of the call, because the caller's context and the client's
// Timeout cover them all.
func anyFailure(ctx context.Context, verb, name string) error {
	frame := sched.Enter()
	defer frame.Leave()
	if frame.At(failures, &verb, &ctx); random.AnyCase("no reply", "the status 429") == 0 {
		return sim.ErrLost
	} else if verb == "Create" { // The path of this request has no name.
		name = ""
	}
	const retryAfterSeconds = 1
	method := map[string]string{"Get": "GET", "Create": "POST", "Update": "PUT"}[verb]
	return apierrors.NewGenericServerResponse(http.StatusTooManyRequests, method,
		coordination.Resource("leases"), name, "Too many requests, please try again later.",
		retryAfterSeconds, true)
}

var codes = map[string]int32{"NotFound": http.StatusNotFound, "Conflict": http.StatusConflict,
	"AlreadyExists": http.StatusConflict, "Invalid": http.StatusUnprocessableEntity,
	"InternalError": http.StatusInternalServerError}

func statusError(reason, name string) error {
	status := meta.Status{Status: meta.StatusFailure, Code: codes[reason],
		Message: fmt.Sprintf("the Lease %q: %s", name, reason)}
	if reason != "InternalError" { // A real server names no reason for an internal error.
		status.Reason = meta.StatusReason(reason)
	}
	return &apierrors.StatusError{ErrStatus: status}
}
