// A protocol on states of four words, however many local states and messages it has.
//
// Idea: a state is eight numbers. One stands for all but the messages in flight, and the others for
// the messages of one sender each. A list gets its number when a search first meets it. Successors
// come from the judge's machine, so this form needs no tables, and has no reductions.
//
// Numbers depend on which thread comes first. No result does, since a search orders states as they
// are generated. But the numbers mean nothing to another process, so there are no checkpoints of
// these states, and ranks cannot share them.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/kit/texts.h"
#include "model/transition_system.h"

namespace scrutineer::kit {

/// A TransitionSystem. Any thread.
class NumberedModel {
 public:
  using State = Words<4>;
  using Action = kit::Action;

  /// `machine` must outlive it.
  explicit NumberedModel(const Machine& machine);
  ~NumberedModel();

  [[nodiscard]] std::vector<State> initial_states() const { return {pack(machine_.initial())}; }
  /// Where a handler fails, the steps end there, and `has_met_fault` becomes true.
  void for_each_successor(const State& state, SuccessorSink<State, Action> sink) const;
  [[nodiscard]] std::size_t kind(const Action& action) const { return action.kind; }
  [[nodiscard]] std::vector<std::string_view> action_kinds() const {
    return machine_.kinds().all_names();
  }
  [[nodiscard]] std::string describe(const State& state) const {
    return kit::describe(machine_, unpack(state));
  }
  [[nodiscard]] std::string describe(const Action& action) const {
    return kit::describe(machine_, action);
  }

  /// From then on, states of which this is false have no successors.
  void constrain(std::function<bool(const State&)> within) { within_ = std::move(within); }
  [[nodiscard]] bool has_met_fault() const { return has_met_fault_.load(); }
  /// The memory that the numbered lists take.
  [[nodiscard]] std::uint64_t bytes() const;

  /// Throws std::bad_alloc, also when the numbers are used up.
  [[nodiscard]] State pack(const World& world) const;
  [[nodiscard]] World unpack(const State& state, bool has_messages = true) const;
  /// States have the same one exactly if they differ in nothing but messages.
  [[nodiscard]] static std::uint32_t core_of(const State& state) {
    return static_cast<std::uint32_t>(state[0]);
  }

 private:
  class Lists;
  [[nodiscard]] State pack(const World& world, const State& like) const;

  const Machine& machine_;
  std::unique_ptr<Lists> lists_;
  std::function<bool(const State&)> within_;
  mutable std::atomic<bool> has_met_fault_{false};
};

}  // namespace scrutineer::kit
