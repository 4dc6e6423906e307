// What stands around the election, in the lanes and remarks of a story.
#pragma once

#include <string>
#include <vector>

#include "model/raft/mitigations/surrounded.h"
#include "model/raft/settings.h"
#include "traces/kit/terms.h"

namespace scrutineer::raft {

/// A server's lease and token, and an answer on its way to it: " lease #1:2+1 token:3"; or nothing.
/// `is_brief`: " #1:2+1 T3".
[[nodiscard]] std::string belongings_text(const mitigations::Member& member, bool is_brief);
/// How to read it, appended to the key of a server's text: "; #1:2 lease 1 ..."; or nothing.
[[nodiscard]] std::string belongings_key(const Settings& settings, bool is_brief);

/// "n1 has #1:2", "free after #1"; "saw #2, stale"; "removed 1, repaired 1". `is_brief`: a little
/// shorter.
[[nodiscard]] std::string lock_text(const mitigations::Lock& lock, bool is_brief);
[[nodiscard]] std::string store_text(const mitigations::Store& store, bool is_brief);
[[nodiscard]] std::string operator_text(const mitigations::Operator& op);

/// What a step did around the election, in sentences without a full stop.
void add_surroundings_remarks(const served::Settings& settings, const served::State& before,
                              const served::Action& action, const served::State& after,
                              std::vector<std::string>& remarks);

}  // namespace scrutineer::raft
