// The built-in Raft: a protocol of the kit that brings its own words and representatives.
#pragma once

#include <string_view>

#include "checks/subject/subject.h"

namespace scrutineer::raft {

inline constexpr std::string_view protocol_name = "raft";

/// Immutable; any thread.
[[nodiscard]] const Subject& subject();

// -------------------------------------------------------------------------------------------------
// What `--help` shows of each command, with Raft and its variants.

/// Command lines, each on a line of its own that begins with a newline; empty where it has none.
/// `command`: "" for the program itself.
[[nodiscard]] std::string_view examples_of(std::string_view command);

}  // namespace scrutineer::raft
