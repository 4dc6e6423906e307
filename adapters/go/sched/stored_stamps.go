// Timestamps on the disk, if there are no ticks.
//
// The state lacks the clock, and the next life begins with a new one. So the disk that a crash
// leaves has each timestamp on that new clock, and keeps only what the state knows of it: its
// distance from now or, if it is old, its place among the other old ones.

package sched

import (
	"encoding/hex"
	"regexp"
	"strconv"
	"strings"
	"time"

	"scrutineer/choice"
)

// Disks returns the JSON of all that a crash may leave, as the code has written it.
var Disks = func() string { return "" }

// MovesStoredStamps is false with ticks, and for a trace whose disks have the old life's times.
func MovesStoredStamps() bool { return Tick == 0 && !choice.IsOldEdition }

// A mover takes a time since the start, and returns another.
type mover = func(time.Duration) time.Duration

// binaryHead begins what gob and MarshalBinary make of a time near our clock.
const binaryHead, binaryLength = "\x01\x00\x00\x00\x0f", 15

var (
	// These are the dateLayouts, and numbers.
	storedStamp = regexp.MustCompile(`(\d{4}[-/]\d\d[-/]\d\d[T ]|\w{3}, \d\d \w{3} \d{4} )` +
		`\d\d:\d\d:\d\d(\.\d+)?|\d{10,}`)
	// This skips escapes, whose digits might touch those of a stamp.
	partOfJSON = regexp.MustCompile(`\{"hex":"[0-9a-f]*"\}|\\u....|\\.|` + storedStamp.String())
)

// dateLayouts returns RFC 3339, what Time.String and package log write, and RFC 1123. A zone may
// follow each.
func dateLayouts() []string {
	all := []string{"2006-01-02T15:04:05", "2006-01-02 15:04:05", "2006/01/02 15:04:05",
		"Mon, 02 Jan 2006 15:04:05"}
	if choice.IsBeforeEdition4 {
		return all[:2]
	}
	return all
}

// MeetOtherDates names a date on the disk of a start that is in none of these layouts. It has not
// moved to the new clock.
func MeetOtherDates(disk string) {
	if strings.Contains(disk, "2137") && dateLike.MatchString(storedStamp.ReplaceAllString(disk, "")) {
		Choose(choice.StoredDate, 2)
	}
}

// The clock stays within 200 days of March 2137, so the year of a date begins with 213.
func mayHaveStoredStamp(text string) bool {
	return len(text) >= 10 &&
		(mayHaveStamp(text) || strings.Contains(text, "213") || strings.Contains(text, binaryHead))
}

func movedTime(t time.Time, move mover) time.Time {
	start := time.Unix(epoch, 0).UTC()
	return start.Add(move(t.Sub(start)))
}

// movedStamp returns the text as it is unless all of it is one timestamp.
func movedStamp(text string, move mover) string {
	if n, err := strconv.ParseInt(text, 10, 64); err == nil && stampUnit(n) > 0 {
		unit := stampUnit(n)
		step := time.Second / time.Duration(unit)
		moved := move(time.Duration(n-epoch*unit)*step + Live.Now%step)
		return strconv.FormatInt(epoch*unit+int64(moved/step), 10)
	}
	for _, layout := range dateLayouts() {
		if t, err := time.Parse(layout, text); err == nil && stampUnit(t.Unix()) == 1 {
			// A layout with zeros at its end has a fixed length, and its reader insists on that.
			if _, fraction, _ := strings.Cut(text, "."); strings.HasSuffix(fraction, "0") {
				return movedTime(t, move).Format(layout + "." + strings.Repeat("0", len(fraction)))
			}
			return movedTime(t, move).Format(layout + ".999999999")
		}
	}
	return text
}

func movedInBytes(text string, move mover) string {
	bytes := []byte(storedStamp.ReplaceAllStringFunc(text, func(found string) string {
		return movedStamp(found, move)
	}))
	for i := 0; i+binaryLength <= len(bytes); i++ {
		var t time.Time
		if part := bytes[i : i+binaryLength]; string(part[:len(binaryHead)]) == binaryHead &&
			t.UnmarshalBinary(part) == nil && stampUnit(t.Unix()) == 1 {
			moved, _ := movedTime(t, move).MarshalBinary() // only an odd zone fails
			copy(part, moved)
		}
	}
	return string(bytes)
}

// MovedOnDisk changes each timestamp in the JSON of a disk.
func MovedOnDisk(disk string, move mover) string {
	const head, tail = `{"hex":"`, `"}`
	if !MovesStoredStamps() || !mayHaveStoredStamp(disk) && !strings.Contains(disk, head) {
		return disk
	}
	return partOfJSON.ReplaceAllStringFunc(disk, func(found string) string {
		if !strings.HasPrefix(found, head) {
			return movedStamp(found, move)
		}
		bytes, err := hex.DecodeString(found[len(head) : len(found)-len(tail)])
		if err != nil || !mayHaveStoredStamp(string(bytes)) {
			return found
		}
		return head + hex.EncodeToString([]byte(movedInBytes(string(bytes), move))) + tail
	})
}

// StampsOnDisk returns the times in the order of the text.
func StampsOnDisk(disk string) (all []time.Duration) {
	MovedOnDisk(disk, func(t time.Duration) time.Duration {
		all = append(all, t)
		return t
	})
	return all
}

// ForNextLife returns the disk as a node finds it that starts again at once.
func ForNextLife(disk []byte) []byte {
	all := StampsOnDisk(string(disk))
	if all == nil {
		return disk
	}
	return []byte(MovedOnDisk(string(disk), func(t time.Duration) time.Duration {
		if hasKnownAge(t) {
			return t - Live.Now
		}
		notOlder := map[time.Duration]bool{}
		for _, other := range all {
			if other >= t && !hasKnownAge(other) {
				notOlder[other] = true
			}
		}
		return -time.Duration(len(notOlder)) * LongestTimer
	}))
}

// withoutStoredStamps sets each stamp in a text of the state to the start. If the text is on the
// disk, storedStamps adds what the state has to know of them.
func (d *dumper) withoutStoredStamps(text string) string {
	if !mayHaveStoredStamp(text) {
		return text
	}
	return movedInBytes(text, func(time.Duration) time.Duration {
		d.hasStampInText = true
		return 0
	})
}

func (d *dumper) storedStamps() {
	if !d.hasStampInText {
		return
	}
	d.hasStampInText = false
	if all := StampsOnDisk(Disks()); all != nil {
		d.put(`"(times on the disk)":[`)
		for _, t := range all {
			d.stamp(t)
			d.put(",")
		}
		d.close("],")
	}
}
