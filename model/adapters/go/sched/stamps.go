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

// stampUnit returns in which part of a second a number is close to the clock: 1, 1000 and so on. It
// returns 0 if the number is no time stamp.
func stampUnit(n int64) int64 {
	const year = 365 * 24 * 3600
	for unit := int64(1); unit <= 1e9 && n >= (epoch-year)*unit; unit *= 1000 {
		if n/unit <= epoch+int64(Live.Now/time.Second)+year {
			return unit
		}
	}
	return 0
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

// Our clock starts in June 2128. This finds that month in the other usual layouts.
var dateLike = regexp.MustCompile(`2128[-/]06[-/]\d\d|Jun [\d :]*(UTC )?2128`)

// HasStamp says whether the text has a time of the node's clock.
func HasStamp(text string) bool {
	_, hasAny := WithoutStamps(text)
	return hasAny || strings.Contains(text, "2128") && dateLike.MatchString(text)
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
