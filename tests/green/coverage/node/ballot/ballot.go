// Package ballot is the user's own code too.
package ballot

import "errors"

type Ballot struct{ isCast bool }

func (b *Ballot) Cast() error {
	if b.isCast {
		return errors.New("the vote is cast")
	}
	b.isCast = true
	return nil
}

func (b *Ballot) Clear() { b.isCast = false }
