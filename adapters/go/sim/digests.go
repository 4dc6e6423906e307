// A short name in the place of a state's text. Most answers repeat a state that Scrutineer has
// seen, and the text is most of the answer. The node is still dumped for each answer.

package sim

import (
	"hash/maphash"
	"strconv"
)

// Each process has names of its own, and they differ from those of all others.
var digestSeed = maphash.MakeSeed()

// appendState adds `state`, `digest` or both to an answer that has other members.
func (p *program) appendState(answer []byte, wantsDigest bool) []byte {
	const givenMax = 1 << 20
	if wantsDigest {
		if p.digest == 0 {
			p.digest = maphash.Bytes(digestSeed, p.state)
		}
		digest := p.digest
		answer = append(strconv.AppendUint(append(answer, `,"digest":"`...), digest, 36), '"')
		if p.given[digest] {
			return answer
		} else if p.given == nil || len(p.given) == givenMax {
			p.given = map[uint64]bool{}
		}
		p.given[digest] = true
	}
	return append(append(answer, `,"state":`...), p.state...)
}
