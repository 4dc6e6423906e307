#include "checks/safety/packed_space.h"

#include <utility>

namespace scrutineer {

PackedSpace::PackedSpace(const std::shared_ptr<const kit::Tables>& tables,
                         kit::Reductions reductions)
    : model_(std::make_unique<const kit::PackedModel<kit::state_words_max>>(tables)),
      reductions_(std::move(reductions)) {}

PackedSpace::~PackedSpace() = default;

std::vector<PackedSpace::State> PackedSpace::initial_states() const {
  return model_->initial_states();
}

void PackedSpace::for_each_successor(const State& state, SuccessorSink<State, Action> sink) const {
  model_->for_each_successor(state, sink);
}

PackedSpace::State PackedSpace::pack(const kit::World& world) const {
  State words{};
  kit::pack(model_->tables(), world, words);
  return words;
}

kit::World PackedSpace::unpack(const State& state) const {
  return kit::unpack(model_->tables(), state);
}

kit::Action PackedSpace::unpack(const Action& action) const {
  return kit::unpack(model_->tables(), action);
}

}  // namespace scrutineer
