//go:build scrutineer

package leaderelection

import (
	"context"
	"reflect"

	"scrutineer/sched"
	"scrutineer/sim"
)

func NewLeaderElector(config LeaderElectionConfig) (*LeaderElector, error) {
	sim.Require("Kubernetes")
	if field := reflect.ValueOf(config).FieldByName("Coordinated"); field.IsValid() && field.Bool() {
		sched.Refuse("in a Coordinated election the API server chooses the leader, which is not played")
	}
	sim.Remember(config.LeaseDuration)
	if work := config.Callbacks.OnStartedLeading; work != nil {
		config.Callbacks.OnStartedLeading = func(ctx context.Context) { sim.Lead(ctx, work) }
	}
	return real_NewLeaderElector(config)
}
