package link

import (
	"time"

	"scrutineer/datastore"
	"scrutineer/sched"
)

func init() {
	datastore.Offer(datastore.Client{Name: "Redis", Prepare: refuseFencing,
		Hides: []string{"script", "server", "db", "protocol", "rounds", "watch", "extends", "resp"},
		LeaveOut: []string{
			// The hash already identifies the script.
			"github.com/go-redsync/redsync/v4/redis.Script.Src",
			"scrutineer/clients/redis/link.Command.Script", // The digest already identifies the script.
			"github.com/bsm/redislock.Client.tmp"},         // This buffer only holds the last token.
		ErrorTexts: []string{"EOF", errTimeout.Error(), string(ReadOnly), string(Aborted)},
		ServerErrors: "the only error of Redis itself is READONLY for a write, which in a search " +
			"takes effect only as an orphan",
		Assumes: []string{
			"in a search, go-redis always has a free connection, and its dialer and handshake never run",
			"in a search, go-redis repeats a failed command as MaxRetries says, but no transaction. " +
				"Each attempt, and each command of a pipeline, is a call; a backoff below a tick is " +
				"part of the next",
			"in a search, EVALSHA fails at once with NOSCRIPT unless its node has used SCRIPT LOAD"}})
}

func refuseFencing(options datastore.Options) {
	if options.Lease != "" {
		sched.Refuse("sim.UseRedis takes no Lease and Protected, since it cannot tell which grant a " +
			"write belongs to; leave them out, or check fencing with sim.UseStore")
	}
}

// RoundedUp rounds one of the library's durations up to whole ticks. If that changes it, the report
// says so.
func RoundedUp(what string, length time.Duration) time.Duration {
	rounded := datastore.RoundUp(length)
	if rounded != length {
		sched.Remark(what + " of " + length.String() + " counts as " + rounded.String())
	}
	return rounded
}

// AnyWait returns a number of ticks that may pass during a wait of this range. The search tries
// each.
func AnyWait(least, most time.Duration) time.Duration {
	return datastore.AnyTicks(least.Truncate(datastore.Tick()), datastore.RoundUp(most))
}
