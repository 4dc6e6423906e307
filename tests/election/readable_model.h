// The election model on readable states, as a TransitionSystem: the kit's machine with the handlers
// of the program, in terms of `State` and `Action`. The reference search of the tests runs on it.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "model/kit/machine.h"
#include "model/raft/mitigations/surrounded.h"
#include "model/raft/protocols.h"
#include "properties/raft/property_list.h"
#include "tests/election/action.h"
#include "tests/election/state.h"

namespace scrutineer::raft {

/// One enabled action and the state it leads to (possibly the same state).
struct Step {
  Action action;
  State next;
};

/// Readable states and actions as the kit has them, and back. Immutable; any thread.
class Translation {
 public:
  explicit Translation(const Settings& settings, const mitigations::History& history = {});

  [[nodiscard]] bool is_of_election_alone() const { return is_alone_; }
  /// Throws kit::OutOfRange. Of an election alone only that is looked at.
  [[nodiscard]] kit::World world(const State& state) const;
  [[nodiscard]] State state(const kit::World& world) const;
  /// REQUIRES: for an election alone, no action of the environment. Throws kit::OutOfRange.
  [[nodiscard]] kit::Action action(const Action& action) const;
  [[nodiscard]] Action action(const kit::Action& action) const;

 private:
  Translation(const kit::Extent& extent, bool is_alone);
  void add_environment(const State& state, kit::World& world) const;
  void read_environment(const kit::World& world, State& state) const;

  bool is_alone_;
  int server_count_;
  int max_term_;
  kit::Packing<Server> servers_;
  kit::Packing<Message> messages_;
  kit::Packing<mitigations::Member> members_;
  kit::Packing<mitigations::Mail> mails_;
  kit::Packing<mitigations::Lock> locks_;
  kit::Packing<mitigations::Store> stores_;
  kit::Packing<mitigations::Operator> operators_;
};

/// The properties that need neither logs nor anything around the election.
[[nodiscard]] inline std::span<const PropertyText> election_property_texts() {
  const auto all = property_texts();
  return {all.begin(), std::ranges::find(all, true, &PropertyText::reads_environment)};
}

/// The rules under one configuration. Immutable; any thread.
class Rules {
 public:
  /// `history`: the variables of what stands around the election that are kept.
  explicit Rules(const Settings& settings, const mitigations::History& history = {});

  [[nodiscard]] const Settings& settings() const { return settings_; }
  [[nodiscard]] const mitigations::History& history() const { return history_; }
  [[nodiscard]] bool has_environment() const { return is_surrounded(settings_, history_); }
  [[nodiscard]] const kit::Machine& machine() const { return machine_; }
  [[nodiscard]] const Translation& translation() const { return translation_; }

  /// Every enabled action of `state` with its successor, in the order of actions.
  [[nodiscard]] std::vector<Step> steps(const State& state) const;

 private:
  Settings settings_;
  mitigations::History history_;
  Translation translation_;
  kit::Machine machine_;
};

class ReadableModel {
 public:
  using Settings = raft::Settings;
  using State = raft::State;
  using Action = raft::Action;

  /// `history`: the history variables that are kept, see Rules.
  explicit ReadableModel(const Settings& settings, const mitigations::History& history = {})
      : rules_(settings, history) {}

  [[nodiscard]] const Settings& settings() const { return rules_.settings(); }
  [[nodiscard]] const Rules& rules() const { return rules_; }

  [[nodiscard]] std::vector<State> initial_states() const { return {initial_state()}; }

  template <class Sink>
  void for_each_successor(const State& state, Sink&& sink) const {
    for (const Step& step : rules_.steps(state)) sink(step.action, step.next);
  }

  [[nodiscard]] std::vector<std::string_view> action_kinds() const {
    return rules_.machine().kinds().all_names();
  }
  [[nodiscard]] std::size_t kind(const Action& action) const {
    const auto kind = static_cast<std::size_t>(action.kind);
    return action.kind == ActionKind::environment
               ? kind + static_cast<std::size_t>(action.around.kind)
               : kind;
  }
  [[nodiscard]] std::string describe(const State& state) const {
    return raft::describe(state, settings());
  }
  [[nodiscard]] std::string describe(const Action& action) const {
    return raft::describe(action, settings());
  }

 private:
  Rules rules_;
};

/// The chosen properties and witnesses, evaluated on the states of `model`, which must outlive
/// them.
[[nodiscard]] std::vector<Property<State>> bind_properties(const ReadableModel& model,
                                                           const PropertyChoice& choice);

}  // namespace scrutineer::raft
