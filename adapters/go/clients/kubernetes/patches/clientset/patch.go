//go:build scrutineer

package kubernetes

import (
	"net/http"

	coordination "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/rest"

	"scrutineer/state"
)

// Only the client for Leases is in the state. The others stay nil, and their stubs refuse calls.
func init() { state.Accompany[Clientset]("coordinationV1") }

func NewForConfig(c *rest.Config) (*Clientset, error) { return NewForConfigOrDie(c), nil }

func NewForConfigOrDie(c *rest.Config) *Clientset {
	return &Clientset{coordinationV1: coordination.NewForConfigOrDie(c)}
}

func NewForConfigAndClient(c *rest.Config, h *http.Client) (*Clientset, error) {
	leases, err := coordination.NewForConfigAndClient(c, h)
	return &Clientset{coordinationV1: leases}, err
}
