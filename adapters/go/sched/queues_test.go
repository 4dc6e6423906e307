package sched

import (
	"testing"

	"scrutineer/state"
)

// statesOfPool hands out six jobs to three workers. It returns who got them, and counts the states.
func statesOfPool(lines [3]int) (workers []int, count int) {
	jobs, states := make(chan int), map[string]bool{}
	start(func() {
		state.AddRoot("jobs", &jobs)
		for k, line := range lines {
			k := k
			spawn(line, func() {
				for {
					receive(jobs)
					workers = append(workers, k)
				}
			})
		}
	})
	for k := 0; k < 6; k++ {
		nextStep(func() { send(jobs, 1) })
		states[state.Text()] = true
	}
	return workers, len(states)
}

func TestTheStateHasTheQueueOfWorkersThatDiffer(t *testing.T) {
	for lines, want := range map[[3]int]int{{1, 2, 3}: 3, {1, 1, 1}: 1} {
		workers, count := statesOfPool(lines)
		expect(t, workers, []int{0, 1, 2, 0, 1, 2})
		expect(t, count, want)
	}
}

func TestLoopsThatShareASignalHaveNoOrder(t *testing.T) {
	inboxes, quit := []chan int{make(chan int), make(chan int)}, make(chan struct{})
	start(func() {
		state.AddRoot("inboxes", &inboxes)
		state.AddRoot("quit", &quit)
		for k, inbox := range inboxes {
			inbox := inbox
			spawn(1+k, func() {
				for Select(In[int](inbox).Case, In[struct{}](quit).Case) == 0 {
				}
			})
		}
	})
	before := state.Text()
	nextStep(func() { send(inboxes[0], 1) })
	expect(t, state.Text(), before)
}
