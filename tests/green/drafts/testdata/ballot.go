// The rules that all these elections share. The test joins this file with one of the others.

package election

type Role int

const (
	Follower Role = iota
	Candidate
	Leader
)

// Ids count from 1. With three nodes, one vote beside its own elects a candidate.
type ballot struct {
	id, term, vote uint64
	role           Role
}

func (b *ballot) stand() { b.term, b.vote, b.role = b.term+1, b.id, Candidate }

func (b *ballot) grant(term, candidate uint64) bool {
	if term > b.term {
		b.term, b.vote, b.role = term, candidate, Follower
	}
	return term == b.term && b.vote == candidate
}

func (b *ballot) count(term uint64, granted bool) {
	if granted && term == b.term && b.role == Candidate {
		b.role = Leader
	}
}
