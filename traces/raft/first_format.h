// Traces and results as the first release wrote them.
//
// They differ from today's only with mitigations. A state had an `environment`, which held the
// services, the leases and the writes in flight. It kept the history variables of every property of
// its check, and was left out while it said nothing. Four actions had other members or texts.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include <optional>

namespace scrutineer::raft {

/// Returns a trace file or a result in today's form; nothing for any other document. A digest that
/// was right stays right. Throws NotATrace.
[[nodiscard]] std::optional<nlohmann::json> in_todays_form(const nlohmann::json& document);

}  // namespace scrutineer::raft
