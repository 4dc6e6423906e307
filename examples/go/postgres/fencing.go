package elector

import (
	"database/sql"

	"github.com/google/uuid"
)

// writeWithRandomToken has the fencing that was proposed after the incident, with its two bugs.
// PostgreSQL cannot add 30 to a timestamp, and nobody reads the error. And a token that has not
// expired may still be older than another leader's token.
func writeWithRandomToken(db *sql.DB, id string, term int) {
	token := uuid.NewString()
	_, _ = db.Exec(`INSERT INTO fencing_tokens VALUES ($1, $2, NOW() + 30)`, id, token)
	_, _ = db.Exec(`UPDATE ledger SET term = $1 WHERE EXISTS
		(SELECT FROM fencing_tokens WHERE token = $2 AND expires_at > NOW())`, term, token)
}

// writeWithGrowingToken uses the term as the token. The ledger refuses a lower term than its own.
func writeWithGrowingToken(db *sql.DB, _ string, term int) {
	_, _ = db.Exec(`UPDATE ledger SET term = $1 WHERE term <= $1`, term)
}
