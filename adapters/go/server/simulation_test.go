// The tests in tests/green/go_simulation_test.py cover all that needs rewritten code.

package server

import (
	"context"
	"fmt"
	"runtime"
	"testing"
	"time"

	"scrutineer/codec"
	"scrutineer/network"
	"scrutineer/sched"
	contexts "scrutineer/standin/context"
)

const seededStart = start + `,"seed":1,"now":0`

func nextTimer(answer map[string]string) string {
	return `"type":"timer","timer":` + answer["timer"] + `,"now":` + answer["next"]
}

func replyTo(id int, body string) string {
	return fmt.Sprintf(`"type":"deliver","src":"n2","reply_to":%d,"body":%s`, id, body)
}

func TestAReplyAnswersOnlyItsOwnCall(t *testing.T) {
	const granted = `{"type":"VoteReply","value":true}`
	var results []error
	f := newFixture(t, "", func(*candidate) {
		for {
			ctx, cancel := contexts.WithTimeout(context.Background(), time.Second)
			results = append(results, network.Call(ctx, 1, "C.Vote", 1, nil, codec.Decoder{}))
			cancel()
		}
	})
	second := f.ask(nextTimer(f.ask(seededStart)))
	expect(t, second["gave_up"], "[1]")
	expectPart(t, second["send"], `"id":2,`)
	expect(t, f.ask(replyTo(1, granted))["send"], "")
	expect(t, f.ask(replyTo(2, granted), replyTo(2, granted), replyTo(3, "null"))["gave_up"], "")
	expect(t, results, []error{context.DeadlineExceeded, nil, network.ErrLost})
	expect(t, f.ask(call("Vote") + `,"id":61`)["send"],
		`[{"dest":"n2","reply_to":61,"body":{"type":"VoteReply","value":true}}]`)
}

func TestANodeAnswersItsOwnCallAtOnce(t *testing.T) {
	answer := newFixture(t, "", func(c *candidate) {
		sched.RefuseIf(network.Call(context.Background(), 0, "C.Vote", 1, &c.leads, codec.Decoder{}))
	}).ask(seededStart)
	expect(t, answer, map[string]string{"view": `{"role":"leader","term":0}`})
}

func TestAnAwaitedTimerFiresOnlyOnRequest(t *testing.T) {
	f := newFixture(t, "", (*candidate).run)
	first := f.ask(seededStart)
	expect(t, f.ask(`"type":"timer","timer":1,"now":9000000`), map[string]string{"skipped": "true"})
	expect(t, f.ask(`"type":"resume","thread":1,"now":9000000`)["skipped"], "true")
	early := f.ask(`"type":"timer","now":5,"timer":` + first["timer"])
	expect(t, early["now"]+early["view"], `1000000{"role":"peer","term":1}`)
	expect(t, f.ask(`"type":"wait","now":7000000`),
		map[string]string{"next": "2000001", "longest": "1000000", "timer": first["timer"]})
	expect(t, f.ask(nextTimer(early))["next"], "8000000")
}

func TestADeadlineThatNothingWaitsForPassesByItself(t *testing.T) {
	var ctx context.Context
	f := newFixture(t, "", func(*candidate) {
		ctx, _ = contexts.WithTimeout(context.Background(), time.Second)
	})
	expect(t, f.ask(seededStart, `"type":"wait","now":999999`), map[string]string{})
	expect(t, ctx.Err(), nil)
	f.ask(`"type":"wait","now":1000001`)
	expect(t, ctx.Err(), context.DeadlineExceeded)
}

func TestALongTimerIsNeverNext(t *testing.T) {
	f := newFixture(t, "", func(c *candidate) { sched.Sleep(2 * time.Hour); c.term = 9 })
	expect(t, f.ask(seededStart)["next"], "")
	expectPart(t, f.ask(`"type":"waits"`)["waits"], "2h0m0s")
	long := f.ask(`"type":"long_timers","now":0`)
	expectPart(t, long["view"]+long["fired"], `"term":9}["the timer of`)
}

func TestATimestampSurvivesACrashAsItIs(t *testing.T) {
	f := newFixture(t, "", func(c *candidate) { c.term = int(sched.Now().UnixMicro()) - c.term })
	saved := f.ask(seededStart, `"type":"wait","now":40,"may_crash":true`)
	expect(t, saved["crash_points"], "")
	expect(t, f.ask(`"type":"start","node":"n1","seed":1,"now":70,"disk":`+saved["disk"]),
		map[string]string{"view": `{"role":"peer","term":70}`})
}

func TestMemoryStaysFlatOverManyRuns(t *testing.T) {
	f, seed := newFixture(t, "", (*candidate).run), 0
	after := func(runs int) (bytes int64, goroutines int) {
		for ; runs > 0; runs-- {
			seed++
			answer := f.ask(fmt.Sprintf(`"type":"start","node":"n1","seed":%d,"disk":%[1]d`, seed))
			f.ask(nextTimer(answer)+fmt.Sprintf(`,"preempt":%d,"one_in":2`, seed), call("Hang"),
				replyTo(1, fmt.Sprintf(`{"type":"VoteReply","error":"%d"}`, seed)))
		}
		var memory runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&memory)
		return int64(memory.HeapAlloc), runtime.NumGoroutine()
	}
	bytes, goroutines := after(300)
	moreBytes, moreGoroutines := after(3000)
	if expect(t, moreGoroutines, goroutines); moreBytes-bytes > 50_000 {
		t.Errorf("the heap grows from %d to %d bytes", bytes, moreBytes)
	}
	runtime.KeepAlive(f)
}
