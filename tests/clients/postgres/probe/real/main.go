// This program plays the scripts and the stories on a plain server, and prints the results as JSON.
//
//	real FOLDER_OF_THE_SOCKET <SCRIPTS
package main

import (
	"database/sql"
	"encoding/json"
	"os"
	"sort"
	"time"

	"example.com/elector/probe"
)

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func dsnOf(folder, name string) string {
	return "sslmode=disable dbname=postgres user=app timezone=UTC application_name=" + name +
		" host=" + folder
}

func settling(observer *sql.DB) func(unfinished, open func() int) {
	return func(unfinished, open func() int) {
		for ; ; time.Sleep(time.Millisecond) {
			before, waiting, all := unfinished(), 0, 0
			check(observer.QueryRow(`SELECT count(*) FILTER (WHERE pg_blocking_pids(pid) <> '{}'),
				count(*) FROM pg_stat_activity WHERE application_name = 'script'`).Scan(&waiting, &all))
			if before == waiting && all == open() {
				return
			}
		}
	}
}

// outcomesOf cuts the connection at each request in turn, before and after the server has got it.
func outcomesOf(kind, story string, p *proxy) (all []string) {
	seen := map[string]bool{}
	for request, hasCut := 1, true; hasCut; request++ {
		for _, isLate := range []bool{false, true} {
			pool := probe.Open(kind, dsnOf(p.folder, "story"))
			seen[probe.Tell(story, pool, func(mayFail bool) {
				if hasCut = p.plan(0, false) == 0; mayFail {
					p.plan(request, isLate)
				}
			})] = true
			pool.End(false)
		}
	}
	for one := range seen {
		all = append(all, one)
	}
	sort.Strings(all)
	return all
}

func main() {
	var scripts map[string][]*probe.Step
	check(json.NewDecoder(os.Stdin).Decode(&scripts))
	observer, err := sql.Open("postgres", dsnOf(os.Args[1], "observer"))
	check(err)
	results, p := map[string][]string{}, newProxy(os.Args[1])
	for _, kind := range []string{"postgres", "pgx", "pgxpool"} {
		for name, steps := range scripts {
			key := kind + " " + name
			probe.Play(func() *probe.Step { return append(steps, nil)[len(results[key])] },
				func() probe.Client { return probe.Open(kind, dsnOf(os.Args[1], "script")) },
				settling(observer), func(text string) { results[key] = append(results[key], text) })
		}
		for _, story := range probe.Stories {
			results[kind+" "+story] = outcomesOf(kind, story, p)
		}
	}
	check(json.NewEncoder(os.Stdout).Encode(results))
}
