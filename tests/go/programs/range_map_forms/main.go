// Range over a map with assignment, blank or no variables, literals and labels.
package main

import "fmt"

type table map[string]int

func one() table { fmt.Println("evaluated"); return table{"a": 1} }

func main() {
	var k string
	var v any
	for k, v = range one() {
	}
	fmt.Println(k, v)
	var s struct{ key string }
	slots, p := []int{0}, new(int)
	for s.key, slots[0] = range one() {
	}
	for _, *p = range (table{"b": 2}) {
	}
	for k = range table(nil) {
	}
	fmt.Println(s, slots, *p, k)
	m, n := table{"a": 1, "b": 2, "c": 3}, 0
	for range m {
		n++
	}
	for _, _ = range m {
		n++
	}
rows:
	for k, m := range map[int]table{1: m, 2: m} {
		k := k * 100
		for range m {
			n += k
			continue rows
		}
	}
	fmt.Println(n)
}
