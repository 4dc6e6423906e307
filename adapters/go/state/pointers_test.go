// These tests cover pointers into the middle of values, and to the keys of maps.

package state_test

import (
	"math/rand"
	"strings"
	"testing"

	"scrutineer/sched"
	"scrutineer/state"
)

type team struct {
	early   *pair // The walk meets this pointer before its target.
	peers   []pair
	array   [2]pair
	own     pair
	others  []*struct{ tag, of pair }
	current *pair
}

var spare [2]pair

// newTeam returns equal pairs in every kind of place, and their addresses.
func newTeam() (all *team, places []*pair) {
	all = &team{peers: make([]pair, 2), others: []*struct{ tag, of pair }{{}, {}}}
	sched.Restart()
	state.AddRoot("team", &all)
	state.AddRoot("first", &spare[0])
	state.AddRoot("second", &spare[1])
	return all, []*pair{&all.peers[0], &all.peers[1], &all.array[0], &all.array[1], &all.own,
		&all.others[0].of, &all.others[1].of, &spare[0], &spare[1], {}}
}

func TestEachPlaceThatAPointerLeadsToHasItsOwnText(t *testing.T) {
	sched.Restart()
	for _, isEarly := range []bool{false, true} {
		texts := map[string]bool{}
		for k := 0; k < 20; k++ { // Each place comes twice, at different addresses.
			all, places := newTeam()
			if isEarly {
				all.early = places[k/2]
			} else {
				all.current = places[k/2]
			}
			texts[state.Text()] = true
		}
		expect(t, len(texts), 10)
	}
}

func TestAPointerWithAPlainGoalAddsNothing(t *testing.T) {
	sched.Restart()
	peers := []pair{{1, 0}, {2, 0}}
	expect(t, dump(t, []any{peers, &peers[1]}),
		`[{"[]state_test.pair":[{"a":1,"b":0},{"a":2,"b":0}]},`+
			`{"*state_test.pair":{"a":2,"b":0}}]`)
	type result struct {
		reply pair
		peer  int
	}
	one, other := &result{}, &result{}
	text := dump(t, []any{one, &one.reply, other, &other.reply})
	expect(t, strings.Contains(text, "pointers into"), false)
	expect(t, dump(t, []any{one, &one.reply, other, &one.reply}) == text, false)
}

func TestEqualKeysHaveOneOrder(t *testing.T) {
	sched.Restart()
	type holder struct {
		isUp, hasVoted map[*pair]bool
		peers          []pair
		leader         *pair
		count          *int
	}
	for _, refer := range []func(h *holder, keys []*pair){
		func(h *holder, keys []*pair) { h.leader = keys[0] },
		func(h *holder, keys []*pair) { h.count = &keys[0].b },
		func(h *holder, keys []*pair) { h.hasVoted = map[*pair]bool{keys[0]: true, keys[1]: true} },
		func(h *holder, keys []*pair) {
			h.peers = make([]pair, 2)
			h.isUp[&h.peers[0]], h.isUp[&h.peers[1]] = true, true
		},
	} {
		texts := map[string]bool{}
		forSeeds(t, 40, func(random *rand.Rand) {
			keys, h := []*pair{{}, {}, {}}, holder{isUp: map[*pair]bool{}}
			for _, k := range random.Perm(len(keys)) {
				h.isUp[keys[k]] = true
			}
			refer(&h, keys)
			texts[dump(t, h)] = true
		})
		expect(t, len(texts), 1)
	}
}
