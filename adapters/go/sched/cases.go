package sched

import "scrutineer/choice"

// AnyCase returns the place of each of the cases in some run. Like a jitter it takes no time, so it
// adds no place at which a node may pause.
func AnyCase(cases ...string) int {
	place := chooseValue(choice.StoreAnswer, len(cases))
	if Watching {
		DidHere("gets "+cases[place], ChangesState)
	}
	return place
}
