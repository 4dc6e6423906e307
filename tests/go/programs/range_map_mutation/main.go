// Range over a map skips deleted entries, sees changed values and evaluates the map once.
package main

import "fmt"

func main() {
	c := make(chan int)
	go func() {
		for {
			c <- 1
		}
	}()
	m, visits := map[int]int{1: 1, 2: 1, 3: 1, 4: 1}, 0
	for k := range m {
		visits += <-c
		for other := range m {
			if other != k {
				delete(m, other)
			}
		}
	}
	fmt.Println(visits, len(m))
	m = map[int]int{1: 1, 2: 1, 3: 1}
	for _, v := range m {
		fmt.Println(v)
		for k := range m {
			m[k] += <-c
		}
	}
	old := m
	for k := range m {
		m = nil
		delete(old, k)
		visits += <-c
	}
	for range m {
		fmt.Println("nil map")
	}
	fmt.Println(visits, old)
}
