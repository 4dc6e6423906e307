#include "model/reduction/next_locals.h"

#include <algorithm>

namespace scrutineer::kit {

NextLocals next_locals(const Tables& tables, ServerId i) {
  const std::size_t locals = tables.locals(i).size();
  const ActionKinds& kinds = tables.kinds();
  NextLocals next(locals);
  const auto add = [&](const auto& effects) {
    for (std::size_t l = 0; l < locals; ++l) {
      if (effects[l].is_possible() && effects[l].next != l) next[l].push_back(effects[l].next);
    }
  };
  for (unsigned k = 0; k < kinds.first_delivery; ++k) add(tables.of_input(k, i));
  add(tables.of_crash(i));
  add(tables.of_restart(i));
  for (unsigned order = 0; order < tables.protocol().orders(); ++order) {
    add(tables.of_order(order, i));
  }
  const auto add_all = [&](const SharedEffects& by_service) {
    for (const auto& effects : by_service) add(effects);
  };
  for (std::size_t m = 0; m < tables.messages().size(); ++m) {
    if (tables.messages()[m].envelope.to != i) continue;
    if (tables.messages()[m].service >= 0) {
      add_all(tables.of_post(m));
      continue;
    }
    for (const std::size_t way : tables.ways_of(m)) add(tables.of_delivery(m, way));
  }
  for (unsigned kind = kinds.first_shared; kind < kinds.first_post; ++kind) {
    for (const SharedEffects& one : tables.of_shared(kinds.input_of(kind), i)) add_all(one);
  }
  for (auto& all : next) {
    std::ranges::sort(all, {}, [&](std::uint32_t l) { return tables.locals(i)[l]; });
    all.erase(std::unique(all.begin(), all.end()), all.end());
  }
  return next;
}

}  // namespace scrutineer::kit
