// What the lines of logs can be held against: variants of Raft, settings of one's own, and protocol
// files.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "model/kit/protocol.h"
#include "model/raft/settings.h"
#include "model/settings.h"

namespace scrutineer::audit {

/// Guards that may be off, and parts that must be on. Bounds do not matter: logs have their own.
///
/// With `pre_vote`, servers whose format logs that they ask first have to do so. `sticky_votes`
/// forbids nothing that a log shows: a server that votes may have lost its leader's messages.
/// A leader may always step down, with `check_quorum` or without.
struct ModelRules {
  std::string variant;  // empty for the correct one; of a protocol file its name
  raft::Settings settings;
  /// The rules of a protocol file within any bounds; empty for those that are built in.
  std::function<std::shared_ptr<const kit::Protocol>(const kit::Extent&)> file = {};
};

/// The names of variants; the first is correct.
[[nodiscard]] std::vector<std::string_view> model_variants();

/// REQUIRES: `variant` is one of them.
[[nodiscard]] ModelRules rules_of(std::string_view variant);

/// Settings of Raft that began as `variant`.
[[nodiscard]] ModelRules rules_from(std::string_view variant, const Settings& settings);

}  // namespace scrutineer::audit
