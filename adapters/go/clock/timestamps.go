// This file recognises the node's own times in numbers and in texts.

package clock

import (
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"time"

	"scrutineer/state"
)

// epoch is the Unix time at which the clock starts. It lies in March 2137, at so odd a second
// that no counter or constant looks like a timestamp in any unit.
const epoch int64 = 5_276_469_617

func epochIn(unit time.Duration) int64 { return epoch * int64(time.Second/unit) }

func sinceEpoch(t time.Time) time.Duration { return t.Sub(time.Unix(epoch, 0)) }

// TimestampUnit returns the unit in which a number is a Unix time near the clock, from a second to
// a nanosecond. It returns 0 for other numbers, and for round ones such as 88 minutes in
// nanoseconds.
func TimestampUnit(n int64) time.Duration {
	const reach = 200 * 24 * 3600
	first, last := epoch-reach, epoch+int64(now/time.Second)+reach
	for perSecond := int64(1); perSecond <= 1e9 && n >= first*perSecond; perSecond *= 1000 {
		if n/perSecond <= last && n%(1e6*perSecond) != 0 {
			return time.Second / time.Duration(perSecond)
		}
	}
	return 0
}

// timeOfNumber returns a timestamp as a time since the epoch. It adds the fraction that the unit
// has cut off the present time, so that time.Now().Unix() counts as now.
func timeOfNumber(n int64, unit time.Duration) time.Duration {
	return time.Duration(n-epochIn(unit))*unit + now%unit
}

func timestampIn(v reflect.Value) (_ time.Duration, isTimestamp bool) {
	var n int64
	switch {
	case !v.IsValid() || v.Type() == reflect.TypeOf(time.Second):
	case v.Type() == reflect.TypeOf(time.Time{}):
		t := v.Interface().(time.Time)
		return sinceEpoch(t), !isFixedDate(t)
	case v.CanInt():
		n = v.Int()
	case v.CanUint():
		n = int64(v.Uint())
	}
	if unit := TimestampUnit(n); unit > 0 {
		return timeOfNumber(n, unit), true
	}
	return 0, false
}

// isFixedDate reports whether a time is too far from the clock to come from it, like the zero time.
func isFixedDate(t time.Time) bool {
	const year = 365 * 24 * 3600
	return t.Unix() < epoch-20*year || t.Unix() > epoch+295*year // A Duration spans 292 years.
}

func writeFixedDate(d *state.Dumper, t time.Time) { d.Put(strconv.FormatInt(t.UnixMilli(), 10)) }

func distanceFromNow(age time.Duration) string {
	if age < 0 {
		return "now + " + (-age).String()
	} else if age > 0 {
		return "now - " + age.String()
	}
	return "now"
}

var timestampLike = regexp.MustCompile(`\d{4}-\d\d-\d\dT[\d:.]+Z|\d{10,}`)

// mayHaveTimestamp is a quick test that spares most texts the slow regular expression.
func mayHaveTimestamp(text string) bool {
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

// dateLike finds the month of the epoch in the other usual layouts.
var dateLike = regexp.MustCompile(`2137[-/]03[-/]\d\d|Mar [\d :]*(UTC )?2137`)

// HasTimestamp reports whether the text contains a time of the node's clock.
func HasTimestamp(text string) bool {
	_, hasAny := withoutTimestamps(text)
	return hasAny || strings.Contains(text, "2137") && dateLike.MatchString(text)
}

// withoutTimestamps sets each timestamp in the text to the epoch.
func withoutTimestamps(text string) (_ string, hasAny bool) {
	if !mayHaveTimestamp(text) {
		return text, false
	}
	text = timestampLike.ReplaceAllStringFunc(text, func(found string) string {
		number, _ := strconv.ParseInt(found, 10, 64)
		date, err := time.Parse(time.RFC3339Nano, found)
		if err == nil {
			number = date.Unix()
		}
		unit := TimestampUnit(number)
		if unit == 0 {
			return found
		} else if hasAny = true; err == nil {
			return time.Unix(epoch, 0).UTC().Format(time.RFC3339)
		}
		return strconv.FormatInt(epochIn(unit), 10)
	})
	return text, hasAny
}
