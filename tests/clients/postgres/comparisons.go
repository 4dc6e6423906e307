//go:build scrutineer

package elector

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"time"

	"example.com/elector/probe"
)

// The test writes this file from what a plain server has done. Each line has a key and its JSON.
//
//go:embed expected.txt
var expectedLines string

// expected decodes one line at a time, since each start of a node would decode the whole file.
func expected[T any](key ...any) (value T) {
	name := strings.TrimSpace(fmt.Sprintln(key...))
	if _, rest, ok := strings.Cut(expectedLines, "\n"+name+"="); ok {
		line, _, _ := strings.Cut(rest, "\n")
		if err := json.Unmarshal([]byte(line), &value); err != nil {
			panic(err)
		}
	}
	return value
}

const anyAddress = "host=db.invalid application_name=script"

// playScript returns the number of steps, and panics at the first difference.
func playScript(kind, name string) (count int) {
	probe.Play(func() *probe.Step { return expected[*probe.Step](name, count) },
		func() probe.Client { return probe.Open(kind, anyAddress) },
		func(_, _ func() int) { time.Sleep(tick) }, func(got string) {
			if wanted := expected[string](kind, name, count); got != wanted {
				panic(fmt.Sprintf("step %d of %s gives %s, not %s", count, name, got, wanted))
			}
			count++
		})
	return count
}

// tellStory returns the place of its outcome among the real ones, from 1.
func tellStory(kind, story string) int {
	got := probe.Tell(story, probe.Open(kind, anyAddress), func(bool) {})
	for k := 0; expected[string](kind, story, k) != ""; k++ {
		if expected[string](kind, story, k) == got {
			return k + 1
		}
	}
	// A whole client also meets faults that the proxy does not have, such as a refused dial.
	if os.Getenv("SCRUTINEER_SOCKETS") != "" {
		return 0
	}
	panic("no real driver gives: " + got)
}
