//go:build scrutineer

package leaderelection

import (
	"context"

	"scrutineer/datastore"
	"scrutineer/trail"
)

// NewLeaderElector only lets sim.Leads see the leader's callback.
func NewLeaderElector(config LeaderElectionConfig) (*LeaderElector, error) {
	if work := config.Callbacks.OnStartedLeading; work != nil {
		config.Callbacks.OnStartedLeading = func(ctx context.Context) { datastore.Lead(ctx, work) }
	}
	return real_NewLeaderElector(config)
}

// SimNewElector serves controller-runtime, whose runnables show who leads.
func SimNewElector(config LeaderElectionConfig) (*LeaderElector, error) {
	return real_NewLeaderElector(config)
}

func simNoteRelease() {
	trail.Say("ReleaseOnCancel makes client-go try to free the Lease, and it does not wait " +
		"for the leader's work to stop first")
}
