#include "checks/vacuity/twins.h"

#include <algorithm>
#include <deque>
#include <unordered_set>
#include <utility>

#include <boost/container_hash/hash.hpp>

namespace scrutineer::served {
namespace {

using kit::Action;
using kit::World;
using Pair = std::pair<World, World>;
using Steps = std::vector<std::pair<Action, World>>;

Steps steps_from(const kit::Machine& machine, const World& world) {
  Steps steps;
  machine.for_each_step(world, [&](const Action& action, World next) {
    steps.emplace_back(action, std::move(next));
  });
  return steps;
}

// Whether both are the same but for what live servers know.
bool look_alike(const kit::Protocol& rules, const World& one, World other) {
  for (ServerId i = 1; i <= rules.servers(); ++i) {
    if (rules.is_up(one.node[at(i)]) != rules.is_up(other.node[at(i)])) return false;
    other.node[at(i)] = one.node[at(i)];
  }
  return one == other;
}

bool have_same_answers(const Twins& twins, const Pair& before, const Pair& after) {
  return std::ranges::equal(twins.one.properties, twins.other.properties,
                            [&](const auto& here, const auto& there) {
                              if (here.holds)
                                return here.holds(after.first) == there.holds(after.second);
                              return here.holds_on_step(before.first, after.first) ==
                                     there.holds_on_step(before.second, after.second);
                            });
}

// The initial pair, and the pairs after each step that both twins can take.
std::vector<Pair> pairs_along(const Twins& twins, const std::vector<Way>& ways) {
  const Pair initial = {twins.one.machine.initial(), twins.other.machine.initial()};
  std::vector<Pair> pairs = {initial};
  for (const Way& way : ways) {
    Pair last = initial;
    for (const Action& action : way) {
      const auto here = twins.one.machine.after(last.first, action);
      const auto there = twins.other.machine.after(last.second, action);
      if (!here || !there) break;
      last = pairs.emplace_back(*here, *there);
    }
  }
  return pairs;
}

}  // namespace

Likeness compare(const Twins& twins, std::size_t pairs_max, const std::vector<Way>& ways) {
  const kit::Machine& one = twins.one.machine;
  const std::vector<Pair> first = pairs_along(twins, ways);
  std::unordered_set<Pair, boost::hash<Pair>> visited(first.begin(), first.end());
  std::deque<Pair> frontier(first.begin(), first.end());
  for (std::size_t done = 0; !frontier.empty(); frontier.pop_front(), ++done) {
    const bool is_stopped = twins.stop_requested != nullptr && twins.stop_requested->load();
    const bool is_spent = done >= first.size() && visited.size() > pairs_max;
    if (is_spent || is_stopped) return Likeness::unknown;
    const Pair& before = frontier.front();
    const Steps steps = steps_from(one, before.first);
    Steps others = steps_from(twins.other.machine, before.second);
    if (steps.size() != others.size()) return Likeness::different;
    for (std::size_t k = 0; k < steps.size(); ++k) {
      Pair after{steps[k].second, std::move(others[k].second)};
      const bool is_same = steps[k].first == others[k].first &&
                           look_alike(one.protocol(), after.first, after.second) &&
                           have_same_answers(twins, before, after);
      if (!is_same) return Likeness::different;
      if (visited.insert(after).second) frontier.push_back(std::move(after));
    }
  }
  return Likeness::alike;
}

}  // namespace scrutineer::served
