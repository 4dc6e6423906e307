// The clock of each incarnation starts at the epoch. So the timestamps on the disk have to move to
// the new clock after a crash. They keep only what the state knows of them: the distance from now
// or, for old timestamps, their order.

package clock

import (
	"encoding/hex"
	"regexp"
	"strconv"
	"strings"
	"time"

	"scrutineer/choice"
	"scrutineer/step"
)

// A Mover maps one time since the epoch to another.
type Mover = func(time.Duration) time.Duration

// gob and MarshalBinary begin each time near our clock with binaryHead.
const binaryHead, binaryLength = "\x01\x00\x00\x00\x0f", 15

var (
	// dateLayouts has RFC 3339, the layouts of Time.String and of package log, and RFC 1123. A zone
	// may follow each.
	dateLayouts = []string{"2006-01-02T15:04:05", "2006-01-02 15:04:05", "2006/01/02 15:04:05",
		"Mon, 02 Jan 2006 15:04:05"}
	// storedTimestamp matches the dateLayouts, and long numbers.
	storedTimestamp = regexp.MustCompile(`(\d{4}[-/]\d\d[-/]\d\d[T ]|\w{3}, \d\d \w{3} \d{4} )` +
		`\d\d:\d\d:\d\d(\.\d+)?|\d{10,}`)
	// partOfJSON also matches escapes, so that their digits do not become part of a timestamp.
	partOfJSON = regexp.MustCompile(`\{"hex":"[0-9a-f]*"\}|\\u....|\\.|` + storedTimestamp.String())
)

// NoteUnmovedDates reports a date on the disk of a start that is in none of the dateLayouts, and so
// still belongs to the previous clock.
func NoteUnmovedDates(disk string) {
	if strings.Contains(disk, "2137") &&
		dateLike.MatchString(storedTimestamp.ReplaceAllString(disk, "")) {
		step.Choose(choice.StoredDate, 2)
	}
}

// mayHaveStoredTimestamp is a quick test. The clock stays within 200 days of March 2137, so the
// year of each date begins with 213.
func mayHaveStoredTimestamp(text string) bool {
	return len(text) >= 10 &&
		(mayHaveTimestamp(text) || strings.Contains(text, "213") || strings.Contains(text, binaryHead))
}

func movedTime(t time.Time, move Mover) time.Time {
	start := time.Unix(epoch, 0).UTC()
	return start.Add(move(t.Sub(start)))
}

// movedTimestamp returns the text unchanged unless all of it is one timestamp.
func movedTimestamp(text string, move Mover) string {
	if n, err := strconv.ParseInt(text, 10, 64); err == nil && TimestampUnit(n) > 0 {
		unit := TimestampUnit(n)
		return strconv.FormatInt(epochIn(unit)+int64(move(timeOfNumber(n, unit))/unit), 10)
	}
	for _, layout := range dateLayouts {
		if t, err := time.Parse(layout, text); err == nil && isNearClock(t) {
			// A trailing zero shows that the fraction has a fixed length, which its parser demands.
			if _, fraction, _ := strings.Cut(text, "."); strings.HasSuffix(fraction, "0") {
				return movedTime(t, move).Format(layout + "." + strings.Repeat("0", len(fraction)))
			}
			return movedTime(t, move).Format(layout + ".999999999")
		}
	}
	return text
}

func isNearClock(t time.Time) bool { return TimestampUnit(t.Unix()) == time.Second }

func movedInBytes(text string, move Mover) string {
	bytes := []byte(storedTimestamp.ReplaceAllStringFunc(text, func(found string) string {
		return movedTimestamp(found, move)
	}))
	for i := 0; i+binaryLength <= len(bytes); i++ {
		var t time.Time
		if part := bytes[i : i+binaryLength]; string(part[:len(binaryHead)]) == binaryHead &&
			t.UnmarshalBinary(part) == nil && isNearClock(t) {
			moved, _ := movedTime(t, move).MarshalBinary() // A time in UTC always marshals.
			copy(part, moved)
		}
	}
	return string(bytes)
}

func movedInJSON(disk string, move Mover) string {
	const head, tail = `{"hex":"`, `"}`
	if !mayHaveStoredTimestamp(disk) && !strings.Contains(disk, head) {
		return disk
	}
	return partOfJSON.ReplaceAllStringFunc(disk, func(found string) string {
		if !strings.HasPrefix(found, head) {
			return movedTimestamp(found, move)
		}
		bytes, err := hex.DecodeString(found[len(head) : len(found)-len(tail)])
		if err != nil || !mayHaveStoredTimestamp(string(bytes)) {
			return found
		}
		return head + hex.EncodeToString([]byte(movedInBytes(string(bytes), move))) + tail
	})
}

// timesOnDisk returns the timestamps in the order of the text.
func timesOnDisk(disk string) (all []time.Duration) {
	current.MoveOnDisk(disk, func(t time.Duration) time.Duration {
		all = append(all, t)
		return t
	})
	return all
}

// HasTimesOnDisk reports whether the JSON of a disk has a timestamp that moves after a crash.
func HasTimesOnDisk(disk []byte) bool { return timesOnDisk(string(disk)) != nil }

// ForNextIncarnation returns the disk as the node would find it after an immediate restart.
func ForNextIncarnation(disk []byte) []byte {
	all := timesOnDisk(string(disk))
	if all == nil {
		return disk
	}
	return []byte(current.MoveOnDisk(string(disk), func(t time.Duration) time.Duration {
		if current.showsAge(t) {
			return t - now
		}
		notOlder := map[time.Duration]bool{}
		for _, other := range all {
			if other >= t && !current.showsAge(other) {
				notOlder[other] = true
			}
		}
		return -time.Duration(len(notOlder)) * LongestTimer
	}))
}
