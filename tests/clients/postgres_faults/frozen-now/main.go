package main

import (
	"database/sql"
	"time"
)

const schema = `CREATE TABLE lease (holder int, ends timestamptz); INSERT INTO lease VALUES (0, 'epoch')`

var trusted time.Time

// The node counts from just before its UPDATE, but now() is the time of BEGIN.
func campaign(db *sql.DB, me int, fixed bool) {
	tx, err := db.Begin()
	if err != nil {
		return
	}
	defer tx.Rollback()
	clock, asked := "now()", time.Now()
	if fixed {
		clock = "clock_timestamp()"
	}
	err = tx.QueryRow(`UPDATE lease SET holder = $1, ends = `+clock+` + interval '2 s'
		WHERE holder = $1 OR ends <= now() RETURNING holder`, me).Scan(new(int))
	if err == nil && tx.Commit() == nil {
		trusted = asked.Add(2 * time.Second)
	}
}

func main() {}
