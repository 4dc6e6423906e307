//go:build scrutineer

package leaderelection

import (
	"context"

	"scrutineer/datastore"
	"scrutineer/trail"
)

// NewLeaderElector only lets sim.Leads and traces see the leader's callbacks.
func NewLeaderElector(config LeaderElectionConfig) (*LeaderElector, error) {
	if work := config.Callbacks.OnStartedLeading; work != nil {
		config.Callbacks.OnStartedLeading = func(ctx context.Context) { datastore.Lead(ctx, work) }
	}
	if stopped := config.Callbacks.OnStoppedLeading; stopped != nil {
		config.Callbacks.OnStoppedLeading = func() { datastore.NoteDismissal(); stopped() }
	}
	return SimNewElector(config)
}

// SimNewElector serves controller-runtime, whose runnables show who leads.
func SimNewElector(config LeaderElectionConfig) (*LeaderElector, error) {
	if config.RetryPeriod+config.RenewDeadline > config.LeaseDuration {
		trail.Say("RetryPeriod and RenewDeadline add up to more than LeaseDuration, so client-go " +
			"gives up only after the Lease has ended. Lower RenewDeadline")
	}
	return real_NewLeaderElector(config)
}

func simNoteRelease() {
	trail.Say("ReleaseOnCancel is true, so client-go tries to free the Lease before the " +
		"leader's work has stopped. Set it to false")
}
