//go:build scrutineer

// pgxpool is rewritten with the user's code. This patch keeps its statistics and its long timers
// out of a search.

package pgxpool

import (
	"math/rand"
	"time"

	"github.com/jackc/puddle/v2"

	"scrutineer/clients/postgres/link"
	"scrutineer/clock"
	"scrutineer/state"
)

func init() {
	state.KeepOnly[connResource]("conn", "maxAgeTime", "readyTime")
	state.KeepOnly[Config]()
	state.KeepOnly[puddle.Resource[*connResource]]("value", "lastUsedNano", "poolResetCount",
		"status")
	state.KeepOnly[puddle.Pool[*connResource]]("mux", "acquireSem", "destructWG", "allResources",
		"idleResources", "resetCount", "baseAcquireCtx", "closed")
	for _, counter := range []string{"newConnsCount", "lifetimeDestroyCount", "idleDestroyCount"} {
		state.LeaveOut("github.com/jackc/pgx/v5/pgxpool.Pool." + counter)
	}
}

func (p *Pool) isExpired(res *puddle.Resource[*connResource]) bool {
	return link.Lifetime(p.maxConnLifetime) == p.maxConnLifetime && p.real_isExpired(res)
}

func simEnd(config *Config, end time.Time) time.Time {
	if link.Lifetime(config.MaxConnLifetime) != config.MaxConnLifetime {
		return time.Time{}
	}
	return end
}

func simJitter(config *Config) float64 {
	if config.MaxConnLifetimeJitter > 0 && link.Lifetime(config.MaxConnLifetime) > 0 {
		return rand.Float64()
	}
	return 0
}

// Our socket closes at once.
func simCleanupDone() <-chan struct{} {
	done := make(chan struct{})
	close(done)
	return done
}

// A check of health only ends old connections, and opens new ones, which takes no time.
func (p *Pool) checksHealth() bool {
	return link.Lifetime(p.maxConnLifetime) > 0 || link.Lifetime(p.maxConnIdleTime) > 0
}

func (p *Pool) triggerHealthCheck() {
	if p.checksHealth() {
		p.real_triggerHealthCheck()
	}
}

func (p *Pool) simPeriod() time.Duration {
	if p.checksHealth() {
		return p.healthCheckPeriod
	}
	return 2 * clock.LongestTimer
}
