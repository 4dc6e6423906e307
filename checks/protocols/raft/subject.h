// Raft's elections, with what stands around them, as the program has them.
#pragma once

#include <string_view>

#include "checks/subject/subject.h"

namespace scrutineer::raft {

inline constexpr std::string_view protocol_name = "raft";

/// Immutable; any thread.
[[nodiscard]] const ProtocolServices& services();

}  // namespace scrutineer::raft
