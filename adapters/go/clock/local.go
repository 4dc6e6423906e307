package clock

import (
	"reflect"
	"time"
	"unsafe"

	"scrutineer/jsonbuf"
	"scrutineer/node"
	"scrutineer/state"
	"scrutineer/step"
)

// local has what jump and exact share. With either clock, each node has a time of its own, which
// passes only when the search gives that node the input `timeout`.
type local struct{}

func (local) DeclareSettings(declared jsonbuf.Object) {
	declared["clock"] = jsonbuf.Object{"default": "jump", "choices": []string{"jump", "exact"},
		"sentence": "jump: a node may stall until all its timers are due, say those of 1 s " +
			"and 10 s; exact: its timers fire in their real order"}
}

func (local) configured(chosen Settings) Clock {
	if chosen.Clock == "exact" {
		return exact{}
	}
	return jump{}
}

func (local) Announce(hello jsonbuf.Object) {
	hello["reports_pauses"], hello["stays"] = true, true
}

func (local) FirstEvent() string      { return "start" }
func (local) LongWait() (string, int) { return "timeout", 1 }
func (local) WakeConstructor() bool   { return FireNext() }
func (local) Tick() time.Duration     { return 0 }

// Offer makes nothing due, because a node may pause for any time.
func (local) Offer(pending Pending) (inputs, due []string) {
	inputs = append(make([]string, 0, 4), "timeout")
	if pending.Leads {
		inputs[0] = "heartbeat"
	}
	return append(append(inputs, pending.Optional...), pending.Resumes...), nil
}

// HandlerSleep skips the sleep, which mostly imitates a slow network. But the handler may have read
// something without a lock, so a preemption lets the sleep last.
func (local) HandlerSleep(length time.Duration, isLate func() bool) time.Duration {
	if isLate() {
		return length
	}
	return 0
}

func (local) PollInterval() time.Duration       { return time.Millisecond }
func (local) MayOvertake() bool                 { return true }
func (local) CheckCompared(time.Duration) error { return nil }
func (local) SharedTime() time.Duration         { return 0 }

// ForPeer sets each timestamp to the epoch, or each heartbeat would be a new message. The receiver
// has its own clock, and a message may take any time, so an old timestamp is realistic. Only the
// order of the timestamps is lost.
func (local) ForPeer(body []byte) ([]byte, error) {
	text, hasAny := withoutTimestamps(*(*string)(unsafe.Pointer(&body)))
	if !hasAny {
		return body, nil
	}
	step.Bound("a time stamp in a message always says the time of the start")
	return []byte(text), nil
}

// IsWorthShowing hides assignments like `deadline = now + 1s`. Most steps have one, and the time
// itself means nothing to the reader.
func (local) IsWorthShowing(value any) bool {
	t, isTimestamp := timestampIn(reflect.Indirect(reflect.ValueOf(value)))
	return !isTimestamp || !current.showsAge(t)
}

func (local) WriteTime(d *state.Dumper, t *time.Time) {
	if isFixedDate(*t) {
		writeFixedDate(d, *t)
	} else {
		writeAgeOrOrder(d, sinceEpoch(*t))
	}
}

func (local) WriteNumber(d *state.Dumper, _ reflect.Value, n int64) bool {
	unit := TimestampUnit(n)
	if unit > 0 {
		writeAgeOrOrder(d, timeOfNumber(n, unit))
	}
	return unit > 0
}

func writeAgeOrOrder(d *state.Dumper, t time.Duration) {
	if current.showsAge(t) {
		d.Put(`"` + distanceFromNow(now-t) + `"`)
	} else {
		d.Put(`"past"`)
		d.NotePast(t)
	}
}

// Normalise treats a text like a message, because a goroutine often keeps the body that it has
// sent. The text may also be the content of a file, whose times WriteStoredTimes then adds.
func (local) Normalise(_ *state.Dumper, text string) (_ string, needsStoredTimes bool) {
	if !mayHaveStoredTimestamp(text) {
		return text, false
	}
	text = movedInBytes(text, func(time.Duration) time.Duration {
		needsStoredTimes = true
		return 0
	})
	text, _ = withoutTimestamps(text)
	return text, needsStoredTimes
}

func (local) WriteStoredTimes(d *state.Dumper) {
	if all := timesOnDisk(node.Current.PossibleDisks()); all != nil {
		d.Put(`"(times on the disk)":[`)
		for _, t := range all {
			writeAgeOrOrder(d, t)
			d.Put(",")
		}
		d.Close("],")
	}
}

func (local) MoveOnDisk(disk string, move Mover) string { return movedInJSON(disk, move) }

func (local) WriteSentTimes(*state.Dumper, *[]any) {}
func (local) Survey(uint64) Survey                 { return Survey{} }
func (local) KeepAges(time.Duration)               {}
func (local) CheckShown(string, []byte) error      { return nil }

func (local) lengthOf(_ *Timer, wanted time.Duration) (time.Duration, error) { return wanted, nil }

func (local) lateness(*Timer) time.Duration { return 0 }
