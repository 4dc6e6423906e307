//go:build scrutineer

package wait

import (
	"time"

	"scrutineer/sched"
)

func Jitter(least time.Duration, factor float64) time.Duration {
	if factor <= 0 {
		factor = 1
	}
	return sched.AnyTicks(least, least+time.Duration(factor*float64(least)))
}
