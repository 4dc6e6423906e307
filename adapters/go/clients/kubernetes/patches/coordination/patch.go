//go:build scrutineer

package v1

import (
	"net/http"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	store "scrutineer/clients/kubernetes"
	"scrutineer/datastore"
	"scrutineer/sched"
	"scrutineer/state"
)

func init() { state.Accompany[rest.Config]("Timeout") }

// noConnection refuses the calls that the simulated Leases leave to the real client.
type noConnection struct {
	rest.Interface
	timeout time.Duration
}

func (noConnection) Verb(string) *rest.Request {
	sched.Refuse("sim.UseKubernetes plays only Get, Create and Update of a Lease; replace " +
		"this function with sim.Replace")
	return nil
}

func (c noConnection) Get() *rest.Request                  { return c.Verb("GET") }
func (c noConnection) Put() *rest.Request                  { return c.Verb("PUT") }
func (c noConnection) Post() *rest.Request                 { return c.Verb("POST") }
func (c noConnection) Delete() *rest.Request               { return c.Verb("DELETE") }
func (c noConnection) Patch(types.PatchType) *rest.Request { return c.Verb("PATCH") }

func NewForConfig(c *rest.Config) (*CoordinationV1Client, error) {
	datastore.Require("Kubernetes")
	return &CoordinationV1Client{noConnection{timeout: c.Timeout}}, nil
}

func NewForConfigAndClient(_ *rest.Config, h *http.Client) (*CoordinationV1Client, error) {
	if h == nil {
		h = http.DefaultClient
	}
	return NewForConfig(&rest.Config{Timeout: h.Timeout})
}

// playedLeases sends calls to the simulated store.
type playedLeases struct {
	LeaseInterface `state:"-"`
	store          store.Leases
}

func (c *CoordinationV1Client) Leases(namespace string) LeaseInterface {
	connection, isOurs := c.restClient.(noConnection)
	if !isOurs {
		sched.Refuse("this client does not come from NewForConfig, so it would dial a real server")
	}
	return playedLeases{c.real_Leases(namespace),
		store.Leases{Namespace: namespace, Timeout: connection.timeout}}
}
