package choice

import (
	"strings"

	"scrutineer/lists"
)

// Assumptions returns the lines that a report lists under "rests on". It leaves out the `absent`
// kinds, which cannot occur with the node's clock.
func Assumptions(absent ...Kind) []string {
	var usual, fixed, limits []string
	for kind, entry := range Table {
		switch {
		case entry.assumes == "" || lists.Has(absent, Kind(kind)):
		case entry.Treatment == Preemption:
			usual = append(usual, entry.assumes)
		case entry.isLimit:
			limits = append(limits, entry.assumes)
		case entry.Treatment == Fixed:
			fixed = append(fixed, entry.assumes)
		}
	}
	return append([]string{"apart from preemptions, " + listed(usual), listed(fixed)}, limits...)
}

func listed(parts []string) string {
	last := len(parts) - 1
	return strings.Join(parts[:last], ", ") + ", and " + parts[last]
}
