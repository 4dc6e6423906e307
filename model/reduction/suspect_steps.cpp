#include "model/reduction/suspect_steps.h"

#include <unordered_set>
#include <utility>

#include "model/packed/projection.h"
#include "model/reduction/next_locals.h"

namespace scrutineer::kit {

SuspectSteps::SuspectSteps(const Tables& tables, std::span<const std::string_view> reads,
                           const Invariant& holds) {
  for (ServerId i = 1; i <= tables.bounds().servers; ++i) {
    const NextLocals next = next_locals(tables, i);
    Node node{tables.layout().node[at(i)], local_groups(tables, i, reads),
              std::vector<std::uint64_t>(next.size())};
    Cluster before = tables.machine().initial();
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
