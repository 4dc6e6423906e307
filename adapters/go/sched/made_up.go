// Versions and dates that a client's side makes up, since the real ones would never repeat. Code
// may only ask whether one is the newest, so the state has no more than that.

package sched

import (
	"strconv"
	"strings"
	"time"
)

// MadeUp is the newest version of one thing.
type MadeUp struct {
	Text string    // the Date, as JSON has it
	Date time.Time `state:"-"`
}

// Renew gives it a value that this life has never had.
func (m *MadeUp) Renew() {
	if m.Text == "" {
		Live.madeUp = append(Live.madeUp, m)
	}
	Live.versions++
	m.Date = time.Date(1701, time.January, 1, 0, 0, Live.versions, 0, time.UTC)
	m.Text = m.Date.Format(time.RFC3339)
}

func withoutMadeUp(text string) string {
	if !strings.Contains(text, "1701-01-") {
		return text
	}
	for place, m := range Live.madeUp {
		if before, after, isThere := strings.Cut(text, m.Text); isThere {
			return before + "(newest " + strconv.Itoa(place+1) + ")" + after
		}
	}
	return "(outdated)"
}
