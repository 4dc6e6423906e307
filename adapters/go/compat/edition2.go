// Up to edition 2, steps had fewer preemptions, waiters had no queues, all nodes shared the ids in
// a dependency's globals, and timestamps on the disk did not move.

package compat

// ChoiceGroups returns how many groups of preemptions a step numbers.
func ChoiceGroups(today int) int { return until(2, 2, today) }

// Queue returns the queue that a waiting goroutine joins, or nil if waiters have no order.
func Queue[Q any](today *Q) *Q { return until(2, nil, today) }

// PendingOperation returns what the state says about the operation before which a goroutine is
// preempted. The old states said nothing.
func PendingOperation(name string) string { return until(2, "", name) }

// PrintingDepth returns the change of the counter that protects a goroutine from preemptions while
// it formats a line of a log. The old editions did not protect it.
func PrintingDepth(change int) int { return until(2, 0, change) }

// StoreErrors returns the texts of store errors that a panic may quote and still count as an exit.
func StoreErrors(today []string) []string { return until(2, nil, today) }

// RenewIDs runs an initialiser that gives globals new random ids at the start of a node. The old
// editions kept the ids from the start of the process.
func RenewIDs(initialise func()) {
	if edition > 2 {
		initialise()
	}
}

// MoveTimestamps applies `move` to a text from the disk. The old editions left the times of the
// previous incarnation as they were.
func MoveTimestamps(text string, move func(string) string) string {
	if edition <= 2 {
		return text
	}
	return move(text)
}
