// Generic types whose methods use channels, maps and locks.
package main

import (
	"fmt"
	"sync"
)

type mailbox[K comparable, V any] struct {
	sync.Mutex
	boxes map[K]chan V
}

func (m *mailbox[K, V]) box(key K) chan V {
	m.Lock()
	defer m.Unlock()
	if m.boxes[key] == nil {
		m.boxes[key] = make(chan V, 1)
	}
	return m.boxes[key]
}

func (m *mailbox[A, B]) put(key A, value B) { m.box(key) <- value }

func (m *mailbox[_, _]) room() (n int) {
	for _, c := range m.boxes {
		n += cap(c) - len(c)
	}
	return n
}

type future[T any] chan T

func (f future[T]) get() T { return <-f }

func main() {
	m := &mailbox[string, error]{boxes: map[string]chan error{}}
	go m.put("a", nil)
	go m.put("b", fmt.Errorf("full"))
	fmt.Println(future[error](m.box("a")).get(), <-m.box("b"), m.room())
}
