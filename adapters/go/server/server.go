// Package server answers Scrutineer's requests, which docs/wire.md introduces.
//
// Go cannot copy a running program. So the server keeps the history of requests since the node's
// start, and returns to an earlier state by replaying it.
//
// Each answer comes from running the code. A cached answer would hide randomness and forgotten
// state from Scrutineer's spot checks.
package server

import (
	"bufio"
	"io"
	"runtime"
	"runtime/debug"
	"time"

	"scrutineer/coverage"
	"scrutineer/datastore"
	"scrutineer/jsonbuf"
	"scrutineer/network"
	"scrutineer/node"
	"scrutineer/sched"
	"scrutineer/state"
	"scrutineer/trail"
)

// An Adapter holds the arguments of sim.Main.
type Adapter struct {
	Name     string
	LeaveOut []string
	Start    func() Node // Start makes the node with the number node.Index.
}

// Node is sim.Node, which documents the fields.
type Node struct {
	View  func() jsonbuf.Object
	Disk  func() any
	Write func(value string)
	Put   func(value string) error
	Get   func() (string, error)
	Work  []any

	Operations map[string]any
}

type server struct {
	adapter Adapter
	session
	// respond answers events. It depends on whether the process is a node or the store now, and on
	// whether it serves a search or a simulation.
	respond      func(*request) []byte
	isSimulation bool // The last start had a seed.
	isNode       bool // The last start was not the store's.

	history history
	isAhead bool // The live node has taken a step that the history lacks.
	description
	base base // The file stays.go explains the base.

	// Requests are cached by their lines, because the same few recur.
	parsed        map[string]*request
	movableDisks  map[string]bool  // These disks have passed requireMovableTimestamps.
	inertClusters map[cluster]bool // The file inert.go says when a cluster is inert.
	isProbing     bool             // The method probeCluster is running.

	text     []byte         // All answers reuse this buffer.
	rest     []byte         // The method stateWithout reuses this buffer.
	lastDump state.Snapshot // The snapshot is zero unless the undo has just dumped the live node.
}

func newServer(adapter Adapter) *server {
	state.LeaveOut(adapter.LeaveOut...)
	coverage.EndLoading()
	s := &server{adapter: adapter, parsed: map[string]*request{}, movableDisks: map[string]bool{},
		inertClusters: map[cluster]bool{}}
	s.respond = s.answerAsNode
	return s
}

// Serve answers one request for each line of the input, until the input ends.
func Serve(adapter Adapter, input io.Reader, output io.Writer) {
	// The live heap is tiny, so without this ballast the garbage collector would run all the time.
	debug.SetGCPercent(200)
	defer runtime.KeepAlive(make([]byte, 16<<20))
	s, flushed := newServer(adapter), time.Now()
	both := pipes{input, output, s}
	in, out := bufio.NewReaderSize(both, 1<<16), bufio.NewWriterSize(both, 1<<16)
	for {
		line, err := readLine(in)
		if err != nil {
			return
		}
		r := s.parse(line)
		_, _ = out.Write(s.answer(r)) // Flush repeats the error.
		_ = out.WriteByte('\n')
		if r.Debug == 1 { // The debugged step has run no code, or the process would have ended.
			sched.Debug(true)()
		}
		// If more requests are waiting, one write carries many answers. But after a long silence,
		// Scrutineer would take the node for hung.
		if in.Buffered() == 0 || time.Since(flushed) > 50*time.Millisecond {
			if flushed = time.Now(); out.Flush() != nil {
				return
			}
		}
	}
}

// readLine returns a line that the next read overwrites.
func readLine(in *bufio.Reader) ([]byte, error) {
	line, err := in.ReadSlice('\n')
	if err != bufio.ErrBufferFull {
		return line, err
	}
	line = append([]byte(nil), line...)
	rest, err := in.ReadBytes('\n')
	return append(line, rest...), err
}

// answer returns a text that the next answer may overwrite.
func (s *server) answer(r *request) []byte {
	switch {
	case r.Type == "hello":
		return s.hello(r)
	case r.Type == "blocks":
		return coverage.Describe()
	case r.Type == "ran":
		s.collectCoverage()
		return coverage.TakeCollected()
	case r.Type == "waits":
		return s.waits()
	case node.Intrusion != "":
		return append(appendRefusal([]byte("{")), '}')
	case r.Type == "start":
		s.chooseParty(r)
	}
	return s.respond(r)
}

// chooseParty decides who answers this start and the events after it.
func (s *server) chooseParty(start *request) {
	s.collectCoverage()
	coverage.Rewind(0)
	s.history, s.isAhead = history{requests: s.history.requests[:0], exact: []*request{}}, false
	switch s.isNode, s.isSimulation = start.Node != network.StoreName, start.Seed != nil; {
	case !s.isNode && s.isSimulation:
		s.respond = (&simulatedStore{Backend: datastore.NewBackend()}).answer
	case !s.isNode:
		s.respond = searchedStore{datastore.NewBackend()}.answer
	case s.isSimulation:
		s.respond = s.newSimulation(start).answer
	default:
		s.respond = s.answerAsNode
	}
}

// collectCoverage keeps the blocks that a simulation has run. A search has reported its own.
func (s *server) collectCoverage() {
	if s.isSimulation {
		coverage.Collect()
	}
}

func (s *server) answerAsNode(r *request) []byte {
	if r.Stay {
		return s.answerAndStay(r)
	}
	s.base.isKnown = false
	return s.answerStep(r)
}

func (s *server) waits() []byte {
	waits, threads, notes := []string{}, 0, []trail.SourceEvent{}
	if s.isNode && node.Intrusion == "" {
		if s.goBack(); !node.IsOver() {
			waits = append(sched.Waits(), network.DeadEnds()...)
			threads, notes = len(sched.Goroutines()), append(notes, sched.WaitNotes()...)
		}
	}
	answer := jsonbuf.Member([]byte("{"), "waits", waits)
	answer = jsonbuf.Member(append(answer, ','), "note", notes)
	return append(jsonbuf.Positive(answer, "threads", threads), '}')
}
