// Starts another program. The functions throw kit::Refusal if it should be confined, and cannot be.
#pragma once

#include <array>
#include <string_view>

#include <sys/types.h>

#include "programs/wire/child.h"

namespace scrutineer::node {

/// Returns 0 on success, or else the error number. If `group` is 0, starts a new process group.
/// `streams` become the standard input, output and error, and no other file stays open.
int spawn_in_group(pid_t& started, Command command, std::array<int, 3> streams, pid_t group);
/// The program gets our own streams and our process group.
int spawn_on_terminal(pid_t& started, Command command);

/// Removes the variables with this prefix from our environment, so that no library reads them. The
/// programs that `spawn_in_group` starts still get them.
void keep_variables_for_children(std::string_view prefix);

}  // namespace scrutineer::node
