// The server replays the history to go back, and to try a step under other conditions.

package server

import (
	"fmt"
	"time"

	"scrutineer/choice"
	"scrutineer/clock"
	"scrutineer/coverage"
	"scrutineer/datastore"
	"scrutineer/jsonbuf"
	"scrutineer/lists"
	"scrutineer/network"
	"scrutineer/node"
	"scrutineer/sched"
	"scrutineer/state"
	"scrutineer/step"
)

// A history lists the requests since the start, without the steps that were undone.
type history struct {
	requests []*request
	hash     uint64
	// These requests give the same run without pauses, until a step needs one; then it is nil.
	exact []*request
}

func (s *server) replay(requests []*request) {
	defer coverage.Rewind(coverage.Count()) // Earlier answers have reported these blocks.
	for _, r := range requests {
		s.apply(r, forReplay)
	}
}

// restore brings the live node to the end of the history.
func (s *server) restore() { s.replay(s.history.requests) }

// goBack restores the node if it is ahead of the history.
func (s *server) goBack() {
	if s.isAhead {
		s.restore()
		s.isAhead = false
	}
}

// usualHistory returns a hash of the history and of the request without its Choice.
func (s *server) usualHistory(r *request) uint64 { return mixed(s.history.hash, r.usualHash) }

// rememberChoices spares withVariant a run of this step.
func (s *server) rememberChoices(r *request, counts choice.Counts) {
	if r.Choice == 0 && counts.Offered() > 0 {
		s.choiceCounts[s.usualHistory(r)] = counts
	}
}

// withVariant returns the request with the preemption that its Choice means. The wire numbers the
// groups of preemptions one after the other, so that takes their sizes from a run without any.
func (s *server) withVariant(r *request) *request {
	if r.Choice == 0 {
		return r
	}
	own := *r
	if r.Type == "start" {
		own.variant = choice.Variant{Group: choice.StartOrder.Group(), Number: r.Choice}
		return &own
	}
	counts, isKnown := s.choiceCounts[s.usualHistory(r)]
	if !isKnown {
		s.apply(&own, forReplay)
		counts = step.Current.Choices.Counts
		s.choiceCounts[s.usualHistory(r)] = counts
		s.restore()
	}
	own.variant = counts.Variant(r.Choice)
	return &own
}

// pauseIn repeats the last step of the history under a clock without pauses. If the step cannot
// happen there, it returns a sentence about that.
func (s *server) pauseIn(r *request, done *effects) (why string) {
	expected := visible(done.sent, done.replies)
	if !clock.Current().WithoutPauses(func() { s.history.exact = s.extendExactly(r, expected) }) {
		return ""
	} else if s.restore(); s.history.exact != nil {
		return ""
	}
	return "with exact timers, " + node.Name(node.Index) + " would do something else first"
}

// extendExactly returns history.exact with a step that has the expected result, or nil. A
// preemption has another number under another clock, so it tries each one.
func (s *server) extendExactly(r *request, expected string) []*request {
	earlier := s.history.exact
	var counts choice.Counts
	for k := 0; k <= counts.Offered(); k++ {
		other := *r
		other.variant = counts.Variant(k)
		requests := append(earlier[:len(earlier):len(earlier)], &other)
		if s.replay(requests); visible(network.Sent(), network.Replies()) == expected {
			return requests
		}
		if k == 0 && r.Choice > 0 {
			counts = step.Current.Choices.Counts
		}
	}
	return nil
}

// visible returns what the other nodes, the clients and the properties see of a step.
func visible(sent []network.Outgoing, replies []network.Reply) string {
	if node.IsOver() {
		return fmt.Sprint(node.Current.Panic, node.Current.Exit, replies)
	}
	parts := map[string]bool{live.view().Text: true}
	for _, one := range sent {
		parts[fmt.Sprint(one)] = true
	}
	for _, one := range replies {
		parts[one.String()] = true
	}
	for _, g := range sched.Preempted() {
		parts[g.Where()] = true
	}
	return fmt.Sprint(lists.SortedKeys(parts))
}

// stepWithTrial is like takeStep. But if the state has old timestamps, it first tries the step with
// their least ages, and refuses the code if that makes a difference; see clock.Survey.
func (s *server) stepWithTrial(r *request) effects {
	if r.Replay || r.Type == "start" || r.Type == "tick" || !live.hasBegun {
		return s.takeStep(r)
	}
	survey := clock.Current().Survey(0)
	if !survey.HasOldTimestamps() && !datastore.HasTimestamp(r.Body) {
		return s.takeStep(r)
	}
	live.isTrial = true
	s.apply(r, forReplay)
	youngest := outcome()
	s.restore()
	done := s.takeStep(r)
	if outcome() != youngest && node.Current.Refusal == nil {
		node.Current.Refusal = survey.MemoryIsTooShort()
	}
	return done
}

// outcome returns the step's output and the new state, or "" if the node has ended.
func outcome() string {
	if node.IsOver() {
		return ""
	}
	return fmt.Sprint(network.Sent(), network.Replies(), state.TextAtLeastAges())
}

// requireMovableTimestamps replays the history with a clock that starts later. If more of the disk
// changes than its timestamps, as a checksum would, then moving the timestamps would corrupt it.
func (s *server) requireMovableTimestamps() {
	if s.movableDisks[string(s.disk)] || node.IsOver() || !clock.HasTimesOnDisk(s.disk) {
		return
	}
	move := clock.Current().MoveOnDisk
	withoutTimes := func() string {
		return move(live.PossibleDisks(), func(time.Duration) time.Duration { return 0 })
	}
	usual, later := withoutTimes(), *s.history.requests[0]
	if later.startTime = clock.LongestTimer; later.Disk != nil {
		shift := func(t time.Duration) time.Duration { return t + later.startTime }
		later.disk = jsonbuf.Parse([]byte(move(string(later.Disk), shift)))
	}
	s.replay(append([]*request{&later}, s.history.requests[1:]...))
	other := withoutTimes()
	if s.restore(); other == usual {
		s.movableDisks[string(s.disk)] = true
		return
	}
	node.MarkIf(node.InSearch("the disk has a timestamp and something that depends on it, such as " +
		"a checksum, so it cannot move to the clock of the next start; leave the timestamp out " +
		"with sim.Replace, or name its file in sim.Main: " + string(s.disk)))
}
