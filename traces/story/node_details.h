// What a trace file says about a node of ordinary code after each step: which of the user's fields
// have changed, and where its threads wait.
//
// These are the members `fields` and `waits` of an exchange in a trace file. The trace of a
// simulated run has neither, nor does that of an older release.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "traces/story/own_fields.h"

namespace scrutineer {

struct NodeDetails {
  std::optional<std::vector<FieldChange>> fields;
  std::optional<std::vector<std::string>> waits;  // "node.go:31 waits for its timer (50ms)"
};

/// The keys are the step, and then the lane. A step has only the nodes that it has run.
using DetailsOfSteps = std::map<std::size_t, std::map<std::size_t, NodeDetails>>;

/// Returns an object with the members to add to an exchange.
[[nodiscard]] nlohmann::json node_details_json(const NodeDetails& details);
/// Reverses `node_details_json`. It ignores a malformed member, since only people read these.
[[nodiscard]] NodeDetails node_details_in(const nlohmann::json& exchange);

}  // namespace scrutineer
