// A process can choose a store and declare settings only once, so all tests share these.

package sim

import (
	"bytes"
	"context"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"scrutineer/choice"
	"scrutineer/program"
	"scrutineer/sched"
	"scrutineer/server"
	"scrutineer/state"
)

var (
	store   = UseStore(StoreOptions{Memory: 2 * time.Second})
	retries = Setting("retries", 3, "how often a node tries", 1, 9)
	site    = &program.Site{Where: "node.go:1", Order: 1, Names: []string{"shown"}}
)

const (
	hello = `{"type":"hello","nodes":["n1","n2","n3"],"settings":{"retries":5}}`
	begin = hello + ` {"type":"start","node":"n2"} {"type":"input","name":"begin"}`
	tick  = ` {"type":"tick"}`
	wake  = ` {"type":"input","name":"wake"}`
)

// A test with clients sets these functions of the node.
var (
	put func(string) error
	get func() (string, error)
)

// talk runs `code` in a goroutine of a node, whose state shows the variable. It sends the requests,
// which are separated by spaces, and expects each part in the last answer.
func talk(t *testing.T, code func(shown *any), requests string, parts ...string) {
	t.Helper()
	program.AdapterFile = "scrutineer.go"
	start := func() server.Node {
		var shown any
		sched.Go(func() { code(&shown) }, site)
		return server.Node{View: state.Closure(func() Object {
			return Object{"is_set": shown != nil}
		}, site, &shown), Put: put, Get: get}
	}
	var output bytes.Buffer
	input := strings.NewReader(strings.ReplaceAll(requests, " ", "\n") + "\n")
	server.Serve(server.Adapter{Start: start}, input, &output)
	answers := strings.Split(strings.TrimSpace(output.String()), "\n")
	for _, part := range parts {
		if last := answers[len(answers)-1]; !strings.Contains(last, part) {
			t.Errorf("\n%s\nlacks %s", last, part)
		}
	}
}

func TestAHelloDescribesTheStoreAndTheSettings(t *testing.T) {
	talk(t, nil, hello, `"service":"store"`, `"tick":"1s"`, `"memory":{"default":2,`,
		`"retries":{"default":3,"max":9,"min":1,`)
}

func TestANodeKnowsItsPeersAndItsSettings(t *testing.T) {
	talk(t, func(shown *any) {
		h := currentHost()
		*shown = fmt.Sprint(h, h.PeerAddresses(), Number("http://n3:80/vote"), retries())
	}, begin, `"{1 3 [0 2]} [n1:7000 n3:7000] 2 5"`)
}

func TestACallOfTheStoreWaitsForItsReply(t *testing.T) {
	code := func(shown *any) {
		*shown = fmt.Sprint(store.SetIfAbsent(context.Background(), "lock", "me", time.Second))
	}
	reply := ` {"type":"deliver","src":"store","call":"c1","body":`
	talk(t, code, begin, `{"dest":"store","call":"c1","body":{"type":"SetIfAbsent","key":"lock"`)
	talk(t, code, begin+` {"type":"waits"}`, "the reply to SetIfAbsent from the store")
	talk(t, code, begin+reply+`{"type":"Yes"}}`, `"true <nil>"`)
	talk(t, code, begin+reply+`null}`, `"false `+ErrLost.Error())
}

func TestAnOperationMayUseTheStoreAndDraw(t *testing.T) {
	defer func() { put, get = nil, nil }()
	put = func(value string) error {
		_, err := store.SetIfAbsent(context.Background(), "key", value, time.Second)
		return err
	}
	get = func() (string, error) { return fmt.Sprint(sched.AwaitDraw(choice.Jitter, 2)), nil }
	idle := func(*any) {}
	talk(t, idle, begin+` {"type":"put","client":1,"value":"a"}`+
		` {"type":"deliver","src":"store","call":"c1","body":{"type":"Yes"}}`,
		`"clients":true`, `"replies":[{"client":1}]`)
	// A tick completes the draw, but its answer cannot carry the reply.
	drawn := begin + ` {"type":"get","client":1}` + tick
	talk(t, idle, drawn, `"due":["send"]`, `"(unsent replies)"`)
	talk(t, idle, drawn+` {"type":"input","name":"send"}`, `"replies":[{"client":1,"value":"1"}]`)
}

func TestAKeyExpiresOnTime(t *testing.T) {
	set := hello + ` {"type":"start","node":"store"}` +
		` {"type":"deliver","src":"n1","body":{"type":"Set","key":"lock","value":"me","ttl":"2s"}}`
	talk(t, nil, set+tick, `"view":{"lock":"me","lock_ttl":1}`)
	talk(t, nil, set+tick+tick, `"view":{}`)
}

func TestATickMakesATimerDueButDoesNotFireIt(t *testing.T) {
	code := func(shown *any) { sched.Sleep(2 * time.Second); *shown = true }
	talk(t, code, begin+tick, `"due":[]`)
	talk(t, code, begin+tick+tick, `"due":["wake"]`, `"is_set":false`)
	talk(t, code, begin+tick+tick+wake, `"is_set":true`)
}

func TestATimerOfANanosecondFiresAtOnce(t *testing.T) {
	code := func(shown *any) { sched.AfterFunc(time.Nanosecond, func() { *shown = true }) }
	talk(t, code, begin, `"is_set":true`)
}

func TestCodeThatNeedsAForgottenAgeAsksForMoreMemory(t *testing.T) {
	withLimit := func(limit time.Duration) func(*any) {
		return func(shown *any) {
			*shown = sched.Now()
			sched.Sleep(3 * time.Second)
			*shown = sched.Now().Sub((*shown).(time.Time)) > limit
		}
	}
	talk(t, withLimit(2*time.Second), begin+tick+tick+tick+wake, `"shown":{"bool":true}`)
	talk(t, withLimit(4*time.Second), begin+tick+tick+tick+wake, `"asks":{"memory":5}`)
}

func TestPickIsDueAndWaitForIsOptional(t *testing.T) {
	code := func(shown *any) {
		*shown = Pick("left", "right")
		WaitFor(context.Background(), "stop")
	}
	talk(t, code, begin, `"inputs":[],"due":["left","right"]`)
	talk(t, code, begin+` {"type":"input","name":"right"}`, `"inputs":["stop"],"due":[]`,
		`{"string":"right"}`)
}

func TestCopyAndFieldReachPrivateFields(t *testing.T) {
	type inner struct{ votes []int }
	original := struct{ raft *inner }{&inner{[]int{1}}}
	copied := Copy(original)
	original.raft.votes[0] = 2
	if got := Field(copied, "raft.votes"); !reflect.DeepEqual(got, []int{1}) {
		t.Errorf("the copy has the votes %v", got)
	}
}

func TestMisuseIsRefusedWithItsCause(t *testing.T) {
	for cause, misuse := range map[string]func(){
		"call sim.UseStore once":      func() { UseStore(StoreOptions{}) },
		"call sim.Setting once":       func() { Setting("late", true, "") },
		"call sim.MayExit before":     func() { MayExit() },
		"no node has the address":     func() { Number("elsewhere:1") },
		"a node from 0 to 2":          func() { Send(3, "Node.Vote", 1) },
		"a timestamp goes to another": func() { Send(0, "Node.Vote", sched.Now()) },
		"not a whole number of ticks": func() { sched.Sleep(1500 * time.Millisecond) },
		"finds no field term":         func() { Field(Host{}, "term") },
		"has an input wake":           func() { Pick("wake_2") },
	} {
		talk(t, func(*any) { misuse() }, begin, `{"unsupported":`, cause)
	}
}
