//go:build go1.22

package main

func init() {
	ofOtherFiles["go1.22"] = func() {
		for n := range 2 {
			seen.add(func() int { return n })
		}
		for a, b := 0, 1; a < 2; a++ {
			seen.add(func() int { return a + b })
		}
		for job := range jobs() {
			seen.add(func() int { return job() })
		}
	}
}
