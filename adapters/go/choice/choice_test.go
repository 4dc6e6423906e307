package choice

import (
	"fmt"
	"os"
	"reflect"
	"regexp"
	"strings"
	"testing"
)

func expect[T any](t *testing.T, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("\n got %#v\nwant %#v", got, want)
	}
}

func TestTheManualHasTheTable(t *testing.T) {
	page, err := os.ReadFile("../../../docs/supported.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "### Choices in Go")
	section, _, _ = strings.Cut(section, "\n#")
	got, want := map[Treatment][]string{}, map[Treatment][]string{}
	for _, entry := range Table {
		want[entry.Treatment] = append(want[entry.Treatment], entry.Name)
	}
	row := regexp.MustCompile(`(?m)^\| (explored|preemption|fixed) \| ([^|]+) \|`)
	for _, cells := range row.FindAllStringSubmatch(section, -1) {
		got[Treatment(cells[1])] = strings.Split(cells[2], "; ")
	}
	expect(t, got, want)
}

func TestEachFixedKindHasAnAssumption(t *testing.T) {
	for _, entry := range Table {
		if entry.Treatment == Fixed && entry.assumes == "" {
			t.Error(entry.Name)
		}
	}
}

// variants returns what each number on the wire means in a step with four choices.
func variants() (all []string) {
	var counts Counts
	for number := 0; number <= counts.Offered(); number++ {
		s := Step{Variant: counts.Variant(number)}
		places := fmt.Sprint(s.Choose(Operation, 2), s.Choose(Callback, 2), s.Choose(SelectCase, 3),
			s.Choose(MapOrder, 2))
		all, counts = append(all, fmt.Sprint(places, " ", s.Stalls)), s.Counts
	}
	return all
}

func TestAStepNumbersItsChoicesGroupByGroup(t *testing.T) {
	expect(t, variants(), []string{"0 0 0 0 false", "0 0 1 0 false", "0 0 2 0 false",
		"0 1 0 0 false", "1 0 0 0 true", "0 0 1 0 true", "0 0 2 0 true"})
}

func TestAStepNamesWhatItCannotOffer(t *testing.T) {
	s := Step{Place: func() string { return "a.go:1" }}
	s.Choose(NextGoroutine, 33)
	expect(t, s.Fixed, nil)
	s.Choose(NextGoroutine, 2)
	expect(t, s.Fixed, []string{"a race late in a long step at a.go:1"})
	expect(t, s.Counts.Offered(), 32)
}
