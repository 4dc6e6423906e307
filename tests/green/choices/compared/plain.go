//go:build !scrutineer

package main

import (
	"bytes"
	"fmt"
	"math/rand"
	"os"
	"regexp"
	"runtime"
	"runtime/debug"
	"strconv"
	"time"
)

func perturb() {
	switch rand.Intn(4) {
	case 0:
		runtime.Gosched()
	case 1:
		time.Sleep(time.Duration(rand.Intn(1000)) * time.Microsecond)
	}
}

var blocked = regexp.MustCompile(`^goroutine \d+ \[(chan |select|sync\.|semacquire)`)

// isQuiet says whether all other goroutines wait for ever. Stack stops the world for its list.
func isQuiet(buffer []byte) bool {
	stacks := buffer[:runtime.Stack(buffer, true)]
	for _, stack := range bytes.Split(stacks, []byte("\n\n"))[1:] {
		if !blocked.Match(stack) || bytes.Contains(stack, []byte("receiveInTime")) {
			return false
		}
	}
	return true
}

// main prints the outcomes of many runs of one program.
func main() {
	number, err := strconv.Atoi(os.Args[1])
	if err != nil {
		panic(err)
	}
	debug.SetGCPercent(-1) // a goroutine that waits for the collector would look blocked
	worlds := make([]*world, 1000)
	for k := range worlds {
		worlds[k] = newWorld()
		go programs[number](worlds[k])
		if k%50 == 0 {
			time.Sleep(time.Millisecond)
		}
	}
	for buffer := make([]byte, 16<<20); !isQuiet(buffer); {
		time.Sleep(10 * time.Millisecond)
	}
	for _, w := range worlds {
		fmt.Println(w.outcome())
	}
}
