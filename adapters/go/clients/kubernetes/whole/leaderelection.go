//go:build scrutineer

package leaderelection

import (
	"context"

	"scrutineer/datastore"
)

// NewLeaderElector only lets sim.Leads see the leader's callback.
func NewLeaderElector(config LeaderElectionConfig) (*LeaderElector, error) {
	if work := config.Callbacks.OnStartedLeading; work != nil {
		config.Callbacks.OnStartedLeading = func(ctx context.Context) { datastore.Lead(ctx, work) }
	}
	return real_NewLeaderElector(config)
}
