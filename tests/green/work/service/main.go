// Only the holder of a lease of 5 s may send invoices.
package main

import (
	"log"
	"os"
	"time"

	resp "example.org/radix"
)

const take = `if (redis.call("get", KEYS[1]) or ARGV[1]) ~= ARGV[1] then return 0 end
redis.call("set", KEYS[1], ARGV[1], "ex", 5)
return 1`

type Elector struct{ until time.Time }

func (e *Elector) IsLeader() bool { return time.Now().Before(e.until) }

func acquire(name string) bool { return resp.Do("EVAL", take, "1", "leader", name) == ":1" }

func (e *Elector) Run(name string) {
	for ; ; time.Sleep(time.Second) {
		if began := time.Now(); acquire(name) {
			e.until = began.Add(4 * time.Second)
		}
	}
}

func send() { log.Print("sent") }

func remind(e *Elector) {
	if !e.IsLeader() {
		return
	}
	send()
}

func main() {
	name, _ := os.Hostname()
	e := &Elector{}
	go e.Run(name)
	for range time.Tick(time.Second) {
		if e.IsLeader() { // The guard.
			send()
			remind(e)
		}
	}
}
