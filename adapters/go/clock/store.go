// A timestamp travels to and from a store as its distance from now. The store has the same memory
// as the nodes, so both sides know only that an older timestamp is old.

package clock

import (
	"time"

	"scrutineer/node"
)

// givesLeastAges is set while a step runs with the least ages of its old timestamps; see Survey.
var givesLeastAges bool

// isOld returns the clock of a search if the distance lies beyond its memory.
func isOld(fromNow time.Duration) (*ticks, bool) {
	c, hasTicks := current.(*ticks)
	return c, hasTicks && !node.Current.IsSimulated && -fromNow > c.memory
}

// ToStore returns the distance of a time from now. A time that is not near is a fixed date.
func ToStore(t time.Time) (fromNow time.Duration, isNear bool) {
	const reach = 700 * 24 * time.Hour
	fromNow = t.Sub(Now())
	if fromNow.Abs() > reach {
		return 0, false
	} else if c, is := isOld(fromNow); is && c.leastAge(-fromNow) > c.memory {
		return -c.memory - c.options.Tick, true
	}
	return fromNow, true
}

// FromStore returns the time at this distance from now. An old one is blurred like the node's own.
func FromStore(fromNow time.Duration) time.Time {
	if c, is := isOld(fromNow); is && !givesLeastAges {
		fromNow -= c.gap()
	}
	return Now().Add(fromNow)
}
