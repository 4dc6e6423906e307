// The election on packed states in readable terms, for tests that look at single states: the kit's
// steps and the election's reductions, as a check has them.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checks/safety/kit_properties.h"
#include "model/packed/model.h"
#include "model/packed/world.h"
#include "model/raft/packed_layout.h"
#include "model/raft/reduction/reducer.h"
#include "model/reduction/sleeping.h"
#include "tests/election/readable_model.h"

namespace scrutineer::raft {

using kit::PackedAction;

/// A TransitionSystem over `Words<Count>`. Immutable after construction; any thread.
template <std::size_t Count>
class PackedModel : public kit::PackedModel<Count> {
  using Base = kit::PackedModel<Count>;

 public:
  using State = typename Base::State;
  using Action = typename Base::Action;

  /// `history`: the variables of what stands around that are kept. REQUIRES: packed_words(settings,
  /// Count, history) does not throw.
  explicit PackedModel(const Settings& settings, const mitigations::History& history = {})
      : PackedModel(PackedLayout(settings, history)) {}

  [[nodiscard]] std::string describe(const State& state) const {
    return raft::describe(unpack(state), settings());
  }
  [[nodiscard]] std::string describe(const Action& action) const {
    return raft::describe(unpack(action), settings());
  }

  /// Between packed and readable. `pack` throws PackedOverflow for a state outside the bounds.
  [[nodiscard]] State pack(const raft::State& state) const {
    State words{};
    if (layout_.is_alone() && state.environment != mitigations::Environment{}) {
      throw PackedOverflow("an election alone has no environment");
    }
    kit::pack(this->tables(), translation_.world(state), words);
    return words;
  }
  [[nodiscard]] raft::State unpack(const State& state) const {
    return translation_.state(kit::unpack(this->tables(), state));
  }
  [[nodiscard]] raft::Action unpack(const Action& action) const {
    return translation_.action(kit::unpack(this->tables(), action));
  }

  [[nodiscard]] const Settings& settings() const { return layout_.settings; }
  [[nodiscard]] const PackedLayout& layout() const { return layout_; }

 private:
  explicit PackedModel(PackedLayout layout)
      : Base(layout.tables),
        layout_(std::move(layout)),
        translation_(layout_.settings, layout_.history) {}

  PackedLayout layout_;
  Translation translation_;
};

/// With sleep sets.
template <std::size_t Count>
using SleepingModel = kit::Sleeping<PackedModel<Count>>;

/// Up to reductions. Stays where it is.
template <std::size_t Count>
class ReducedModel : public SleepingModel<Count> {
 public:
  using State = typename SleepingModel<Count>::State;
  using Action = typename SleepingModel<Count>::Action;

  ReducedModel(const Settings& settings, const ReductionNames& choice,
               const mitigations::History& history = {})
      : SleepingModel<Count>(kit::SetUse{choice.empty()}, settings, history) {
    if (!choice.empty()) reducer_.emplace(this->layout(), choice);
  }
  ReducedModel(const ReducedModel&) = delete;
  ReducedModel& operator=(const ReducedModel&) = delete;

  [[nodiscard]] bool is_reduced() const { return reducer_.has_value(); }
  [[nodiscard]] State representative(const State& state) const {
    State words = state;
    if (reducer_) reducer_->represent(words);
    return words;
  }

 private:
  std::optional<Reducer> reducer_;
};

/// The chosen properties and witnesses, evaluated on the states of `model`, which must outlive
/// them.
template <std::size_t Count>
[[nodiscard]] std::vector<Property<Words<Count>>> bind_properties(const PackedModel<Count>& model,
                                                                  const PropertyChoice& choice) {
  const PackedLayout& layout = model.layout();
  return on_packed<Count>(layout.tables, nullptr,
                          cluster_properties(layout.settings, layout.codec.extent(), choice));
}

}  // namespace scrutineer::raft
