//go:build scrutineer

// Old locks of client-go keep their record in an annotation of a ConfigMap or of Endpoints. They
// write only what they have read, and then these resources behave like a Lease. So the store keeps
// each as a Lease with a name such as configmap.my-lock.

package kubernetes

import (
	"context"
	"encoding/json"
	"reflect"
	"strings"

	coordination "k8s.io/api/coordination/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const recordKey = "control-plane.alpha.kubernetes.io/leader"

type annotation struct {
	Holder    *string `json:"holderIdentity"`
	Seconds   *int32  `json:"leaseDurationSeconds"`
	RenewTime string  `json:"renewTime"`
}

// Annotated is a lock's client for the resource T.
type Annotated[T any] struct{ Leases Leases }

func (Annotated[T]) leaseName(name string) string {
	if name == "" {
		return ""
	}
	return strings.ToLower(reflect.TypeOf(new(T)).Elem().Name()) + "." + name
}

// Get reads the resource.
func (a Annotated[T]) Get(ctx context.Context, name string, o meta.GetOptions) (*T, error) {
	return a.resourceOf(a.Leases.Get(ctx, a.leaseName(name), o))
}

// Write stores the resource. The verb is Create or Update.
func (a Annotated[T]) Write(ctx context.Context, verb string, resource *T) (*T, error) {
	object, written := any(resource).(meta.Object), annotation{}
	if err := json.Unmarshal([]byte(object.GetAnnotations()[recordKey]), &written); err != nil {
		return new(T), err
	} else if *written.Seconds == 0 { // Only a real Lease needs a duration.
		written.Seconds = nil
	}
	// The lock never reads this text again, and its dates would keep the state from repeating.
	delete(object.GetAnnotations(), recordKey)
	lease := &coordination.Lease{}
	lease.Name, lease.ResourceVersion = a.leaseName(object.GetName()), object.GetResourceVersion()
	lease.Spec.HolderIdentity, lease.Spec.LeaseDurationSeconds = written.Holder, written.Seconds
	lease.Spec.RenewTime = &meta.MicroTime{}
	return a.resourceOf(a.Leases.Write(ctx, verb, lease, nil))
}

func (Annotated[T]) resourceOf(lease *coordination.Lease, err error) (*T, error) {
	resource := new(T)
	if err != nil {
		return resource, err
	}
	// Our versions are dates.
	text, err := json.Marshal(annotation{lease.Spec.HolderIdentity, lease.Spec.LeaseDurationSeconds,
		lease.ResourceVersion})
	object := any(resource).(meta.Object)
	object.SetName(lease.Name[strings.Index(lease.Name, ".")+1:])
	object.SetResourceVersion(lease.ResourceVersion)
	object.SetAnnotations(map[string]string{recordKey: string(text)})
	return resource, err
}
