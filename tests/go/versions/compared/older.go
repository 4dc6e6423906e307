//go:build go1.18 && (linux || !go1.99)

package main

func init() {
	ofOtherFiles["go1.18"] = func() {
		for n := 0; n < 2; n++ {
			seen.add(func() int { return n })
		}
		for job := range jobs() {
			seen.add(func() int { return job() })
		}
	}
}
