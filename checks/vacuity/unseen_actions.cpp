#include "checks/vacuity/unseen_actions.h"

#include <deque>
#include <random>
#include <unordered_set>
#include <vector>

#include <boost/container_hash/hash.hpp>

namespace scrutineer::served {

Sought seek_step(const kit::Machine& machine,
                 const std::function<bool(const kit::Action&, const kit::World& next)>& is_it,
                 const std::atomic<bool>* stop_requested) {
  constexpr int walks = 64;
  constexpr int walk_steps = 40;
  constexpr std::size_t states_max = 30'000;
  bool is_found = false;
  const auto successors = [&](const kit::World& world) {
    std::vector<kit::World> all;
    machine.for_each_step(world, [&](const kit::Action& action, kit::World next) {
      is_found = is_found || is_it(action, next);
      all.push_back(std::move(next));
    });
    return all;
  };
  std::mt19937_64 random(1);  // its sequence is the same everywhere, unlike a distribution's
  for (int walk = 0; walk < walks && !is_found; ++walk) {
    std::vector<kit::World> choices = {machine.initial()};
    for (int step = 0; step < walk_steps && !choices.empty() && !is_found; ++step) {
      choices = successors(choices[random() % choices.size()]);
    }
  }
  std::unordered_set<kit::World, boost::hash<kit::World>> visited = {machine.initial()};
  std::deque<kit::World> frontier(visited.begin(), visited.end());
  for (; !frontier.empty() && !is_found; frontier.pop_front()) {
    const bool is_stopped = stop_requested != nullptr && stop_requested->load();
    if (visited.size() > states_max || is_stopped) return Sought::not_found;
    for (kit::World& next : successors(frontier.front())) {
      if (visited.insert(next).second) frontier.push_back(std::move(next));
    }
  }
  return is_found ? Sought::found : Sought::impossible;
}

}  // namespace scrutineer::served
