package choice

import "strings"

// Assumptions returns the lines that a report lists under "rests on".
func Assumptions(hasStore bool) []string {
	var usual, fixed, limits []string
	for _, entry := range Table {
		switch {
		case entry.assumes == "" || entry.isUntimed && hasStore:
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
