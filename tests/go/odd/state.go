//go:build scrutineer

package odd

import (
	"context"
	"fmt"
	"log"
	"sync/atomic"
	"time"
)

var (
	starts     = map[string]int{}
	statistics int
)

type counter int

func (c counter) next() counter { return (c + 1) % 3 }

// Each counts to three in a place that only the rewriter can show. With a state that lacked it, a
// check would be refused, or would hold.
func init() {
	oddities["local"] = func(n *node) {
		go func() {
			for count := 1; ; count++ {
				time.Sleep(time.Second)
				n.tick(count%3 == 0)
				count %= 3
			}
		}()
	}
	oddities["closure"] = func(n *node) {
		count := 0
		next := func() int { count = (count + 1) % 3; return count }
		go func() {
			for range time.Tick(time.Second) {
				n.tick(next() == 0)
			}
		}()
	}
	oddities["method value"] = func(n *node) {
		var count counter
		next := count.next
		go func() {
			for range time.Tick(time.Second) {
				count = next()
				n.tick(count == 0)
				next, count = count.next, 0
			}
		}()
	}
	oddities["range"] = func(n *node) {
		go func() {
			for _, isLast := range map[string]bool{"c": true, "a": false, "b": false} {
				time.Sleep(time.Second)
				n.tick(isLast)
			}
		}()
	}
	oddities["atomic"] = func(n *node) {
		var count atomic.Pointer[int]
		count.Store(new(int))
		go func() {
			for {
				ctx, cancel := context.WithTimeout(context.Background(), time.Second)
				<-ctx.Done()
				cancel()
				next := (*count.Load() + 1) % 3
				count.Store(&next)
				statistics++
				n.tick(next == 0)
			}
		}()
	}
	oddities["temporary"] = func(n *node) {
		count := 0
		next := func() (value int) {
			time.Sleep(time.Second)
			value, count = count, 0
			n.tick(false)
			return value
		}
		go func() {
			for {
				count = next() + next()
				n.expect(count < 2)
				count = count%2 + 1
			}
		}()
	}
	oddities["global"] = func(n *node) {
		starts["all"]++
		n.expect(starts["all"] == 1)
	}
	oddities["loops"] = func(n *node) {
		var all []func() int
		for i := 0; i < 4; i++ {
			all = append(all, func() int { return i })
			if i == 1 {
				i++
				continue
			}
		}
		for _, v := range []int{7, 8} {
			all = append(all, func() int { return v })
		}
		n.expect(fmt.Sprint(all[0](), all[1](), all[2](), all[3](), all[4]()) == "0 2 3 7 8")
	}
	oddities["counts"] = func(n *node) {
		go func() {
			for turns := 0; ; turns++ {
				time.Sleep(time.Second)
				n.tick(false)
			}
		}()
	}
	oddities["piles up"] = func(n *node) {
		signal := make(chan bool)
		go func() {
			for {
				time.Sleep(time.Second)
				go func() { signal <- true }()
				n.tick(false)
			}
		}()
	}
	oddities["long timer"] = func(n *node) { time.AfterFunc(2*time.Hour, func() { n.expect(false) }) }
	oddities["panics"] = func(n *node) {
		later(func() {
			var empty []int
			_ = empty[n.host.Me]
		})
	}
	oddities["fatal"] = func(n *node) { later(func() { log.Fatalf("no %s", "way") }) }
}

// tick changes the view, so that each timeout ends here.
func (n *node) tick(isBad bool) {
	n.seen = map[string]string{"": "tick", "tick": ""}[n.seen]
	n.expect(!isBad)
}
