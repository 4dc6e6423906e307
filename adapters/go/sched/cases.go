package sched

// AnyCase returns the place of each of the cases in some run. Like a jitter it takes no time, so it
// adds no place at which a node may pause.
func AnyCase(cases ...string) int {
	place := chooseValue(len(cases))
	if Watching {
		DidHere("gets "+cases[place], ChangesState)
	}
	return place
}
