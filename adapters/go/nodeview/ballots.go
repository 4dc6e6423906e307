// A node may forget a term or a vote that it got after its last message. So an answer says which
// ones it had at that message.

package nodeview

import (
	"fmt"

	"scrutineer/jsonbuf"
	"scrutineer/node"
	"scrutineer/program"
)

// A Ballot has the members `term` and `voted_for` of a view. A missing one is empty.
type Ballot struct{ Term, Vote string }

// readBallot is faster than Read, since it skips the log. It returns nil if the view cannot be read
// now. A dependency that has called the sender may hold a real lock that the view needs.
func readBallot(source func() jsonbuf.Object) (b *Ballot) {
	if program.IsCalledBack() {
		return nil
	}
	defer func(before *node.Refusal) { node.Current.Refusal = before }(node.Current.Refusal)
	Guard("View", func() {
		members := source()
		b = &Ballot{Vote: voteOf(members["voted_for"])}
		if term, isThere := members["term"]; isThere {
			b.Term = termOf(term)
		}
	})
	return b
}

// AppendAtSend adds the member `view_at_send` to an answer that shows the ballot `last`. It adds
// nothing if `b` is nil or the same.
func (b *Ballot) AppendAtSend(text []byte, last Ballot) []byte {
	if b == nil || *b == last || b.Term == "" {
		return text
	} else if b.Vote == "" {
		return fmt.Appendf(text, `,"view_at_send":{"term":%s}`, b.Term)
	}
	return fmt.Appendf(text, `,"view_at_send":{"term":%s,"voted_for":"%s"}`, b.Term, b.Vote)
}
