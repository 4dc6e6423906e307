// What each goroutine waits for, in words. A report on a cluster that does not recover shows it.

package sched

import (
	"fmt"
	"path"
	"sort"
	"strings"
	"time"
)

// The kinds of waits, the most telling first.
const (
	forLock = iota
	forCall
	forGoroutines
	forTimer
	forChannel
)

// Await is Park with the words for what the goroutine waits for. Waits lists no other mark.
func Await(on *Mark, what string) {
	g := me
	g.awaits = what
	Park(on)
	g.awaits = ""
}

// AwaitInput waits until an input of this name wakes the goroutine, or the channel is closed.
func AwaitInput(name string, done <-chan struct{}) {
	me.WakeAt(done)
	Await(&inputs, "the input "+name)
}

var inputs Mark

// Waits returns a text such as "node.go:31 waits for its timer (50ms)" for the goroutines that
// stand in the user's code.
func Waits() []string {
	const textsMax = 6
	all, kinds := []string{}, map[string]int{}
	for _, g := range Live.all {
		if kind, what := g.wait(); what != "" && g.place() != "" {
			text := g.place() + " " + what
			all, kinds[text] = append(Without(all, text), text), kind
		}
	}
	sort.Slice(all, func(i, j int) bool {
		return kinds[all[i]] < kinds[all[j]] || kinds[all[i]] == kinds[all[j]] && all[i] < all[j]
	})
	if len(all) > textsMax {
		return all[:textsMax]
	}
	return all
}

// place returns the innermost line of the user's code, and one of the adapter only if there is no
// other. It is empty for a goroutine of the runtime.
func (g *Goroutine) place() (where string) {
	for k := g.thread.depth - 1; k >= 0; k-- {
		site := g.thread.frames[k].site
		if site.Order > 0 && !strings.HasPrefix(site.Where, path.Base(AdapterFile)+":") {
			return site.Where
		} else if site.Order > 0 && where == "" {
			where = site.Where
		}
	}
	if where == "" && g.born.Order > 0 {
		return g.born.Where
	}
	return where
}

func (g *Goroutine) wait() (kind int, what string) {
	switch {
	case g.lock != nil:
		return forLock, "waits for " + g.lock.describe(g)
	case g.Calls != "":
		method, rest, _ := strings.Cut(g.Calls, " ")
		peer, _, _ := strings.Cut(rest, " ")
		if strings.HasPrefix(rest, "at the store") {
			peer = "the store"
		}
		return forCall, "waits for the reply to " + method + " from " + peer
	case g.IsHeld():
		return forGoroutines, "is preempted"
	case g.awaits != "":
		return forGoroutines, "waits for " + g.awaits
	case g.isResting:
		return forGoroutines, "polls in a loop"
	case g.sleep != nil:
		return forTimer, "waits for " + describeTimer(g.sleep)
	case g.IsDrawing():
		return forTimer, "draws its jitter"
	}
	return describeCases(g.cases)
}

func (m *RWMutex) describe(waiter *Goroutine) string {
	for _, g := range m.owners {
		if g == waiter {
			return "a lock that it holds itself"
		} else if g != nil && g.isDone {
			return "a lock that " + g.name() + " has not unlocked before its end"
		} else if g != nil && g.place() != "" {
			return "the lock that " + g.place() + " holds"
		}
	}
	return "a lock"
}

func describeTimer(t *Timer) string {
	if !t.isActive {
		return "a timer that does not run"
	}
	length := t.Length.Round(time.Millisecond)
	if length == 0 {
		length = t.Length
	}
	return fmt.Sprintf("its timer (%v)", length)
}

// A goroutine that waits for nothing but a context or an empty select is idle.
func describeCases(cases []*Case) (kind int, what string) {
	var parts []string
	kind, isIdle := forChannel, true
	for _, one := range cases {
		c, part := one.channel, "a value from a channel"
		switch {
		case c == nil:
			continue
		case c.timer != nil:
			if part = describeTimer(c.timer); kind > forTimer {
				kind = forTimer
			}
		case one.isSend:
			part, kind = "a receiver on a channel", forGoroutines
		case c.owner != nil:
			part = "the end of a context"
		}
		parts, isIdle = append(Without(parts, part), part), isIdle && c.owner != nil
	}
	if isIdle {
		return kind, ""
	}
	return kind, "waits for " + strings.Join(parts, " or ")
}
