//go:build scrutineer

// This patch rounds redsync's durations up to whole ticks. By default they are small fractions of
// the lock's expiry, and a tick that divides them would make the search far too large.
//
// Old versions of redsync have no timeoutFactor, and run without this patch.

package redsync

import (
	"time"

	"scrutineer/clients/redis/link"
)

func (r *Redsync) NewMutex(name string, options ...Option) *Mutex {
	m := r.real_NewMutex(name, append([]Option{WithRetryDelayFunc(simDelay)}, options...)...)
	expiry := float64(m.expiry)
	// Rounding up does not change the ticks at which the lock is still valid.
	validity := link.RoundedUp("redsync's validity", m.expiry-time.Duration(expiry*m.driftFactor))
	timeout := link.RoundedUp("redsync's timeout", time.Duration(expiry*m.timeoutFactor))
	// The extra half nanosecond absorbs the rounding error of the division when redsync truncates.
	m.driftFactor = (float64(m.expiry-validity) + 0.5) / expiry
	m.timeoutFactor = (float64(timeout) + 0.5) / expiry
	return m
}

func simDelay(int) time.Duration {
	return link.AnyWait(minRetryDelayMilliSec*time.Millisecond,
		maxRetryDelayMilliSec*time.Millisecond)
}

func WithRetryDelay(delay time.Duration) Option {
	return WithRetryDelayFunc(func(int) time.Duration { return link.AnyWait(delay, delay) })
}
