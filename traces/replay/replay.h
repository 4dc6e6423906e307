// The answer of `replay`: whether a trace that was read is a behaviour of its model, and if not,
// the first thing that is wrong with it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "model/kit/condition.h"
#include "model/kit/texts.h"
#include "properties/property.h"
#include "traces/replay/trace_model.h"
#include "traces/story/sequel.h"

namespace scrutineer {

enum class ReplayFaultKind : std::uint8_t {
  initial_state,  // it is not the model's
  not_enabled,    // the step's action is not enabled
  other_state,    // the action leads to another state
  claim,          // the end does not decide the property, or something before it does
  contradiction,  // legal, but the file does not agree with itself
};

/// "initial state", "not enabled", "other state", "claim", "contradiction".
[[nodiscard]] std::string_view replay_fault_kind_name(ReplayFaultKind kind);

struct ReplayFault {
  ReplayFaultKind kind = ReplayFaultKind::claim;
  std::optional<std::size_t> step;       // 1-based; none where it is about no single step
  std::string text;                      // one line: "step 4: ... is not enabled: ..."
  std::vector<kit::Condition> unmet;     // of an action that is not enabled
  std::vector<kit::Change> differences;  // before: in the model, after: in the file
};

struct Replay {
  std::size_t steps = 0;
  std::size_t later_steps = 0;  // so many of them follow the violation of a simulated run
  std::string property;         // or "none"
  PropertyKind kind = PropertyKind::invariant;
  std::optional<Sequel> sequel;
  std::optional<ReplayFault> fault;  // none: it replays
};

/// Looks at the initial state, then at each step (the model first, then what the file says of the
/// step), then at the claim, then at the digest. Without `heeds_contradictions` only the steps and
/// the claim count.
[[nodiscard]] Replay replay(const TraceFile& trace, bool heeds_contradictions);

/// "replays: 6 steps, election_safety is violated at the last one", or the fault's text.
[[nodiscard]] std::string replay_text(const Replay& replay);

/// One JSON object, indented, ending with a newline. `name`: of the file.
[[nodiscard]] std::string replay_json(const std::string& name, const Replay& replay);

/// "the term of n1 is 1 in the model, 2 in the file; ...; and 4 more".
[[nodiscard]] std::string differences_text(const std::vector<kit::Change>& differences);

/// `text`, `denial`, `holds`, `is_waived`, and the `setting` behind it or null, of each.
[[nodiscard]] nlohmann::ordered_json conditions_json(const std::vector<kit::Condition>& conditions);

/// `what`, and the two values under the names given.
[[nodiscard]] nlohmann::ordered_json changes_json(const std::vector<kit::Change>& changes,
                                                  const char* before, const char* after);

}  // namespace scrutineer
