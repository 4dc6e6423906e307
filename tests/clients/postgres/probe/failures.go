package probe

import "fmt"

// Stories names what Tell can do.
var Stories = []string{"exec", "query", "pinned", "transaction"}

const increment = "UPDATE counter SET n = n + $1 RETURNING n"

// Tell adds to the counter while a call may fail. It returns what the code has seen, and how often
// the server has added. `mayFail` says when the calls begin and cease to be at risk.
func Tell(story string, pool Client, mayFail func(bool)) string {
	const hasReset, countOK = "1 ok", "ok"
	for got := ""; got != hasReset && got != "UPDATE "+hasReset; {
		got = pool.Exec("UPDATE counter SET n = 0")
	}
	mayFail(true)
	seen := ""
	switch story {
	case "exec":
		seen = pool.Exec(increment, 1)
	case "query":
		seen = pool.Query(increment, 1)
	case "pinned":
		pinned := pool.Pin()
		seen = pinned.Exec(increment, 1) + ", then " + pinned.Exec(increment, 10)
		pinned.End(false)
	case "transaction":
		var tx Client
		if tx, seen = pool.Begin(""); tx != nil {
			seen = tx.Exec(increment, 1) + ", then " + tx.End(true)
		}
	}
	mayFail(false)
	for {
		// The row stays locked until the server has ended a broken transaction.
		count := pool.Query("SELECT n::text FROM counter FOR UPDATE")
		if count[len(count)-len(countOK):] == countOK {
			return fmt.Sprint(seen, "; the counter is ", count)
		}
	}
}
