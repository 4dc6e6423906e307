package sim

import (
	"context"
	"strings"
	"testing"
	"time"

	"scrutineer/random"
	"scrutineer/sched"
)

const seededBegin = hello + ` {"type":"start","node":"n2","seed":1}` +
	` {"type":"input","name":"begin","seed":2}`

func TestASimulatedLeaseKeepsItsTicksAndKnowsEveryAge(t *testing.T) {
	code := func(*any) {
		since := sched.Now()
		sched.Sleep(time.Second)
		_, _ = store.Get(context.Background(), sched.Now().Sub(since).String())
	}
	talk(t, code, seededBegin+tick, `{"due":["wake"]}`)
	talk(t, code, seededBegin+strings.Repeat(tick, 9)+wake,
		`{"send":[{"dest":"store","call":"c1","body":{"type":"Get","key":"9s"}}]}`)
	talk(t, code, seededBegin+tick+` {"type":"input","name":"wake","seed":1,"preempt":1,"one_in":1}`,
		`{"preempted":`)
}

func TestASimulatedJitterIsStillAnInput(t *testing.T) {
	code := func(*any) {
		random.Draw{Use: random.Use{Purpose: random.ForTime, Unit: 1e9}}.Below(2, nil)
		_, _ = store.Get(context.Background(), "key")
	}
	talk(t, code, seededBegin, `"due":["jitter","jitter_2"]`)
	talk(t, code, seededBegin+tick+` {"type":"wait"}`, `{"due":["send"]}`)
	talk(t, code, seededBegin+tick+` {"type":"input","name":"send"}`, `{"send":[`)
}

func TestASimulatedNodeHasAnyNumberOfIDsOfItsOwn(t *testing.T) {
	talk(t, func(shown *any) {
		ids := map[uint64]bool{}
		for k := 0; k < 20; k++ {
			if id := (random.Draw{}).Below(3e6, nil); 1e6 <= id && id < 2e6 {
				ids[id] = true
			}
		}
		if len(ids) == 20 {
			*shown = true
		}
	}, seededBegin, `{"view":{"is_set":true}}`)
}

func TestASimulatedStoreSendsOnlyChangedViews(t *testing.T) {
	set := hello + ` {"type":"start","node":"store","seed":1}` +
		` {"type":"deliver","src":"n1","body":{"type":"Set","key":"lock","value":"me","ttl":"2s"}}`
	talk(t, nil, set+tick, `{"view":{"lock":"me","lock_ttl":1}}`)
	talk(t, nil, set+` {"type":"wait"}`, `{}`)
}
