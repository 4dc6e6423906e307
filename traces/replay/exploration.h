// A walk through a model, step by step, for `explore` and for the audit.
//
// The history is one line of steps with a position on it. Going back keeps the steps ahead, until
// the user takes another step there.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "traces/replay/trace_model.h"

namespace scrutineer {

/// Where a property stands at the position of a history.
struct PropertyStanding {
  std::string name;
  Standing standing = Standing::open;
  std::optional<std::size_t> decided_at;  // the first step that violates or witnesses it
};

/// One thread at a time. Steps are counted from 1; 0 is the initial state.
class Exploration {
 public:
  /// Begins after the first `steps` steps of the trace, and drops the others. REQUIRES: these steps
  /// are legal.
  Exploration(TraceFile trace, std::size_t steps);

  /// The whole history, also ahead of the position.
  [[nodiscard]] const TraceFile& trace() const { return trace_; }
  [[nodiscard]] const TraceModel& model() const { return *trace_.model; }
  [[nodiscard]] std::size_t position() const { return position_; }
  [[nodiscard]] std::size_t length() const { return trace_.length(); }
  /// REQUIRES: k <= length().
  void go_to(std::size_t k);
  /// Returns the text of step k.
  [[nodiscard]] std::string action(std::size_t k) const {
    return trace_.path.steps.at(k - 1).first.text;
  }

  [[nodiscard]] std::string state_lines() const { return model().lines(state()); }
  /// Returns what the step that leads here changed.
  [[nodiscard]] std::vector<kit::Change> changes() const;
  [[nodiscard]] std::vector<PropertyStanding> standings() const;

  struct Offer {
    std::string action;
    bool changes_nothing = false;
  };
  /// The enabled actions, in the model's order.
  [[nodiscard]] const std::vector<Offer>& enabled() const { return offers_; }
  /// A sentence for each action whose handler fails here.
  [[nodiscard]] const std::vector<std::string>& faults() const { return faults_; }
  /// Takes an enabled action. This drops the steps ahead, unless they begin with the same action.
  void take(std::size_t place);
  /// Takes an action as a user types it, or returns why it is not enabled. Throws
  /// kit::UnreadableAction.
  std::optional<std::string> take(std::string_view words);

  struct Saved {
    std::string text;
    std::string property;
  };
  /// Returns the history up to the position as a trace file. Its property is the first one that
  /// the last step decides.
  [[nodiscard]] Saved saved() const;

 private:
  [[nodiscard]] const TraceState& state() const { return state_after(trace_.path, position_); }

  TraceFile trace_;
  std::vector<Property<TraceState>> properties_;
  std::size_t position_ = 0;
  std::vector<TraceModel::Step> enabled_;
  std::vector<Offer> offers_;
  std::vector<std::string> faults_;
};

// -------------------------------------------------------------------------------------------------
// "Why not this action, here?": the action's conditions with their values, and what it changes.

/// Both look at the state after `step`. They throw kit::UnreadableAction, and std::logic_error if
/// the conditions disagree with the rules. The text ends with a newline.
[[nodiscard]] std::string why_not_text(const TraceFile& trace, std::size_t step,
                                       std::string_view words);
[[nodiscard]] std::string why_not_json(const TraceFile& trace, std::size_t step,
                                       std::string_view words);

}  // namespace scrutineer
