// The Go node of same_words_test.py. Each word of an input names a function of the library.

package main

import (
	"fmt"
	"strconv"
	"strings"
)

type scripted struct{ host *Host }

func (s scripted) Input(script string) {
	for _, word := range strings.Fields(script) {
		word, argument, _ := strings.Cut(word, "=")
		switch word {
		case "send":
			s.host.Send("n2", Object{"type": "Ping"})
		case "store":
			count := 0
			s.host.Load(&count)
			s.host.Store(count + 1)
		case "crash_point":
			s.host.CrashPoint()
		case "bound":
			s.host.Bound("cut")
		case "place":
			s.host.NoteAt("here", "node.txt", 7)
		case "choose":
			n, _ := strconv.Atoi(argument)
			digits := 0
			s.host.Load(&digits)
			s.host.Store(digits*10 + s.host.Choose(n))
		case "log":
			s.host.Logf("logged %d", 1)
		case "print":
			fmt.Println("printed")
		default:
			s.host.Note(word)
		}
	}
}

func (s scripted) Deliver(src string, body Body) {
	var message Object
	body.Decode(&message)
	s.host.Send(src, message)
	s.host.Store(message)
}

func (s scripted) Report() Report { return Report{} }

func main() {
	Serve(Program{Name: "scripted", Assumes: []string{"no send fails"}, Hides: []string{"id"},
		CrashAtWrites: true, Start: func(host *Host) Adapter { return scripted{host} }})
}
