// Package lease elects through a client that can only run whole.
package lease

import (
	"time"

	"example.org/resp"
)

const take = `if (redis.call("get", KEYS[1]) or ARGV[1]) ~= ARGV[1] then return 0 end
redis.call("set", KEYS[1], ARGV[1], "ex", 5)
return 1`

// Run keeps the time up to which the node leads. That must be before the key expires.
func Run(name string, trust time.Duration, until *time.Time) {
	for ; ; time.Sleep(time.Second) {
		if began := time.Now(); resp.Do("EVAL", take, "1", "leader", name) == ":1" {
			*until = began.Add(trust)
		}
	}
}
