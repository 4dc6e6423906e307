//go:build scrutineer

package wait

import (
	"context"
	"time"

	"scrutineer/datastore"
)

// After acquiring the lease, the loop draws one more delay that it never waits for. isLastDraw
// skips that draw, which would add a step between the store's reply and the leader's callback.
var isLastDraw bool

func noteEnd(done <-chan struct{}, drawsNext bool) {
	select {
	case <-done:
		isLastDraw = drawsNext
	default:
	}
}

func JitterUntil(f func(), period time.Duration, factor float64, slides bool,
	done <-chan struct{}) {
	round := func() { f(); noteEnd(done, slides && factor > 0) }
	real_JitterUntil(round, period, factor, slides, done)
}

func JitterUntilWithContext(ctx context.Context, f func(context.Context), period time.Duration,
	factor float64, slides bool) {
	round := func(ctx context.Context) { f(ctx); noteEnd(ctx.Done(), slides && factor > 0) }
	real_JitterUntilWithContext(ctx, round, period, factor, slides)
}

func Jitter(least time.Duration, factor float64) time.Duration {
	if isLastDraw {
		isLastDraw = false
		return least
	} else if !datastore.IsInUse() {
		return real_Jitter(least, factor)
	} else if factor <= 0 {
		factor = 1
	}
	return datastore.AnyTicks(least, least+time.Duration(factor*float64(least)))
}
