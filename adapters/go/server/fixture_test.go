// The tests talk to a server as Scrutineer would. Their node is written as the rewriter would write
// it. The tests of package sim cover a node with a store, which needs a process of its own.

package server

import (
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"scrutineer/codec"
	"scrutineer/jsonbuf"
	"scrutineer/network"
	"scrutineer/program"
	"scrutineer/sched"
	"scrutineer/state"
	"scrutineer/step"
)

// A candidate asks n2 for its vote after each second of waiting, and leads if n2 grants it.
type candidate struct {
	term  int
	leads bool
	asked int // The candidate has served this many calls.
	mutex sched.RWMutex
}

func line(number int, variables ...string) *program.Site {
	return &program.Site{Where: fmt.Sprint("node.go:", number), Order: number, Names: variables}
}

var ofView, ofLoop, ofCall, ofOther = line(1, "c"), line(2), line(3), line(4)

func (c *candidate) run() {
	for {
		sched.Sleep(time.Second)
		c.term++
		step.CrashPoint("")
		sched.Go(c.ask, ofCall)
	}
}

func (c *candidate) ask() {
	isGranted := false
	err := network.Call(context.Background(), 1, "C.Vote", c.term, &isGranted, codec.Decoder{})
	c.leads = c.leads || err == nil && isGranted
}

func (c *candidate) Vote(term int, isGranted *bool) {
	c.mutex.Take(false)
	defer c.mutex.Release(false)
	c.asked++
	*isGranted = term > c.term
}

func (c *candidate) Hang(int, *bool) { sched.Select() }

type fixture struct {
	*testing.T
	server *server
	starts int // Replays count as starts too.
}

// newFixture greets a server whose node runs `code` in a goroutine. `hello` has further members.
func newFixture(t *testing.T, hello string, code func(*candidate)) *fixture {
	f := &fixture{T: t}
	f.server = newServer(Adapter{Name: "test", Start: func() Node {
		c := &candidate{}
		f.starts++
		LoadDisk(&c.term)
		sched.RefuseIf(network.Register("C", c, false))
		sched.Go(func() { code(c) }, ofLoop)
		show := func() jsonbuf.Object { return jsonbuf.Object{"role": c.leads, "term": c.term} }
		return Node{View: state.Closure(show, ofView, &c), Disk: func() any { return c.term }}
	}})
	f.ask(`"type":"hello","nodes":["n1","n2"]` + hello)
	return f
}

// These are the members of requests, without the brackets.
const (
	start   = `"type":"start","node":"n1","disk":null`
	timeOut = `"type":"input","name":"timeout"`
	stay    = `,"stay":true`
)

func call(method string) string {
	return `"type":"deliver","src":"n2","body":{"type":"` + method + `","service":"C","value":5}`
}

func reply(isGranted bool) string {
	return fmt.Sprintf(`"type":"deliver","src":"n2","body":{"type":"VoteReply","value":%v,`+
		`"in_reply_to":{"type":"Vote","service":"C","value":1}}`, isGranted)
}

// ask sends requests, and returns the JSON of each member of the last answer.
func (f *fixture) ask(requests ...string) map[string]string {
	f.Helper()
	var text []byte
	for _, members := range requests {
		text = f.server.answer(f.server.parse([]byte("{" + members + "}")))
	}
	var raw map[string]json.RawMessage
	if err := json.Unmarshal(text, &raw); err != nil {
		f.Fatalf("%v: %s", err, text)
	}
	answer := map[string]string{}
	for name, value := range raw {
		answer[name] = string(value)
	}
	return answer
}

func expect[T any](t *testing.T, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("\n got %#v\nwant %#v", got, want)
	}
}

func expectPart(t *testing.T, text, part string) {
	t.Helper()
	if !strings.Contains(text, part) {
		t.Errorf("\n%q\nlacks %q", text, part)
	}
}
