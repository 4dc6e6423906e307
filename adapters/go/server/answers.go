package server

import (
	"fmt"
	"hash/maphash"
	"strconv"
	"strings"

	"scrutineer/coverage"
	"scrutineer/crash"
	"scrutineer/jsonbuf"
	"scrutineer/lists"
	"scrutineer/network"
	"scrutineer/node"
	"scrutineer/nodeview"
	"scrutineer/program"
	"scrutineer/random"
	"scrutineer/state"
	"scrutineer/step"
	"scrutineer/trail"
)

// effects holds what a step has done, apart from changing the node's state.
type effects struct {
	step.Record
	isKept      bool
	trail       trail.Record
	tokens      random.Tokens
	sent        []network.Outgoing
	atSend      *nodeview.Ballot
	replies     []network.Reply
	crashPoints []crash.Point
}

// kept returns the effects of the step that has just run.
func kept() effects {
	return effects{step.Current, true, trail.Current(), random.Drawn(), network.Sent(),
		live.changes.BallotAtSend(), network.Replies(), live.Points()}
}

// undone returns the effects of that step if the node does not keep it. It then sends nothing. But
// it may have written a file twice, and a crash may come in between.
func undone() effects {
	done := effects{Record: step.Current, trail: trail.Current(), tokens: random.Drawn()}
	for _, point := range live.Points() {
		if point.Sent+point.Replied == 0 {
			done.crashPoints = append(done.crashPoints, point)
		}
	}
	return done
}

func (s *server) answerStep(asked *request) []byte {
	// The answer to an undone step describes the node as it is now. Later that would take a replay.
	if s.goBack(); asked.wasUndone && !asked.Replay {
		s.describe()
	}
	r := s.withVariant(asked)
	coverage.Rewind(0)
	var done effects
	// A reply that no call waits for runs no code.
	if !r.message.IsReply() || network.AwaitedCall(r.key) != nil {
		done = s.stepWithTrial(r)
		if s.isAhead = !done.isKept; !r.Replay {
			s.rememberChoices(r, done.Choices.Counts)
			asked.noteOutcome(done.isKept)
		}
	}
	if h := &s.history; done.isKept {
		h.requests, h.hash, s.report = append(h.requests, r), r.after(h.hash), nil
	}
	if r.Replay || !done.isKept {
		s.lastDump = state.Snapshot{}
	}
	if r.Replay {
		return append(s.text[:0], "{}"...)
	}
	return s.fullAnswer(r, &done)
}

func (s *server) fullAnswer(r *request, done *effects) []byte {
	s.describe()
	text := append(s.text[:0], '{')
	switch {
	case isRefused():
		return append(appendRefusal(text), '}')
	case node.Current.Panic != "":
		text = jsonbuf.Member(text, "panic", node.Current.Panic+node.Current.Advice)
	case node.Current.Exit != "":
		s.disk, s.bounds = live.AfterExit(), nil
		text = append(jsonbuf.Member(text, "exit", node.Current.Exit), `,"disk":`...)
		text = s.appendEffects(append(text, s.disk...), done)
	default:
		text = s.appendState(append(text, s.report...), r.Digest)
		text = done.tokens.AppendTo(s.appendEffects(text, done))
		text = done.atSend.AppendAtSend(text, s.ballot)
	}
	if text = coverage.AppendRan(text); s.explains {
		text = s.appendExplanation(text, r, done)
	}
	s.text = append(text, '}')
	return s.text
}

func isRefused() bool { return node.Intrusion != "" || node.Current.Refusal != nil }

func appendRefusal(text []byte) []byte {
	if node.Intrusion != "" {
		return jsonbuf.Member(text, "unsupported", node.Intrusion)
	}
	refusal := node.Current.Refusal
	if refusal.IsSearchOnly {
		return append(jsonbuf.Member(text, "unsupported", refusal.Text), `,"search_only":true`...)
	}
	text = jsonbuf.Member(text, "unsupported", program.WithOtherObstacles(refusal.Text))
	if refusal.Asks != nil {
		text = jsonbuf.Member(append(text, ','), "asks", refusal.Asks)
	}
	return text
}

func (s *server) appendExplanation(text []byte, r *request, done *effects) []byte {
	text = appendNotes(text, done.trail)
	if done.isKept && s.history.exact != nil {
		if why := s.pauseIn(r, done); why != "" {
			text = jsonbuf.Member(append(text, ','), "pause", why)
		}
	}
	return text
}

// Each process has a seed of its own, so its digests differ from the digests of all others.
var digestSeed = maphash.MakeSeed()

// appendState adds `state`, `digest` or both. Most answers repeat a state that Scrutineer has seen,
// and its text would be most of the answer. The node is still dumped each time.
func (s *server) appendState(text []byte, wantsDigest bool) []byte {
	const digestsMax = 1 << 20
	if wantsDigest {
		if s.digest == 0 {
			s.digest = maphash.Bytes(digestSeed, s.snapshot.Text)
		}
		text = append(strconv.AppendUint(append(text, `,"digest":"`...), s.digest, 36), '"')
		if s.sentDigests[s.digest] {
			return text
		} else if len(s.sentDigests) == digestsMax {
			s.sentDigests = map[uint64]bool{}
		}
		s.sentDigests[s.digest] = true
	}
	return append(append(text, `,"state":`...), s.snapshot.Text...)
}

func (s *server) appendEffects(text []byte, done *effects) []byte {
	crashes := crash.Step{Points: done.crashPoints, Sent: len(done.sent), Disk: s.disk,
		Replied: len(done.replies), Explains: s.explains}
	text = network.AppendReplies(text, done.replies)
	text, ofCrashes := crashes.AppendTo(network.AppendSent(text, done.sent))
	if count := done.Choices.Counts.Offered(); count > 0 {
		text = strconv.AppendInt(append(text, `,"choices":`...), int64(count), 10)
	}
	if done.Choices.Fixed != nil {
		text = jsonbuf.Strings(append(text, `,"fixed":`...), done.Choices.Fixed)
	}
	if done.Writes+done.Dials > 0 {
		text = appendFaults(text, &done.Record)
	}
	text = appendFailedSQL(text, &done.Record)
	bounds := append([]string(nil), done.Bounds...)
	for _, one := range s.bounds {
		bounds = lists.WithLast(bounds, one)
	}
	return appendBounds(text, append(bounds, ofCrashes...))
}

func appendNotes(text []byte, of trail.Record) []byte {
	if notes := of.Notes(); notes != nil {
		return jsonbuf.Member(append(text, ','), "note", notes)
	}
	return text
}

func appendFailedSQL(text []byte, of *step.Record) []byte {
	if of.FailedSQL == nil {
		return text
	}
	return jsonbuf.Member(append(text, ','), "failed_sql", of.FailedSQL)
}

func appendFaults(text []byte, of *step.Record) []byte {
	return fmt.Appendf(text, `,"faults":{"write":%d,"dial":%d}`, of.Writes, of.Dials)
}

// appendNames adds a member with a list of names, unless the list is empty.
func appendNames(text []byte, member string, names []string) []byte {
	if len(names) == 0 {
		return text
	}
	return jsonbuf.Strings(jsonbuf.Key(append(text, ','), member), names)
}

func appendBounds(text []byte, bounds []string) []byte {
	if len(bounds) == 0 {
		return text
	}
	return jsonbuf.Member(append(text, ','), "bound", strings.Join(bounds, "; "))
}
