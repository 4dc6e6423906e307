//go:build scrutineer

package leaderelection

import (
	"context"
	"reflect"
	"time"

	"scrutineer/datastore"
	"scrutineer/sched"
)

func NewLeaderElector(config LeaderElectionConfig) (*LeaderElector, error) {
	datastore.Require("Kubernetes")
	if field := reflect.ValueOf(config).FieldByName("Coordinated"); field.IsValid() && field.Bool() {
		sched.Refuse("in a Coordinated election the API server chooses the leader, which is not played")
	} else if config.RetryPeriod > 0 && config.RetryPeriod < time.Second {
		sched.Refuse("the RetryPeriod is " + config.RetryPeriod.String() + ", but client-go tells " +
			"renewals apart only by whole seconds, which is not played; accepted: 1s or more")
	}
	datastore.Remember(config.LeaseDuration)
	if work := config.Callbacks.OnStartedLeading; work != nil {
		config.Callbacks.OnStartedLeading = func(ctx context.Context) { datastore.Lead(ctx, work) }
	}
	return real_NewLeaderElector(config)
}
