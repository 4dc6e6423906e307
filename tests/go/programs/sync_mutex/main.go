// An embedded Mutex guards a counter; TryLock, Locker and unlocking from another goroutine.
package main

import (
	"fmt"
	"runtime"
	"sync"
)

type account struct {
	sync.Mutex
	balance int
}

func main() {
	var a account
	var group sync.WaitGroup
	group.Wait()
	for i := 1; i <= 10; i++ {
		group.Add(1)
		go func(n int) {
			defer group.Done()
			a.Lock()
			defer a.Unlock()
			old := a.balance
			runtime.Gosched()
			a.balance = old + n
		}(i)
	}
	group.Wait()
	fmt.Println(a.balance, a.TryLock(), a.Mutex.TryLock())
	go a.Unlock()
	var locker sync.Locker = struct{ *sync.Mutex }{&a.Mutex}
	locker.Lock()
	(*sync.Mutex).Unlock(&a.Mutex)
	fmt.Println(a.TryLock())
	defer func() { fmt.Println(recover()) }()
	group.Done()
}
