// Package ballot keeps its vote in a dependency.
package ballot

import (
	"net/rpc"
	"os"
	"sync"
	"time"

	"example.com/library/tally"
)

type Bid struct{ Round int }

type Member struct {
	mu     sync.Mutex
	others []string
	Round  int
	leads  bool
	box    tally.Box
}

func (m *Member) campaign() {
	for {
		time.Sleep(time.Second)
		m.mu.Lock()
		if !m.leads {
			m.Round++
			m.box.Cast = true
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
	if bid.Round > m.Round {
		m.Round, m.leads, m.box.Cast = bid.Round, false, false
	}
	if bid.Round < m.Round {
		m.box.Cast = m.box.Cast && os.Getenv("ERASES") == "" // the bug: a late request erases the vote
		return nil
	}
	*yes, m.box.Cast = !m.box.Cast, true
	return nil
}

func Start(others []string) *Member {
	m := &Member{others: others}
	go m.campaign()
	return m
}
