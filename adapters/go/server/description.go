package server

import (
	"fmt"

	"scrutineer/clock"
	"scrutineer/jsonbuf"
	"scrutineer/node"
	"scrutineer/nodeview"
	"scrutineer/sched"
	"scrutineer/state"
)

// A description is what an answer says about the node at the end of the history.
type description struct {
	report   []byte // The report has all members except `state`. It is nil when out of date.
	snapshot state.Snapshot
	disk     []byte
	ballot   nodeview.Ballot
	digest   uint64   // This hash of the state is 0 until somebody needs it.
	bounds   []string // These sentences say what the description lacks.
}

// copyFrom copies the text of the state too, because the other description reuses its buffer.
func (d *description) copyFrom(other description) {
	other.snapshot.Text = append(d.snapshot.Text[:0], other.snapshot.Text...)
	*d = other
}

// dump writes the state of the live node, and saves describe a second dump.
func (s *server) dump() state.Snapshot {
	s.lastDump = state.Dump()
	return s.lastDump
}

// describe brings the description up to date, unless the node has ended.
func (s *server) describe() {
	if s.report != nil || node.IsOver() {
		return
	}
	if s.goBack(); !live.hasBegun {
		saved := live.AfterCrash()
		s.description = description{disk: saved,
			report:   beginReport(live.view(), saved, []string{clock.Current().FirstEvent()}),
			snapshot: state.Snapshot{Text: fmt.Appendf(nil, `{"(disk)":%s}`, saved)}}
		return
	}
	node.Current.BoundOfView = ""
	survey := clock.Current().Survey(0)
	v := readBlurred(&survey)
	s.copyFrom(s.descriptionWith(v, len(survey.Due)))
	if live.requireNode(); node.IsOver() {
		return
	} else if err := clock.Current().CheckShown(v.Text, s.disk); err != nil {
		node.MarkIf(err)
	} else {
		node.Current.Refusal = survey.Refusal
	}
	s.requireMovableTimestamps()
}

// readBlurred reads the view with the old timestamps blurred. It gives the survey a refusal if the
// view depends on their ages.
func readBlurred(survey *clock.Survey) nodeview.View {
	if !survey.HasOldTimestamps() {
		return live.view()
	}
	survey.MakeYoungest()
	youngest := live.view()
	survey.Blur()
	v := live.view()
	if v != youngest && survey.Refusal == nil {
		survey.Refusal = survey.MemoryIsTooShort()
	}
	return v
}

func (s *server) descriptionWith(v nodeview.View, dueTimers int) (d description) {
	d.disk, d.ballot = live.AfterCrash(), v.Ballot
	inputs, due := s.inputs(v, dueTimers)
	d.report = appendClients(beginReport(v, d.disk, inputs))
	if signals := sched.AwaitedSignals(); signals != nil {
		d.report = jsonbuf.Strings(append(d.report, `,"signals":`...), signals)
	}
	d.report = appendNames(d.report, "operations", live.operationNames())
	if due != nil {
		d.report = jsonbuf.Strings(append(d.report, `,"due":`...), due)
	}
	if s.lastDump.Text == nil {
		s.dump()
	}
	if d.snapshot, s.lastDump = s.lastDump, (state.Snapshot{}); d.snapshot.HasUnsafePointer {
		d.bounds = append(d.bounds, "the state lacks what an unsafe pointer leads to")
	}
	if node.Current.BoundOfView != "" {
		d.bounds = append(d.bounds, node.Current.BoundOfView)
	}
	return d
}

func beginReport(v nodeview.View, saved []byte, inputs []string) []byte {
	text := append(make([]byte, 0, len(v.Text)+len(saved)+96), `"view":`...)
	text = append(append(append(text, v.Text...), `,"disk":`...), saved...)
	return jsonbuf.Strings(append(text, `,"inputs":`...), inputs)
}
