#include "model/reduction/local_steps.h"

#include <algorithm>
#include <unordered_set>
#include <utility>

#include "model/packed/reading.h"

namespace scrutineer::kit {

NextLocals next_locals(const Tables& tables, ServerId i) {
  const std::size_t locals = tables.locals(i).size();
  const ActionKinds& kinds = tables.kinds();
  NextLocals next(locals);
  const auto add = [&](const auto& effects) {
    tables.poll();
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
    tables.poll();
    std::ranges::sort(all, {}, [&](std::uint32_t l) { return tables.locals(i)[l]; });
    all.erase(std::unique(all.begin(), all.end()), all.end());
  }
  return next;
}

SuspectSteps::SuspectSteps(const Tables& tables, std::span<const std::string_view> reads,
                           const Invariant& holds) {
  for (ServerId i = 1; i <= tables.bounds().servers; ++i) {
    const NextLocals next = next_locals(tables, i);
    Node node{tables.layout().node[at(i)], local_groups(tables, i, reads),
              std::vector<std::uint64_t>(next.size())};
    const World initial = tables.machine().initial();
    Cluster before = static_cast<const Cluster&>(initial);
    Cluster after = before;
    std::unordered_set<std::uint64_t> asked;  // pairs of groups
    bool has_bad_move = false;
    for (std::size_t from = 0; from < next.size(); ++from) {
      for (const std::uint32_t to : next[from]) {
        if (!asked.insert(std::uint64_t{node.group[from]} << 32U | node.group[to]).second) continue;
        before.node[at(i)] = tables.locals(i)[from];
        after.node[at(i)] = tables.locals(i)[to];
        if (holds(before, after)) continue;
        node.bad_targets[node.group[from]] |= bit_of(node.group[to]);
        has_bad_move = true;
      }
    }
    if (has_bad_move) nodes_.push_back(std::move(node));
  }
}

}  // namespace scrutineer::kit
