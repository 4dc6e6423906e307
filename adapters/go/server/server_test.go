package server

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"scrutineer/gap"
	"scrutineer/hook"
	"scrutineer/lists"
	"scrutineer/node"
	"scrutineer/sched"
	"scrutineer/step"
)

func TestATimeoutLeadsToACallAndItsReplyToALeader(t *testing.T) {
	f := newFixture(t, "", (*candidate).run)
	expect(t, f.ask(start)["inputs"], `["timeout"]`)
	answer := f.ask(timeOut)
	expect(t, answer["send"], `[{"dest":"n2","body":{"type":"Vote","value":1,"service":"C"}}]`)
	expect(t, answer["inputs"], `["timeout","fail"]`)
	expectPart(t, f.ask(`"type":"waits"`)["waits"], "node.go:3 waits for the reply to Vote from n2")
	answer = f.ask(reply(true))
	expect(t, answer["view"], `{"role":"leader","term":1}`)
	expect(t, answer["inputs"], `["heartbeat"]`)
}

func TestAReplayReachesTheSameState(t *testing.T) {
	f, replay := newFixture(t, "", (*candidate).run), `,"replay":true`
	want := f.ask(start, timeOut, reply(false), call("Vote"))
	expect(t, f.ask(start+replay, timeOut+replay, reply(false)+replay), map[string]string{})
	expect(t, f.ask(call("Vote")), want)
}

func TestAReplyThatChangesNothingIsUndone(t *testing.T) {
	for undoes, role := range map[bool]string{true: "leader", false: "peer"} {
		f := newFixture(t, fmt.Sprintf(`,"settings":{"undo":%v}`, undoes), (*candidate).run)
		before := f.ask(start, timeOut)["state"]
		expect(t, f.ask(reply(false))["state"] == before, undoes)
		expectPart(t, f.ask(reply(true))["view"], role) // Only an open call takes this reply.
	}
}

func TestAHandlerThatWaitsForItsFirstLockIsUndone(t *testing.T) {
	f := newFixture(t, "", func(c *candidate) { c.mutex.Take(false); c.run() })
	expect(t, f.ask(start)["state"], f.ask(call("Vote"))["state"])
}

func TestWaitingHandlersAreBounded(t *testing.T) {
	f := newFixture(t, "", (*candidate).run)
	first, second := f.ask(start, call("Hang")), f.ask(call("Hang"))
	expect(t, first["bound"], "")
	expect(t, second["state"], first["state"])
	expectPart(t, second["bound"], "max_handlers is 1")
}

func TestAStayingRequestAnswersAsUsualAndLeavesTheState(t *testing.T) {
	f := newFixture(t, "", (*candidate).run)
	wanted := map[string]map[string]string{}
	for _, event := range []string{reply(true), reply(false), call("Vote"), timeOut} {
		wanted[event] = f.ask(start, timeOut, event)
	}
	f.ask(start, timeOut)
	for round := 0; round < 4; round++ { // Later rounds take the shortcut for likely kept steps.
		for _, event := range lists.SortedKeys(wanted) {
			expect(t, f.ask(event+stay), wanted[event])
		}
	}
}

func TestAnUnawaitedReplyNeedsNoReplay(t *testing.T) {
	f := newFixture(t, "", (*candidate).run)
	before := f.ask(start)["state"]
	expect(t, f.ask(timeOut+stay, reply(true)+stay)["state"], before)
	expect(t, f.starts, 1)
}

func TestADigestReplacesAKnownState(t *testing.T) {
	f := newFixture(t, "", (*candidate).run)
	first, again := f.ask(start+`,"digest":true`), f.ask(start+`,"digest":true`)
	expectPart(t, first["state"], `"term":0`)
	expect(t, []string{again["digest"], again["state"]}, []string{first["digest"], ""})
	expect(t, f.ask(timeOut + `,"digest":true`)["digest"] == first["digest"], false)
}

func TestAPreemptedGoroutineSendsOnlyWhenItIsResumed(t *testing.T) {
	f := newFixture(t, "", (*candidate).run)
	answer := f.ask(start, timeOut+`,"choice":2`) // The first choice delays the timer itself.
	expect(t, []string{answer["send"], answer["inputs"]}, []string{"", `["timeout","resume"]`})
	expectPart(t, f.ask(`"type":"input","name":"resume"`)["send"], `"Vote"`)
}

func TestACrashMayComeBetweenTwoWrites(t *testing.T) {
	f := newFixture(t, "", func(c *candidate) {
		sched.Sleep(time.Second)
		for c.term = 1; c.term < 2; c.term++ {
			step.CrashPoint("")
		}
	})
	answer := f.ask(start, timeOut)
	expect(t, answer["crash_points"], `[{"sent":0,"disk":1}]`)
	expect(t, answer["disk"], "2")
	expectPart(t, f.ask(`"type":"start","node":"n1","disk":1`)["view"], `"term":1`)
}

func TestAStepThatNeedsAPauseSaysSo(t *testing.T) {
	f := newFixture(t, `,"explain":true`, func(c *candidate) {
		sched.Go(func() { sched.Sleep(time.Minute); c.leads = true }, ofOther)
		c.run()
	})
	expect(t, f.ask(start, timeOut)["pause"], "")
	answer := f.ask(start, timeOut+`,"choice":1`)
	expect(t, answer["view"], `{"role":"leader","term":0}`)
	expectPart(t, answer["pause"], "with exact timers")
}

func TestAnInertClusterIsRefused(t *testing.T) {
	for active, isRefused := range map[int]bool{-1: true, 1: false, 4: false} {
		f := newFixture(t, "", func(c *candidate) {
			if node.Index == active {
				c.run()
			}
		})
		refusal := f.ask(start, timeOut)["unsupported"]
		expect(t, strings.Contains(refusal, "no election can begin"), isRefused)
	}
}

func TestEachKindOfEndingHasItsMember(t *testing.T) {
	recovering := func() (err error) { // A dependency that is not rewritten may do this.
		defer func() { err = fmt.Errorf("recovered: %v", recover()) }()
		panic(gap.Reached("no sockets"))
	}
	for _, one := range []struct {
		end          func()
		member, part string
	}{
		{func() { sched.ExitWith(0) }, "exit", "os.Exit(0)"},
		{func() { sched.Refuse("no pipes") }, "unsupported", "no pipes"},
		{func() { panic(gap.Reached("no sockets")) }, "unsupported", "no sockets"},
		{func() { sched.Exit(recovering().Error()) }, "unsupported", "no sockets"},
		{func() { panic("(not played) round 2") }, "panic", "round 2"}, // The words decide nothing.
	} {
		f := newFixture(t, "", func(*candidate) { sched.Sleep(time.Second); one.end() })
		expectPart(t, f.ask(start, timeOut)[one.member], one.part)
	}
}

func TestATraceHidesTheTimeButNoStringThatResemblesIt(t *testing.T) {
	f := newFixture(t, `,"explain":true`, func(*candidate) {
		sched.Sleep(time.Second)
		hook.WroteCaptured("deadline", func() hook.Values { return hook.Values{sched.Now()} })
		hook.WroteCaptured("leader", func() hook.Values { return hook.Values{"nowhere"} })
	})
	note := f.ask(start, timeOut)["note"]
	expectPart(t, note, "leader = nowhere")
	expect(t, strings.Contains(note, "deadline"), false)
}
