// All terms, lowered by the same amount: what makes an election with any number of terms finite.
//
// Rules compare terms, copy them, and go on to the next one. So a cluster in terms 7 and 8 can do
// what it could do in terms 2 and 3, and a state stands for all that differ from it in such a way:
// the one in which the server that is furthest behind is in term 2. Whatever is of an earlier term
// is of term 1 there: a message that is older than every server is refused by all of them, however
// old it is, and of a duplicating network it does not matter how many there are.
//
// Who led a term that is over for everybody is forgotten. No server can come to lead it any more,
// so no property of one state, or of one step, falls by it.
//
// `docs/reductions.md` has the proof. Rejected: lowering to term 1, where an old message would need
// a term of 0, which none has.
#pragma once

#include "model/kit/term_shift.h"
#include "model/raft/reduction/normal_form.h"

namespace scrutineer::raft {

using kit::least_relative_term;

/// REQUIRES: terms only rise, a delivered message stays in flight, and if denials count as votes
/// however old they are, somebody denies a vote in term 1.
void lower_terms(NormalForm& form, const Premises& premises);

}  // namespace scrutineer::raft
