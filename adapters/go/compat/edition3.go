// Up to edition 3, a start had no choices, no goroutine yielded, and fewer dates were recognised.

package compat

// StartCandidates returns how many of the candidates a choice inside a start may take.
func StartCandidates(count int) int { return until(3, 1, count) }

var oldDateLayouts = []string{"2006-01-02T15:04:05", "2006-01-02 15:04:05"}

// DateLayouts returns the layouts in which a date on the disk counts as a timestamp.
func DateLayouts(today []string) []string { return until(3, oldDateLayouts, today) }

// An Operation is the next thing by which a goroutine affects others. Package sched documents the
// methods.
type Operation interface {
	MayPreempt() // MayPreempt applies the rule of the newest edition.
	OfferStall() (isStalled bool)
	IsStateComplete() bool
	IsViewConsistent() bool
	Stop()
}

// BeforeOperation may preempt a goroutine. Up to edition 2 it never did. Edition 3 needed a
// consistent view even before a wait, and a goroutine that could not stop just went on.
func BeforeOperation[O Operation](next O) {
	if edition > 3 {
		next.MayPreempt()
	} else if edition == 3 && next.OfferStall() && next.IsStateComplete() && next.IsViewConsistent() {
		next.Stop()
	}
}
