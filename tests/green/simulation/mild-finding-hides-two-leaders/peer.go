// A restart empties the map of promises, which gives two leaders. A silent node hangs the others.
package peer

import (
	"net/rpc"
	"sync"
	"time"
)

type Peer struct {
	sync.Mutex
	others   []string
	promised map[int]bool
	epoch    int
	leads    bool
}

func (p *Peer) promise(epoch int) bool {
	p.Lock()
	defer p.Unlock()
	if epoch < p.epoch || p.promised[epoch] {
		return false
	}
	p.promised[epoch], p.epoch, p.leads = true, epoch, false
	return true
}

func (p *Peer) Prepare(epoch int, ok *bool) error {
	*ok = p.promise(epoch)
	return nil
}

func (p *Peer) Loop() {
	for {
		time.Sleep(2 * time.Second)
		epoch, yes := p.epoch+1, 1
		if p.leads || !p.promise(epoch) {
			continue
		}
		for _, other := range p.others {
			var ok bool
			if c, err := rpc.Dial("tcp", other); err == nil && c.Call("Peer.Prepare", epoch, &ok) == nil && ok {
				yes++
			}
			if 2*yes > len(p.others)+1 {
				p.Lock()
				p.leads = p.epoch == epoch
				p.Unlock()
				break
			}
		}
	}
}
