// Package ballot is an election in which one of two workers notes each vote.
package ballot

import (
	"net/rpc"
	"sync"
	"time"
)

type Bid struct{ Round int }

type Member struct {
	mu     sync.Mutex
	others []string
	Round  int
	leads  bool
	bid    Bid
	hand   func()
	done   chan bool
}

func (m *Member) campaign() {
	for {
		time.Sleep(time.Second)
		m.mu.Lock()
		if !m.leads {
			m.Round++
			for _, other := range m.others {
				go m.canvass(other, m.Round)
			}
		}
		m.mu.Unlock()
	}
}

// With three members, one more vote is a majority.
func (m *Member) canvass(other string, round int) {
	yes := false
	if link, err := rpc.Dial("tcp", other); err == nil {
		_ = link.Call("Member.Support", Bid{round}, &yes)
	}
	m.mu.Lock()
	m.leads = m.leads || yes && m.Round == round
	m.mu.Unlock()
}

func (m *Member) Support(bid Bid, yes *bool) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if *yes = bid.Round > m.Round; *yes {
		m.bid = bid
		m.hand()
		<-m.done
		m.bid = Bid{}
	}
	return nil
}

// Start has a bug unless `bothNote` is set: its author believes that both workers get each job.
func Start(others []string, waiting string, bothNote bool) *Member {
	hand, wait := handOver(waiting)
	m := &Member{others: others, hand: hand, done: make(chan bool)}
	go m.work(wait, true)
	go m.work(wait, bothNote)
	go m.campaign()
	return m
}

func (m *Member) work(wait func(), notes bool) {
	for {
		if wait(); notes {
			m.Round, m.leads = m.bid.Round, false
		}
		m.done <- true
	}
}

// handOver returns two functions. Each call of the first ends one call of the second.
func handOver(waiting string) (hand, wait func()) {
	jobs, signals, quit := make(chan int), make(chan struct{}), make(chan bool)
	hand, wait = func() { jobs <- 1 }, func() { <-jobs }
	switch waiting {
	case "senders":
		return wait, hand
	case "buffer":
		jobs = make(chan int, 1)
	case "full_buffer":
		jobs = make(chan int, 1)
		jobs <- 1
		return wait, hand
	case "select", "signal":
		if waiting == "signal" {
			hand = func() { signals <- struct{}{} }
		}
		wait = func() {
			select {
			case <-jobs:
			case <-signals:
			case <-quit:
			}
		}
	case "lock":
		var turn sync.Mutex
		return hand, func() { turn.Lock(); <-jobs; turn.Unlock() }
	case "cond":
		return byCond((*sync.Cond).Signal)
	case "broadcast":
		return byCond((*sync.Cond).Broadcast)
	}
	return hand, wait
}

func byCond(wake func(*sync.Cond)) (hand, wait func()) {
	cond, hasJob := sync.NewCond(new(sync.Mutex)), false
	hand = func() {
		cond.L.Lock()
		defer cond.L.Unlock()
		hasJob = true
		wake(cond)
	}
	return hand, func() {
		cond.L.Lock()
		defer cond.L.Unlock()
		for !hasJob {
			cond.Wait()
		}
		hasJob = false
	}
}
