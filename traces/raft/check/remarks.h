// What a result is worth: guards that were never put to the test, properties that never applied,
// witnesses and actions that never came about, bounds that cut behaviour.
//
// Two of them refute a "holds": a guard that is off and cannot matter, and a property whose premise
// was never met. Such a check has not answered what it was asked, so its verdict is *expectation
// not met*, unless the user allows it by name. Everything else is a remark.
//
// "Never enabled" is a claim about the model, not about the states that a search visits: reductions
// drop messages that can change nothing, and with them their deliveries. So an action that a
// reduced search never took is sought without reductions, first exhaustively within a number of
// states, then by random walks (of a fixed seed: the answer is the same in every run).
#pragma once

#include <atomic>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "properties/raft/property_list.h"
#include "traces/trace.h"

namespace scrutineer::raft {

/// What is known of a check beside its outcome.
struct Question {
  const Settings& settings;
  const PropertyChoice& properties;  // with witnesses_for(properties)
  ReductionChoice reductions;        // in force
  std::set<std::string> allowed;     // subjects of remarks that the user accepts
  /// Seek the actions that a reduced search never took: some 50 ms each.
  bool seeks_actions = false;
  const std::atomic<bool>* stop_requested = nullptr;
};

/// Weighs an outcome: takes the witnesses out of its properties, calls those vacuous whose premise
/// was never met, adds the remarks in a fixed order, and sets the verdict accordingly. What a
/// search cannot know that did not reach every state, is not claimed.
void weigh(ToldOutcome& outcome, const Question& question);

/// What `allow` may name: guards, properties, actions and "max_term".
[[nodiscard]] std::vector<std::string> remark_subjects();

/// Remarks on guards that are off where states were visited at random only.
[[nodiscard]] std::vector<Remark> remarks_on_walks(const Settings& settings,
                                                   const std::atomic<bool>* stop_requested);

/// Whether an action of this name is worth missing: what the settings forbid needs no remark.
[[nodiscard]] bool is_expected(std::string_view action, const Settings& settings);

/// What is known of an action that a search never took.
enum class Sought : std::uint8_t { found, impossible, not_found };

/// Seeks a state without reductions in which an action of this name is enabled. Takes some 50 ms at
/// most.
[[nodiscard]] Sought seek_action(const Settings& settings, std::string_view action);

}  // namespace scrutineer::raft
