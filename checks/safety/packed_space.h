// The packed states of a protocol, of one width for all, for what is done after a search.
//
// A search has the narrowest states that fit, and a version of everything for each width, which
// takes minutes to compile. Analyses of a trace look at some thousand states; the widest form does
// for all of them, compiled once and called through a pointer.
#pragma once

#include <memory>
#include <vector>

#include "model/packed/world.h"
#include "model/reduction/represented_model.h"
#include "model/transition_system.h"

namespace scrutineer {

/// The same steps in the same order as `kit::PackedModel`. Immutable; any thread.
class PackedSpace {
 public:
  using State = Words<kit::state_words_max>;
  using Action = kit::PackedAction;

  /// Throws std::logic_error if the states are wider.
  explicit PackedSpace(const std::shared_ptr<const kit::Tables>& tables,
                       kit::Reductions reductions = {});
  PackedSpace(const PackedSpace&) = delete;
  PackedSpace& operator=(const PackedSpace&) = delete;
  ~PackedSpace();

  [[nodiscard]] std::vector<State> initial_states() const;
  void for_each_successor(const State& state, SuccessorSink<State, Action> sink) const;
  [[nodiscard]] State representative(const State& state) const {
    return reductions_.represented(state);
  }

  /// Throws PackedOverflow for a state outside the bounds.
  [[nodiscard]] State pack(const kit::World& world) const;
  [[nodiscard]] kit::World unpack(const State& state) const;
  [[nodiscard]] kit::Action unpack(const Action& action) const;

 private:
  std::unique_ptr<const kit::PackedModel<kit::state_words_max>> model_;
  kit::Reductions reductions_;
};

}  // namespace scrutineer
