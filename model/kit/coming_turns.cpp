#include "model/kit/coming_turns.h"

#include <algorithm>
#include <span>

namespace scrutineer::kit {

void add_coming_turns(const Machine& machine, const World& world, std::vector<ComingTurn>& turns) {
  for (const Action& action : machine.actions_to_try(world)) {
    if (machine.kinds().is_of_links(action.kind) || !machine.is_allowed(world, action)) continue;
    for (const Machine::NodeEvent& what : machine.events_of(world, action)) {
      if (machine.remembers(what, world.node[at(what.node)])) continue;
      turns.push_back({what.node, world.node[at(what.node)], what.event});
    }
  }
}

void prepare_turns(const CostlyTurns& rules, std::vector<ComingTurn> turns, Share share,
                   FunctionRef<void()> poll) {
  constexpr std::size_t slices_min = 16;  // so that all threads have work to the end
  constexpr std::size_t slice_min = 24;
  constexpr std::size_t slice_max = 256;
  std::ranges::sort(turns);
  turns.erase(std::unique(turns.begin(), turns.end()), turns.end());
  const std::size_t slice = std::clamp(turns.size() / slices_min, slice_min, slice_max);
  std::vector<std::size_t> ends = {0};
  for (std::size_t k = 1; k <= turns.size(); ++k) {
    const bool is_full = k - ends.back() >= slice;
    if (k == turns.size() || (is_full && turns[k].node != turns[k - 1].node)) ends.push_back(k);
  }
  share(ends.size() - 1, [&](std::size_t k) {
    rules.prepare(std::span(turns).subspan(ends[k], ends[k + 1] - ends[k]), poll);
  });
}

}  // namespace scrutineer::kit
