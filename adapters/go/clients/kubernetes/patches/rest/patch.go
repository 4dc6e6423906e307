//go:build scrutineer

package rest

func InClusterConfig() (*Config, error) { return &Config{Host: "https://kubernetes.invalid"}, nil }

// Every other client of the API server comes here before it dials.
func NewRequest(*RESTClient) *Request {
	panic("(left out of the build) sim.UseKubernetes plays only the Leases of a clientset; put " +
		"another function in the place of this one with sim.Replace")
}
