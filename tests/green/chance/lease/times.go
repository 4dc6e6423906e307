//go:build scrutineer

package lease

import (
	"context"
	crypto "crypto/rand"
	"fmt"
	"math/big"
	"math/rand"
	"os"
	"sync/atomic"
	"time"

	"scrutineer/sim"
)

type settings struct {
	span   time.Duration
	millis int
}

func between(low, high int) int { return low + rand.Intn(high-low) }

func (s settings) stretched() (wait time.Duration) {
	factor := 1 + rand.Float64()*3
	wait = time.Duration(float64(s.span/3) * factor)
	return
}

// waits has the ways to wait from one to four seconds.
func waits() map[string]func() {
	const second = time.Second
	s := settings{span: 3 * second}
	if os.Getenv("WAIT") == "constructor" {
		s.millis = rand.Intn(3000)
	}
	own := rand.New(rand.NewSource(7))
	return map[string]func(){
		"nanoseconds": func() { time.Sleep(second + time.Duration(own.Int63n(int64(s.span)))) },
		"helper":      func() { <-time.After(time.Duration(between(1000, 4000)) * time.Millisecond) },
		"inclusive":   func() { time.Sleep(time.Duration(1000+rand.Intn(3001)) * time.Millisecond) },
		"seconds":     func() { time.Sleep(time.Duration(1+rand.Intn(4)) * second) },
		"fraction":    func() { time.Sleep(4*second - time.Duration(rand.Float64()*float64(s.span))) },
		"factor":      func() { time.Sleep(s.stretched()) },
		"truncated":   func() { time.Sleep(time.Duration(1+rand.Float64()*4) * second) },
		"remainder":   func() { <-time.NewTicker(second + time.Duration(rand.Int63())%s.span).C },
		"parts":       func() { time.Sleep(second + s.span*time.Duration(rand.Intn(60))/60) },
		"constructor": func() { time.Sleep(second + time.Duration(s.millis)*time.Millisecond) },
		"table": func() {
			time.Sleep([]time.Duration{second, 2 * second, 3 * second, 4 * second}[rand.Intn(4)])
		},
		"context": func() {
			extra, _ := crypto.Int(crypto.Reader, big.NewInt(int64(s.span)))
			ctx, cancel := context.WithTimeout(background, second+time.Duration(extra.Int64()))
			defer cancel()
			<-ctx.Done()
		},
		"deadline": func() {
			extra := time.Duration(rand.Intn(3000))
			extra *= time.Millisecond
			for end := time.Now().Add(second + extra); time.Now().Before(end); {
				time.Sleep(second)
			}
		},
		"odd":       func() { time.Sleep(second + time.Duration(rand.Intn(200))*time.Millisecond) },
		"unbounded": func() { time.Sleep(time.Duration(rand.ExpFloat64() * float64(second))) },
		"unknown":   func() { time.Sleep(time.Duration(rand.Int63() >> 31)) },
	}
}

// work keeps a flag for one jittered wait, under a lease of this length.
func (n *node) work(ttl time.Duration) {
	if n.take(sim.Address(n.host.Me), ttl) {
		n.leads = true
		time.Sleep(time.Second + time.Duration(rand.Int63n(int64(time.Second))))
		n.leads = false
	}
}

type length time.Duration

func init() {
	// The view says how long the wait has lasted.
	cases["wait"] = func(n *node) {
		wait := waits()[os.Getenv("WAIT")]
		go func() {
			began := time.Now()
			wait()
			n.seen = fmt.Sprint(time.Since(began))
		}()
	}
	cases["long enough"] = func(n *node) { go n.work(4 * time.Second) }
	cases["longest wait"] = func(n *node) { go n.work(2 * time.Second) }
	cases["shortest ttl"] = func(n *node) {
		go func() {
			until := time.Now().Add(2 * time.Second)
			if n.take(sim.Address(n.host.Me), time.Duration(1+rand.Intn(3))*time.Second) {
				n.until = until
			}
		}()
	}
	cases["five seconds"] = func(n *node) {
		var shared atomic.Int64
		shared.Store(5e9)
		plain, named, text, long := 5*time.Second, length(5e9), "5000000000", 88*time.Minute
		date := time.Date(2100, 1, 1, 0, 0, 0, 0, time.UTC)
		odd := 5276469617 * time.Nanosecond
		go func() {
			for ; ; time.Sleep(time.Second) {
				_ = n.store.Set(background, "lengths", text, 0)
				n.seen = fmt.Sprint(plain, named, shared.Load(), text, long, date.Year(), date.Day(),
					odd == 5276469617)
			}
		}()
	}
	cases["long memory"] = func(n *node) {
		began, seconds := time.Now(), 7
		go func() {
			for int(time.Since(began).Seconds()) < seconds {
				time.Sleep(time.Second)
			}
			n.seen = "old"
		}()
	}
}
