//go:build scrutineer

package elector

import (
	"time"

	"example.com/elector/probe"

	"scrutineer/sim"
)

const tick = 100 * time.Millisecond

func scrutineer() {
	sim.UsePostgres(sim.StoreOptions{Schema: expected[string]("schema"), Tick: tick, Memory: tick})
	kind := sim.Setting("driver", "postgres", "the client", "postgres", "pgx", "pgxpool")
	name := sim.Setting("case", "script", "what a node does", "script", "story", "all")
	sim.Main("postgres", func(sim.Host) sim.Node {
		story, outcome := "", 0
		go func() {
			switch name() {
			case "script":
				story = sim.Pick(expected[[]string]("searched")...)
				outcome = playScript(kind(), story)
			case "story":
				story = sim.Pick(probe.Stories...)
				outcome = tellStory(kind(), story)
			default:
				count := 0
				for _, one := range expected[[]string]("scripts") {
					count += playScript(kind(), one)
				}
				outcome = count
			}
		}()
		return sim.Node{View: func() sim.Object {
			return sim.Object{"role": outcome > 0, "story": story, "outcome": outcome}
		}}
	}, "expectedLines")
}
