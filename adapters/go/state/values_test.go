// These tests cover the texts of values. If two states have one text, the search skips one of them,
// and may miss a bug. If one state has two texts, the search may never end.

package state_test

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"
	"time"
	"unsafe"

	"scrutineer/node"
	"scrutineer/program"
	"scrutineer/sched"
	"scrutineer/state"
)

// dump returns the text of a value in a private field, which reflection may not use freely.
func dump[T any](t *testing.T, value T) string {
	t.Helper()
	holder := struct{ private T }{value}
	state.DropRoot("root")
	state.AddRoot("root", &holder)
	text := state.Text()
	if !json.Valid([]byte(text)) {
		t.Errorf("this is not valid JSON: %s", text)
	}
	text = strings.TrimPrefix(text, `{"root":{"private":`)
	return strings.TrimSuffix(text, `},"(goroutines)":{}}`)
}

type pair struct{ a, b int }

type vertex struct {
	label int
	edges [2]*vertex
}

func plainFunction() {}

func TestTheTextOfEachKind(t *testing.T) {
	sched.Restart()
	shared, table, loop := new(int), map[int]bool{}, &vertex{}
	loop.edges[1] = loop
	site := &program.Site{Where: "a.go:1", Names: []string{"x"}}
	var pointer atomic.Pointer[pair]
	pointer.Store(&pair{1, 2})
	for _, one := range [][2]string{
		{dump(t, true), `true`},
		{dump(t, int8(-128)), `-128`},
		{dump(t, uint64(math.MaxUint64)), `18446744073709551615`},
		{dump(t, []float64{0.1, math.NaN()}), `["0.1","NaN"]`},
		{dump(t, 1500*time.Millisecond), `"1.5s"`},
		{dump(t, "a\"\\\n"), `"a\"\\\n"`},
		{dump(t, []string{`\`, "\xff"}), `["\\",{"hex":"ff"}]`},
		{dump(t, [2]byte{'h', 'i'}), `"hi"`},
		{dump(t, [][]int{nil, {}, {1}}), `[null,[],[1]]`},
		{dump(t, []map[int]int{nil, {}}), `[null,{}]`},
		{dump(t, map[int]bool{10: true, 9: false}), `{"9":false,"10":true}`},
		{dump(t, map[string]int{"\xff": 1}), `[[{"hex":"ff"},1]]`},
		{dump(t, map[pair]int{{2, 0}: 4, {1, 0}: 3}), `[[{"a":1,"b":0},3],[{"a":2,"b":0},4]]`},
		{dump(t, []any{nil, 1, uint(1), (*int)(nil)}), `[null,{"int":1},{"uint":1},{"*int":null}]`},
		{dump(t, []*int{shared, new(int), shared}), `[0,0,"same as 0"]`},
		{dump(t, []map[int]bool{table, {}, table}), `[{},{},"same as 0"]`},
		{dump(t, loop), `{"label":0,"edges":[null,"same as 0"]}`},
		{dump(t, &pointer), `{"a":1,"b":2}`},
		{dump(t, make(chan int, 2)), `{"room":2,"queue":[]}`},
		{dump(t, plainFunction), `"scrutineer/state_test.plainFunction"`},
		{dump(t, state.Closure(func() { *shared++ }, site, &shared)), `{"(at)":"a.go:1","x":0}`},
	} {
		expect(t, one[0], one[1])
	}
}

func randomGraph(random *rand.Rand) *vertex {
	vertices := []*vertex{{}, {}, {}, nil}
	for _, v := range vertices[:3] {
		*v = vertex{random.Intn(2), [2]*vertex{vertices[random.Intn(4)], vertices[random.Intn(4)]}}
	}
	return vertices[0]
}

// isSameShape pairs the vertices of two graphs, one to one.
func isSameShape(a, b *vertex, partners map[*vertex]*vertex) bool {
	if a == nil || b == nil {
		return a == b
	} else if partners[a] != nil || partners[b] != nil {
		return partners[a] == b
	}
	partners[a], partners[b] = b, a
	return a.label == b.label && isSameShape(a.edges[0], b.edges[0], partners) &&
		isSameShape(a.edges[1], b.edges[1], partners)
}

func TestGraphsHaveOneTextExactlyIfTheyHaveOneShape(t *testing.T) {
	sched.Restart()
	random, texts, equals := rand.New(rand.NewSource(1)), map[*vertex]string{}, 0
	for k := 0; k < 600; k++ {
		graph := randomGraph(random)
		text := dump(t, graph)
		for other, its := range texts {
			if isSame := isSameShape(graph, other, map[*vertex]*vertex{}); isSame != (text == its) {
				t.Fatalf("the same shape: %v\n%s\n%s", isSame, text, its)
			} else if isSame {
				equals++
			}
		}
		texts[graph] = text
	}
	expect(t, equals > 100, true)
}

// randomTree returns a value, and the expression that makes it. The texts look like JSON's syntax.
func randomTree(random *rand.Rand, depth int) (value any, source string) {
	leaves := []any{nil, 0, 1, int8(1), 1.0, true, "", "1", "null", `","`, "\xfe", "\xff", "\ufffd",
		[]byte("1"), []any(nil), pair{0, 1}, pair{1, 0}}
	if depth == 0 || random.Intn(3) == 0 {
		value = leaves[random.Intn(len(leaves))]
		return value, fmt.Sprintf("%T(%#[1]v)", value)
	}
	list, table := []any{}, map[string]any{}
	for _, key := range []string{"a", `a":1,"b`}[:random.Intn(3)] {
		element, text := randomTree(random, depth-1)
		list, table[key], source = append(list, element), element, source+text+", "
	}
	if random.Intn(2) == 0 {
		return list, "list(" + source + ")"
	}
	return table, "table(" + source + ")"
}

func TestTreesHaveOneTextExactlyIfTheyAreEqual(t *testing.T) {
	sched.Restart()
	texts, sources := map[string]string{}, map[string]string{}
	forSeeds(t, 3000, func(random *rand.Rand) {
		value, source := randomTree(random, 3)
		text := dump(t, value)
		if texts[source] == "" && sources[text] == "" {
			texts[source], sources[text] = text, source
		}
		expect(t, texts[source], text)
		expect(t, sources[text], source)
	})
}

func mapText[K comparable](t *testing.T, order []int, key func(int) K) string {
	table, shared := map[K]*int{}, new(int)
	for _, k := range order {
		table[key(k)] = shared
	}
	return dump(t, table)
}

func TestTheOrderOfAMapDoesNotShow(t *testing.T) {
	sched.Restart()
	texts := func(order []int) []string {
		return []string{
			mapText(t, order, func(k int) int { return k - 5 }),
			mapText(t, order, func(k int) uint8 { return uint8(k) }),
			mapText(t, order, func(k int) string { return fmt.Sprint(k) }),
			mapText(t, order, func(k int) float64 { return float64(k) / 2 }),
			mapText(t, order, func(k int) pair { return pair{k % 3, k / 3} }),
			mapText(t, order, func(k int) *int { return &k }),
		}
	}
	forSeeds(t, 20, func(random *rand.Rand) {
		expect(t, texts(random.Perm(12)), texts(random.Perm(12)))
	})
}

func TestWhatIsLeftOutDoesNotShow(t *testing.T) {
	type both pair
	type counters struct {
		sent, a, kept int
		hidden        int `state:"-"`
		both          both
	}
	sched.Restart()
	state.LeaveOut("sent", "both.a")
	expect(t, dump(t, counters{1, 2, 3, 4, both{5, 6}}), `{"a":2,"kept":3,"both":{"b":6}}`)
}

func TestAStateThatIsNestedTooDeeplyIsRefused(t *testing.T) {
	for length, refusal := range map[int]string{90: "", 91: "the state is nested too deeply in a " +
		"*state_test.vertex; name a field on the way there in sim.Main, to leave it out"} {
		sched.Restart()
		var list *vertex
		for k := 0; k < length; k++ {
			list = &vertex{edges: [2]*vertex{list}}
		}
		dump(t, list)
		expect(t, node.Ending(), refusal)
	}
}

func TestASliceThatHoldsItselfIsRefused(t *testing.T) {
	sched.Restart()
	endless := make([]any, 1)
	endless[0] = endless
	dump(t, endless)
	expect(t, strings.HasPrefix(node.Ending(), "the state is nested too deeply"), true)
}

func TestAnUnsafePointerIsNoted(t *testing.T) {
	sched.Restart()
	dump(t, unsafe.Pointer(nil))
	expect(t, state.Dump().HasUnsafePointer, false)
	dump(t, unsafe.Pointer(new(int)))
	expect(t, state.Dump().HasUnsafePointer, true)
}

func TestAPointerToNilIsNotNil(t *testing.T) {
	sched.Restart()
	type hollow struct{ _ int }
	list := new([]int)
	expect(t, dump(t, (*[]int)(nil)), `null`)
	expect(t, dump(t, list), `{"(points to)":null}`)
	texts := map[string]bool{dump(t, (**[]int)(nil)): true, dump(t, new(*[]int)): true,
		dump(t, &list): true}
	expect(t, len(texts), 3)
	state.Register(func(_ *hollow, d *state.Dumper) { d.Put("null") })
	expect(t, dump(t, new(hollow)), `null`)
	// A variable is not one of the code's pointers, so it needs no wrapper.
	var variable []int
	site := &program.Site{Where: "a.go:1", Names: []string{"&x"}}
	expect(t, dump(t, state.Closure(func() { variable = nil }, site, &variable)),
		`{"(at)":"a.go:1","x":null}`)
}

// forSeeds stops at the first seed that fails.
func forSeeds(t *testing.T, count int, test func(random *rand.Rand)) {
	t.Helper()
	for seed := 0; seed < count; seed++ {
		if test(rand.New(rand.NewSource(int64(seed)))); t.Failed() {
			t.Fatal("the seed is", seed)
		}
	}
}

func expect[T any](t *testing.T, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("\n got %#v\nwant %#v", got, want)
	}
}
