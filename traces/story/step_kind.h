// What a step is, whoever takes it.
#pragma once

#include <cstdint>
#include <string>

namespace scrutineer {

/// A number for the text of an action, "ReceiveVote(t1 n2>n1)", that is the same under every
/// renaming of the servers: their numbers are left out, and in what order the characters are, since
/// a set of servers is told in the order of their names.
[[nodiscard]] std::uint64_t step_kind(std::string action);

}  // namespace scrutineer
