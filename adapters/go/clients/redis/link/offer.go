package link

import (
	"reflect"
	"time"

	"scrutineer/clients/redis/store"
	"scrutineer/sched"
	"scrutineer/sim"
)

func init() {
	sim.Offer(sim.Client{Name: "Redis", NewBackend: store.New, Prepare: refuseFencing,
		Hides: []string{"script", "server", "rounds", "slot", "watch", "extends"},
		LeaveOut: []string{"github.com/go-redsync/redsync/v4/redis.Script.Src", // it has a hash
			"scrutineer/clients/redis/store.Command.Script", // so has this
			"github.com/bsm/redislock.Client.tmp"},          // would keep the last token in use
		ErrorTexts: []string{"EOF", errTimeout.Error(), string(ReadOnly), string(Aborted)},
		ServerErrors: "the only error of Redis itself is READONLY for a write, which may still have " +
			"taken effect, as when go-redis has repeated it after a lost reply",
		Assumes: []string{
			"an address of Redis means the same server at all nodes; go-redis always has a free " +
				"connection, and its dialer and handshake never run",
			"go-redis repeats a failed command as MaxRetries says, but no transaction. Each attempt, " +
				"and each command of a pipeline, is a call; a backoff below a tick is part of the next",
			"EVALSHA fails at once with NOSCRIPT unless its node has used SCRIPT LOAD",
			"no code depends on the order of the keys, of a hash or of a set in Redis, or on how Lua " +
				"writes a number of over 14 digits or a fraction",
			"a WATCH ends the watch that an earlier, failed transaction of its node has left behind"}})
}

func refuseFencing(options sim.StoreOptions) {
	if options.Lease != "" {
		sched.Refuse("sim.UseRedis takes no Lease and Protected, since it cannot tell which grant a " +
			"write belongs to; leave them out, or check fencing with sim.UseStore")
	}
}

// KeepOnly leaves the other fields of a library's struct out of the state. Its versions have
// different fields, so it need not have each of these.
func KeepOnly[T any](fields ...string) {
	t := reflect.TypeOf((*T)(nil)).Elem()
	prefix := t.PkgPath() + "." + t.Name() + "."
	for i := 0; i < t.NumField(); i++ {
		sched.LeftOut[prefix+t.Field(i).Name] = true
	}
	for _, field := range fields {
		delete(sched.LeftOut, prefix+field)
	}
}

// RoundedUp returns whole ticks. The report says so if they differ from the library's own time.
func RoundedUp(what string, length time.Duration) time.Duration {
	rounded := (length + sched.Tick - 1).Truncate(sched.Tick)
	if rounded != length {
		sched.Remark(what + " of " + length.String() + " counts as " + rounded.String())
	}
	return rounded
}

// AnyWait returns each number of ticks that may come during a wait of this range.
func AnyWait(least, most time.Duration) time.Duration {
	return sched.AnyTicks(least.Truncate(sched.Tick), (most + sched.Tick - 1).Truncate(sched.Tick))
}
