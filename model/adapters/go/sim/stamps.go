// Time stamps in messages.
//
// The state lacks the clock, and a message with the time would be new at each heartbeat. So each
// stamp in a message says the time of the start. Its receiver has a clock of its own, and a message
// may take any time, so one old stamp is no surprise there. Only the order of stamps is lost.

package sim

import (
	"regexp"
	"strconv"
	"time"

	"scrutineer/sched"
)

var stampLike = regexp.MustCompile(`\d{4}-\d\d-\d\dT[\d:.]+Z|\d{10,}`)

// The pattern takes long, and the same few messages come again and again.
var hasNoStamp = map[string]bool{}

func withoutStamps(body []byte) []byte {
	if hasNoStamp[string(body)] {
		return body
	}
	hasStamp := false
	fixed := stampLike.ReplaceAllFunc(body, func(text []byte) []byte {
		if start := atStart(text); start != nil {
			text, hasStamp = start, true
		}
		return text
	})
	if hasStamp {
		sched.Bound("a time stamp in a message always says the time of the start")
	} else {
		hasNoStamp[string(body)] = true
	}
	return fixed
}

// atStart returns nil if the number or the date is no stamp.
func atStart(text []byte) []byte {
	number, _ := strconv.ParseInt(string(text), 10, 64)
	date, err := time.Parse(time.RFC3339Nano, string(text))
	if err == nil {
		number = date.Unix()
	}
	unit := sched.StampUnit(number)
	if unit == 0 {
		return nil
	} else if err == nil {
		return []byte(time.Unix(sched.Epoch, 0).UTC().Format(time.RFC3339))
	}
	return strconv.AppendInt(nil, sched.Epoch*unit, 10)
}
