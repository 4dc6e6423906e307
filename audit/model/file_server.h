// Servers of a protocol file: one's own rules, held against logs.
//
// Lines speak of a role, a term, a vote, votes that are counted, of requests and answers. So a file
// can be held against them if it has these under the names of `raft.lua`, which `scrutineer init
// raft` writes. What else is in the file is its own: other members of a server are kept from turn
// to turn, and begin as the file has them.
//
// Leaders and candidates may always give up, whether the file says so or not: real ones do so for
// reasons that no line tells.
#pragma once

#include <memory>

#include "audit/model/server.h"

namespace scrutineer::audit {

/// REQUIRES: `rules.file`, with the names that `require_known_names` asks for.
[[nodiscard]] std::unique_ptr<const ModelServers> servers_of_file(const ModelRules& rules,
                                                                  int servers);

/// Throws kit::RuleFault where the file lacks a name that lines need, or where a message of it says
/// what no line tells.
void require_known_names(const ModelRules& rules);

/// Whether servers of the file have members, messages or steps that `raft.lua` has not. No line
/// tells of them, so that a line which does not fit may fit another run.
[[nodiscard]] bool has_more_than_lines_tell(const ModelRules& rules);

}  // namespace scrutineer::audit
