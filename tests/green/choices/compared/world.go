// This program runs generated concurrent programs, both under plain Go and under Scrutineer.
package main

import (
	"context"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// A world has all that the goroutines of one run share.
type world struct {
	plain, buffered chan int
	signal, done    chan struct{}
	mu              sync.Mutex
	rw              sync.RWMutex
	cond            *sync.Cond
	group           sync.WaitGroup
	once, closing   sync.Once
	flag            atomic.Int32
	ctx             context.Context
	cancel          context.CancelFunc
	count, shared   int       // mu guards the first, and rw the second
	seen            [3]string // each goroutine writes only its own
}

// The generated file fills this list.
var programs []func(*world)

func newWorld() *world {
	w := &world{plain: make(chan int), buffered: make(chan int, 1), signal: make(chan struct{}),
		done: make(chan struct{})}
	w.cond = sync.NewCond(&w.mu)
	w.ctx, w.cancel = context.WithCancel(context.Background())
	return w
}

func (w *world) see(me, value int) { w.seen[me] += string(rune('0' + value)) }

func (w *world) outcome() string { return strings.Join(w.seen[:], "/") }

// isQuiet looks for the name of this function.
func receiveInTime(c chan int) int {
	select {
	case value := <-c:
		return value
	case <-time.After(200 * time.Microsecond):
		return 9
	}
}
