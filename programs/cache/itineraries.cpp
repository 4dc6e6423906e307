#include "programs/cache/itineraries.h"

#include <algorithm>
#include <unordered_map>

namespace scrutineer::node {

const Itinerary* Itineraries::keep(const Itinerary& itinerary) {
  const std::lock_guard lock(mutex_);
  bytes_ += sizeof itinerary;
  return &itineraries_.emplace_back(itinerary);
}

const Itinerary* Itineraries::of_history(const Transition* last) {
  return last == nullptr ? nullptr : keep({nullptr, last, last->length});
}

const Itinerary* Itineraries::after(const Itinerary* itinerary, const Transition& transition) {
  if (itinerary == nullptr || itinerary->is_history(transition.before))
    return of_history(&transition);
  return keep({itinerary, &transition, itinerary->length + 1});
}

std::vector<const Transition*> steps_of(const Transition& last) {
  std::vector<const Transition*> steps(last.length);
  for (const Transition* step = &last; step != nullptr; step = step->before) {
    steps[step->length - 1] = step;
  }
  return steps;
}

// Searches breadth first from the end of the itinerary until it meets the goal's history.
std::optional<std::vector<const Transition*>> steps_to(const Transition& goal,
                                                       const Itinerary& itinerary,
                                                       const TransitionCache& transitions) {
  // Keep itineraries short: a runtime may replay one to undo a step, and a refusal prints it.
  if (itinerary.length > 3 * goal.length + 32) return std::nullopt;
  if (itinerary.transition->local == goal.local) return std::vector<const Transition*>();
  const std::vector<const Transition*> history = steps_of(goal);
  std::unordered_map<std::uint64_t, std::uint32_t> lengths;
  for (const Transition* step : history) lengths[step->local] = step->length;
  struct Reached {
    const Transition* transition;
    std::size_t parent;
  };
  std::vector<Reached> queue = {{itinerary.transition, 0}};
  // Visiting a cached state takes far less time than replaying a request.
  for (std::size_t k = 0; k < queue.size() && k < 4 * history.size(); ++k) {
    const auto met = lengths.try_emplace(queue[k].transition->local, 0);
    if (met.second) {
      for (const Transition* transition : transitions.outgoing(queue[k].transition->local))
        queue.push_back({transition, k});
    }
    if (met.first->second == 0) continue;
    std::vector<const Transition*> steps(history.begin() + met.first->second, history.end());
    for (std::size_t n = k; n != 0; n = queue[n].parent)
      steps.insert(steps.begin(), queue[n].transition);
    if (steps.size() < history.size()) return steps;
    break;
  }
  return std::nullopt;
}

}  // namespace scrutineer::node
