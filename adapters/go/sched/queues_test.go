package sched

import "testing"

// statesOfPool hands out six jobs to three workers. It returns who got them, and counts the states.
func statesOfPool(lines [3]int) (workers []int, count int) {
	jobs, states := make(chan int), map[string]bool{}
	start(func() {
		Roots = []Global{{"jobs", &jobs}}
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
		step(Way{}, func() { send(jobs, 1) })
		states[State()] = true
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

func TestAnOldTraceKeepsItsWaiter(t *testing.T) {
	UseEdition(2)
	defer UseEdition(0)
	workers, _ := statesOfPool([3]int{1, 2, 3})
	expect(t, workers, []int{0, 0, 0, 0, 0, 0})
}

func TestLoopsThatShareASignalHaveNoOrder(t *testing.T) {
	inboxes, quit := []chan int{make(chan int), make(chan int)}, make(chan struct{})
	start(func() {
		Roots = []Global{{"inboxes", &inboxes}, {"quit", &quit}}
		for k, inbox := range inboxes {
			inbox := inbox
			spawn(1+k, func() {
				for Select(In[int](inbox).Case, In[struct{}](quit).Case) == 0 {
				}
			})
		}
	})
	before := State()
	step(Way{}, func() { send(inboxes[0], 1) })
	expect(t, State(), before)
}
