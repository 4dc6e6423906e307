// Time stamps in numbers and in texts.
//
// The state lacks the clock, and a message with the time would be new at each heartbeat. So each
// stamp in a message says the time of the start. Its receiver has a clock of its own, and a message
// may take any time, so one old stamp is no surprise there. Only the order of stamps is lost. The
// state has texts in the same way, since a goroutine often keeps the body that it has sent.

package sched

import (
	"regexp"
	"strconv"
	"strings"
	"time"
)

// The clock starts so late, and at so odd a second, that no counter or constant looks like a time
// stamp in any unit.
const usualEpoch, firstEpoch = 5_276_469_617, 5_000_000_000

var epoch int64 = usualEpoch

// stampUnit returns in which part of a second a number is close to the clock: 1, 1000 and so on. It
// returns 0 if the number is no time stamp. A round one, such as 88 minutes in ns, is none.
func stampUnit(n int64) int64 {
	const reach = 200 * 24 * 3600
	for unit := int64(1); unit <= 1e9 && n >= (epoch-reach)*unit; unit *= 1000 {
		isRound := n%(1e6*unit) == 0 && !IsFirstEdition
		if n/unit <= epoch+int64(Live.Now/time.Second)+reach && !isRound {
			return unit
		}
	}
	return 0
}

// isFixedDate says whether a time is too far from the clock to come from it, as the zero time is.
func isFixedDate(t time.Time) bool {
	const year = 365 * 24 * 3600
	return t.Unix() < epoch-20*year || t.Unix() > epoch+295*year // a Duration has 292 years
}

var stampLike = regexp.MustCompile(`\d{4}-\d\d-\d\dT[\d:.]+Z|\d{10,}`)

// The pattern takes long, and few texts need it.
func mayHaveStamp(text string) bool {
	digits := 0
	for i := 0; i < len(text); i++ {
		if c := text[i]; digits == 10 || c == 'T' && digits == 2 {
			return true
		} else if digits++; c < '0' || c > '9' {
			digits = 0
		}
	}
	return digits == 10
}

// Our clock starts in March 2137. This finds that month in the other usual layouts.
var dateLike = regexp.MustCompile(`2137[-/]03[-/]\d\d|Mar [\d :]*(UTC )?2137`)

// HasStamp says whether the text has a time of the node's clock.
func HasStamp(text string) bool {
	_, hasAny := WithoutStamps(text)
	return hasAny || strings.Contains(text, "2137") && dateLike.MatchString(text)
}

// WithoutStamps sets each stamp in the text to the start, and says whether it has any.
func WithoutStamps(text string) (_ string, hasAny bool) {
	if !mayHaveStamp(text) {
		return text, false
	}
	text = stampLike.ReplaceAllStringFunc(text, func(found string) string {
		number, _ := strconv.ParseInt(found, 10, 64)
		date, err := time.Parse(time.RFC3339Nano, found)
		if err == nil {
			number = date.Unix()
		}
		unit := stampUnit(number)
		if unit == 0 {
			return found
		} else if hasAny = true; err == nil {
			return time.Unix(epoch, 0).UTC().Format(time.RFC3339)
		}
		return strconv.FormatInt(epoch*unit, 10)
	})
	return text, hasAny
}
