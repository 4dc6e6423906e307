// What `--help` shows of each command, with Raft and its variants.
#pragma once

#include <string_view>

namespace scrutineer::raft {

/// Command lines, each on a line of its own that begins with a newline; empty where it has none.
/// `command`: "" for the program itself.
[[nodiscard]] std::string_view examples_of(std::string_view command);

}  // namespace scrutineer::raft
