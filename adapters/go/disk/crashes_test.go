package disk_test

import (
	"fmt"
	"math/rand"
	"strings"
	"testing"

	"scrutineer/disk"
	"scrutineer/state"
	"scrutineer/step"
)

var (
	oldVote    = disk.Image{"vote": "old"}
	allLost    = disk.Loss{OfNames: true, OfData: true}
	dataIsLost = disk.Loss{OfData: true}
)

func TestWhatALossOfPowerLeaves(t *testing.T) {
	set(t, &disk.LosesPower, true)
	// The images follow Losses: without names and data, without data, and whole.
	for _, one := range [][2]string{
		{"write vote new", "[vote:old] [vote:old] [vote:new]"},
		{"write vote new; sync vote", "[vote:new] [vote:new] [vote:new]"},
		{"write vote new; sync /", "[vote:old] [vote:old] [vote:new]"},
		{"remove vote", "[vote:old] [] []"},
		{"remove vote; sync /", "[] [] []"},
		{"write next new; rename next vote", "[vote:old] [vote:] [vote:new]"},
		{"write next new; rename next vote; sync /", "[vote:] [vote:] [vote:new]"},
		{"write next new; sync next; rename next vote",
			"[next:new vote:old] [vote:new] [vote:new]"},
		{"write next new; sync next; rename next vote; sync /",
			"[vote:new] [vote:new] [vote:new]"},
		{"remove vote; sync /; mkdir d", "[] [d/:] [d/:]"},
		{"remove vote; mkdir d; write d/a 1; sync d/a", "[d/a:1 vote:old] [d/a:1] [d/a:1]"},
		{"remove vote; sync /; write a 1; write b 2; sync a", "[a:1] [a:1 b:] [a:1 b:2]"},
		{"remove vote; mkdir d; write d/a 1; sync d; remove d/a",
			"[d/a: vote:old] [d/:] [d/:]"},
		{"remove vote; mkdir a; mkdir a/b; sync a; rename a/b b; rename a b/a; sync b; sync /",
			"[b/a/:] [b/a/:] [b/a/:]"},
	} {
		script, want := one[0], one[1]
		boot(t, oldVote, step.Options{}, func() { expect(t, run(script), nil) })
		var images []string
		for _, loss := range disk.Losses() {
			images = append(images, strings.TrimPrefix(fmt.Sprint(loss.Image()), "map"))
		}
		expect(t, script+": "+strings.Join(images, " "), script+": "+want)
	}
}

func TestWhatACrashAtAnyPointLeavesOfAVote(t *testing.T) {
	for _, one := range []struct {
		script                    string
		crashEmpties, lossEmpties bool
	}{
		{"write vote new; sync vote", true, true},
		{"write next new; rename next vote", false, true},
		{"write next new; sync next; rename next vote", false, false},
	} {
		for _, losesPower := range []bool{false, true} {
			votes := map[any]bool{"old": true}
			set(t, &disk.LosesPower, losesPower)
			note := func(string) {
				for _, loss := range disk.Losses() {
					votes[loss.Image()["vote"]] = true
				}
			}
			boot(t, oldVote, step.Options{OnCrashPoint: note}, func() { expect(t, run(one.script), nil) })
			want := map[any]bool{"old": true, "new": true}
			if one.crashEmpties || losesPower && one.lossEmpties {
				want[""] = true
			}
			expect(t, votes, want)
		}
	}
}

func TestACrashPointComesAfterEachChange(t *testing.T) {
	forSeeds(t, 100, func(random *rand.Rand) {
		last := disk.Image{}
		note := func(string) { last = disk.Loss{}.Image() }
		boot(t, nil, step.Options{OnCrashPoint: note}, func() {
			for k := 0; k < 50 && !t.Failed(); k++ {
				_ = randomChange(random)(ours)
				expect(t, last, disk.Loss{}.Image())
			}
		})
	})
}

func syncAll(n *disk.Inode) {
	n.Sync()
	for _, below := range n.Entries {
		syncAll(below)
	}
}

func TestNothingIsLostAfterSyncingAllOrAfterARestart(t *testing.T) {
	set(t, &disk.LosesPower, true)
	forSeeds(t, 200, func(random *rand.Rand) {
		boot(t, oldVote, step.Options{}, func() {
			for k := 0; k < 30; k++ {
				_ = randomChange(random)(ours)
			}
		})
		expect(t, allLost.Image(), oldVote)
		whole := disk.Loss{}.Image()
		syncAll(disk.Root)
		expect(t, allLost.Image(), whole)
		whole["events.log"] = true
		disk.Mount(whole)
		for _, loss := range disk.Losses() {
			expect(t, loss.Image(), whole)
		}
	})
}

func TestLostNamesTheFilesThatDiffer(t *testing.T) {
	set(t, &disk.LosesPower, true)
	boot(t, disk.Image{"kept": "1", "moved": "2", "written": "3"}, step.Options{}, func() {
		expect(t, run("rename moved there; write written 4; mkdir empty"), nil)
	})
	expect(t, allLost.Lost(), []string{"moved", "there", "written"})
	expect(t, dataIsLost.Lost(), []string{"written"})
	expect(t, disk.Loss{}.Lost(), nil)
}

// Without a loss of power, a sync must not distinguish states that have the same future.
func TestWithoutALossOfPowerSyncLeavesNoTrace(t *testing.T) {
	stateAfter := func(script string) string {
		boot(t, oldVote, step.Options{}, func() { expect(t, run(script), nil) })
		state.AddRoot("disk", &disk.Root)
		return state.Text()
	}
	for _, losesPower := range []bool{false, true} {
		set(t, &disk.LosesPower, losesPower)
		expect(t, stateAfter("write vote new") != stateAfter("write vote new; sync vote"), losesPower)
	}
}
