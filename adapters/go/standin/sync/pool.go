package sync

import "scrutineer/sched"

type Pool struct {
	New  func() any
	slot sched.Slot
}

func (p *Pool) Put(value any) { p.slot.Put(value) }
func (p *Pool) Get() any      { return p.slot.Get(p.New) }
