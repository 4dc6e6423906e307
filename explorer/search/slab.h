// What one worker makes of a part of the frontier.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "explorer/search/property_watch.h"
#include "explorer/store/state_store.h"

namespace scrutineer {

/// The successors of one slab of the frontier, and what was seen on the way.
template <class Model>
struct Slab {
  using Store = StateStore<typename Model::State>;

  typename Store::Candidates successors;
  std::vector<std::uint64_t> actions;  // by kind
  std::uint64_t expanded = 0;
  PropertyWatch<Model> watch;
  const StepFilter<Model>* step_filter = nullptr;  // null: step invariants see every step
};

}  // namespace scrutineer
