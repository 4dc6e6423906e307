//go:build scrutineer

package clientcmd

import (
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd/api"
)

// The simulated disk has no kubeconfig, so every way to load one yields the simulated cluster.

func (*ClientConfigLoadingRules) Load() (*api.Config, error) { return api.NewConfig(), nil }

func (*DeferredLoadingClientConfig) ClientConfig() (*rest.Config, error) {
	return rest.InClusterConfig()
}

func (c *DeferredLoadingClientConfig) Namespace() (string, bool, error) {
	if c.overrides != nil && c.overrides.Context.Namespace != "" {
		return c.overrides.Context.Namespace, true, nil
	}
	return "default", false, nil
}
