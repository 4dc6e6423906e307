package server

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"scrutineer/codec"
	"scrutineer/jsonbuf"
	"scrutineer/network"
	"scrutineer/sched"
	"scrutineer/state"
	"scrutineer/step"
)

// A register acknowledges a write before another goroutine saves it.
type register struct {
	value, saved string
}

// withClients greets a server whose operations begin with `first`, and fail with its error.
func withClients(t *testing.T, first func(*register) error, changes ...func(*Node)) *fixture {
	f := &fixture{T: t}
	f.server = newServer(Adapter{Start: func() Node {
		r := &register{}
		sched.RefuseIf(network.Register("R", r, false))
		n := Node{View: func() jsonbuf.Object { return jsonbuf.Object{"role": false} },
			Disk: func() any { return r.saved }}
		n.Put = func(value string) error {
			if err := first(r); err != nil {
				return err
			}
			r.value = value
			sched.Go(func() { r.saved = value; step.CrashPoint("") }, ofOther)
			return nil
		}
		n.Get = state.Closure(func() (string, error) {
			err := first(r)
			return r.value, err
		}, line(5, "r"), &r)
		for _, change := range changes {
			change(&n)
		}
		return n
	}})
	expect(t, f.ask(`"type":"hello","nodes":["n1","n2"]`)["clients"], "true")
	return f
}

func (*register) Forward(int, *bool) { _ = confirm(nil) }

func put(client int, value string) string {
	return fmt.Sprintf(`"type":"put","client":%d,"value":%q`, client, value)
}

func get(client int) string { return fmt.Sprintf(`"type":"get","client":%d`, client) }

func atOnce(*register) error { return nil }

func confirm(*register) error {
	return network.Call(context.Background(), 1, "R.Confirm", 0, nil, codec.Decoder{})
}

func confirmed(call string) string {
	return `"type":"deliver","src":"n2","body":{"type":"ConfirmReply",` +
		`"in_reply_to":{"type":"Confirm","service":"R","value":0` + call + `}}`
}

func TestAReadReturnsTheLastWriteAndLeavesTheStateAlone(t *testing.T) {
	f := withClients(t, atOnce)
	first := f.ask(start)
	expect(t, first["clients"], "true")
	for _, request := range []string{get(1), get(1) + stay, get(1) + stay} {
		answer := f.ask(request)
		expect(t, answer["replies"], `[{"client":1,"value":""}]`)
		expect(t, answer["state"], first["state"])
	}
	expect(t, f.ask(confirmed("") + stay)["replies"], "")
	expect(t, f.ask(put(1, "a"))["replies"], `[{"client":1}]`)
	expect(t, f.ask(put(1, "b")+stay, get(2))["replies"], `[{"client":2,"value":"a"}]`)
}

func TestAFailureHasATextAndLeavesTheStateAlone(t *testing.T) {
	for text, shown := range map[string]string{"no": "no", "": "*errors.errorString"} {
		f := withClients(t, func(*register) error { return errors.New(text) })
		before := f.ask(start)["state"]
		for _, request := range []string{put(2, "a"), get(2)} {
			answer := f.ask(request)
			expect(t, answer["replies"], `[{"client":2,"error":"`+shown+`"}]`)
			expect(t, answer["state"], before)
		}
	}
}

func TestTheStateHasEachWaitingOperation(t *testing.T) {
	f := withClients(t, func(*register) error { sched.Receive(make(chan int)); return nil })
	states := map[string]bool{f.ask(start)["state"]: true}
	for _, request := range []string{put(1, "a"), put(1, "b"), put(2, "a"), get(1), get(2)} {
		states[f.ask(request + stay)["state"]] = true
	}
	expect(t, len(states), 6)
	expect(t, f.ask(start, get(1), get(2))["state"], f.ask(start, get(2), get(1))["state"])
}

func TestTheUndoKeepsAStepThatReplies(t *testing.T) {
	f := withClients(t, confirm)
	idle := f.ask(start)["state"]
	f.ask(get(1))
	for k := 0; k < 4; k++ { // The later ones take the shortcut for steps that are likely kept.
		answer := f.ask(confirmed(`,"for_client":1`) + stay)
		expect(t, answer["replies"], `[{"client":1,"value":""}]`)
		expect(t, answer["state"], idle)
	}
	expectPart(t, f.ask(`"type":"input","name":"fail"`)["replies"], network.ErrLost.Error())
}

func TestOnlyTheReplyToItsOwnCallServesAClient(t *testing.T) {
	f := withClients(t, confirm)
	expect(t, f.ask(start, get(1), get(2))["bound"], "")
	expect(t, f.ask(confirmed(""))["replies"], "")
	expect(t, f.ask(confirmed(`,"for_client":2`))["replies"], `[{"client":2,"value":""}]`)
	expectPart(t, f.ask(`"type":"deliver","src":"n2","body":{"type":"Forward","service":"R",` +
		`"value":0,"for_client":3}`)["send"], `"for_client":3`)
}

func TestATimeoutEndsAtAReply(t *testing.T) {
	length := time.Duration(0)
	f := withClients(t, func(*register) error {
		length += time.Second
		sched.Sleep(length)
		return nil
	})
	expect(t, f.ask(start, get(1), get(2), timeOut)["replies"], `[{"client":1,"value":""}]`)
}

func TestACrashMayComeBetweenTheReplyAndTheWrite(t *testing.T) {
	const points = `[{"sent":0,"disk":"","replied":1}]`
	f := withClients(t, atOnce)
	expect(t, f.ask(start, put(1, "a"))["crash_points"], points)
	answer := f.ask(start+`,"seed":1`, put(1, "a")+`,"seed":2,"may_crash":true`)
	expect(t, answer["crash_points"], points)
	expect(t, answer["replies"]+answer["clients"], `[{"client":1}]true`)
	expect(t, f.ask(`"type":"wait"`)["replies"], "")
}

func TestAnExitKeepsTheEarlierReplies(t *testing.T) {
	f := withClients(t, func(*register) error {
		sched.Go(func() { sched.ExitWith(0) }, ofCall)
		return nil
	})
	for _, first := range []string{start, start + `,"seed":1`} {
		answer := f.ask(first, get(1))
		expectPart(t, answer["exit"], "os.Exit(0)")
		expect(t, answer["replies"]+answer["clients"], `[{"client":1,"value":""}]`)
	}
}

func TestClientsWorkInASimulation(t *testing.T) {
	f := withClients(t, func(*register) error { sched.Sleep(time.Second); return nil })
	waiting := f.ask(seededStart, put(1, "a")+`,"now":0`)
	expect(t, waiting["clients"], "true")
	expect(t, f.ask(nextTimer(waiting))["replies"], `[{"client":1}]`)
	expect(t, f.ask(`"type":"wait","now":3000000`)["replies"], "")
}

func TestANodeHasBothFunctionsOrNone(t *testing.T) {
	noPut, noGet := func(n *Node) { n.Put = nil }, func(n *Node) { n.Get = nil }
	expectPart(t, withClients(t, atOnce, noPut).ask(start)["unsupported"], "only one of Put and Get")
	expectPart(t, withClients(t, atOnce, noGet).ask(start)["unsupported"], "only one of Put and Get")
	expect(t, withClients(t, atOnce, noPut, noGet).ask(start)["clients"], "")
	expect(t, withClients(t, atOnce).ask(start, timeOut)["unsupported"], "")
}

func TestAPanicInAnOperationIsThePanicOfTheNode(t *testing.T) {
	f := withClients(t, func(*register) error { panic("broken") })
	expectPart(t, f.ask(start, get(1))["panic"], "broken")
}
