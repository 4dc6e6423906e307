package main

import "fmt"

// A loop may have a variable of the same name, and read this one in its head.
var i = [2]int{5, 6}

func endless() int {
	for n := 0; ; n++ {
		if seen.add(func() int { return n }); n == 2 {
			return n
		}
	}
}

func threeClauses() {
	for i := i[0]; i < 8; i++ {
		seen.add(func() int { return i })
	}
	seen.show("one variable")
outer:
	for a, b := 0, 10; a < 4; a, b = a+1, b+10 {
		seen.add(func() int { return a + b })
		for range i {
			if a == 1 {
				b++
				continue outer
			} else if a == 2 {
				break outer
			}
		}
	}
	seen.show("two variables and a label")
	holds := func(read func() int) bool { seen.add(read); return read() < 2 }
	for n, _ := 0, 0; holds(func() int { return n }); seen.add(func() int { return -n }) {
		n++
	}
	seen.show("closures in the head")
	endless()
	seen.show("no condition")
}

func elements[S ~[]int](all S) {
	for _, v := range all {
		seen.add(func() int { return v })
	}
}

func ranges() {
	for k, i := range i {
		seen.add(func() int { return 10*k + i })
	}
	for i := range i {
		seen.add(func() int { return i })
	}
	var absent *[2]int
	for k := range *absent {
		seen.add(func() int { return k })
	}
	seen.show("arrays")
	array := i
	for _, v := range array {
		array[1]++
		seen.add(func() int { return v })
	}
	for _, v := range &array {
		array[1]++
		seen.add(func() int { return v })
	}
	seen.show("an array that changes")
	for k, letter := range "aéb" {
		seen.add(func() int { return 1000*k + int(letter) })
	}
	seen.show("a string")
	once := func(all ...int) []int { fmt.Println("evaluated"); return all }
	for k := range once() {
		seen.add(func() int { return k })
	}
rows:
	for _, row := range once(1, 2, 3, 4) {
		for _, column := range []int{1, 2} {
			if seen.add(func() int { return 10*row + column }); row == 1 {
				continue rows
			} else if row == 3 {
				break rows
			}
		}
	}
	elements([]int{7, 8})
	seen.show("slices")
	places := map[any]bool{}
	for k, v := range map[any]int{1: 1, "b": 2} {
		places[&k], places[&v] = true, true
	}
	fmt.Println("a map", len(places))
}

func jobs() <-chan func() int {
	c := make(chan func() int)
	go func() {
		c <- func() int { return 1 }
		c <- func() int { return 2 }
		close(c)
	}()
	return c
}

// Some compilers crash on a call of a function that a loop declares beside another variable.
func channels() {
	for job := range jobs() {
		job()
		seen.add(func() int { return job() })
	}
	seen.show("a channel")
	c := jobs()
	for job, ok := <-c; ok; job, ok = <-c {
		fmt.Println("received", job())
	}
	for job, n := <-jobs(), 0; n < 2; n++ {
		fmt.Println("kept", job())
	}
}
