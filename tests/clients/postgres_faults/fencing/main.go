package main

import (
	"database/sql"
	"time"
)

const schema = `CREATE TABLE lease (token int, ends timestamptz); INSERT INTO lease VALUES (0, 'epoch');
	CREATE TABLE ledger (token int); INSERT INTO ledger VALUES (0)`

var trusted time.Time

// The faulty version tests its token in one statement, and writes in the next. A subquery is no
// better, since it locks nothing.
func campaign(db *sql.DB, fixed, hasSubquery bool) {
	asked, token := time.Now(), 0
	if db.QueryRow(`UPDATE lease SET token = token + 1, ends = now() + interval '3 s'
		WHERE ends <= now() RETURNING token`).Scan(&token) != nil {
		return
	}
	if trusted = asked.Add(3 * time.Second); fixed {
		db.Exec(`UPDATE ledger SET token = $1 WHERE token <= $1`, token)
	} else if hasSubquery {
		db.Exec(`UPDATE ledger SET token = $1 WHERE EXISTS (SELECT FROM lease WHERE token = $1)`, token)
	} else if db.QueryRow(`SELECT 1 FROM lease WHERE token = $1 AND ends > now()`, token).Scan(new(int)) == nil {
		db.Exec(`UPDATE ledger SET token = $1`, token)
	}
}

func main() {}
