// Package server answers Scrutineer's requests, which docs/wire.md describes.
//
// Go cannot copy a running program. So the server keeps the history of requests since the node's
// start, and returns to an earlier state by replaying it.
//
// Each answer comes from running the code. A cached answer would hide randomness and forgotten
// state from Scrutineer's spot checks.
package server

import (
	"bufio"
	"encoding/json"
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
}

type server struct {
	adapter Adapter
	session
	// respond answers events. It depends on what the process simulates now: a node, a node in real
	// time, or the store.
	respond func(*request) []byte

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
	in, out := bufio.NewReaderSize(input, 1<<16), bufio.NewWriterSize(output, 1<<16)
	s, flushed := newServer(adapter), time.Now()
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
	case r.Type == "waits":
		return s.waits()
	case node.Intrusion != "":
		return append(appendRefusal([]byte("{")), '}')
	case r.Type == "real_time":
		return s.beginRealTime(r)
	case r.Type == "start" && r.Node == network.StoreName:
		s.history, s.isAhead = history{requests: s.history.requests[:0]}, false
		s.respond = storeServer{datastore.NewBackend()}.answer
	case r.Type == "start":
		s.history, s.isAhead = history{requests: s.history.requests[:0], exact: []*request{}}, false
		s.respond = s.answerAsNode
	}
	return s.respond(r)
}

func (s *server) answerAsNode(r *request) []byte {
	if r.Stay {
		return s.answerAndStay(r)
	}
	s.base.isKnown = false
	return s.answerStep(r)
}

func (s *server) waits() []byte {
	waits := []string{}
	if len(s.history.requests) > 0 && node.Intrusion == "" { // The store has no history.
		if s.goBack(); !node.IsOver() {
			waits = sched.Waits()
		}
	}
	return append(jsonbuf.Member([]byte("{"), "waits", waits), '}')
}

type storeServer struct{ datastore.Backend }

func (s storeServer) answer(r *request) []byte {
	answer := jsonbuf.Object{}
	switch r.Type {
	case "start":
		answer["renews"] = false
	case "tick":
		s.Tick()
	case "deliver":
		reply, renews := s.Serve(r.Src, r.Body)
		if answer["send"] = []jsonbuf.Object{{"dest": r.Src, "body": reply}}; renews {
			answer["renews"] = true
		}
	}
	if r.Replay {
		return []byte("{}")
	}
	answer["state"], answer["view"] = s.State(), s.View()
	text, err := json.Marshal(answer)
	if err != nil {
		panic(err)
	}
	return text
}
