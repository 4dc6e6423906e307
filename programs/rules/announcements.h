// Decides which term and vote the messages of one step announce (`programs/rules/ballots.h`).
//
// A step may send a message, and enter a new term only afterwards. Its answer then has the member
// `view_at_send`, which shows the ballot that the node had when it sent the last message.
#pragma once

#include <string_view>

#include "programs/rules/ballots.h"

namespace scrutineer::node {

/// Returns the ballot that the peers may have heard of. `answer` is the line of a step in which
/// node `me` has sent something, and `last` is its ballot after that step. Throws kit::RuleFault.
[[nodiscard]] Ballot ballot_announced_by(std::string_view answer, ServerId me, const Ballot& last);

}  // namespace scrutineer::node
