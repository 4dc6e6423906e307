#include "programs/cache/itineraries.h"

#include <algorithm>
#include <unordered_map>

namespace scrutineer::node {

const Itinerary* Itineraries::keep(const Itinerary& way) {
  const std::lock_guard lock(mutex_);
  bytes_ += sizeof way;
  return &ways_.emplace_back(way);
}

const Itinerary* Itineraries::of_history(const History* last) {
  return last == nullptr ? nullptr : keep({nullptr, last, last->length});
}

const Itinerary* Itineraries::after(const Itinerary* way, const History& row) {
  if (way == nullptr || way->is_history(row.before)) return of_history(&row);
  return keep({way, &row, way->length + 1});
}

std::vector<const History*> steps_of(const History& last) {
  std::vector<const History*> steps(last.length);
  for (const History* step = &last; step != nullptr; step = step->before) {
    steps[step->length - 1] = step;
  }
  return steps;
}

// A breadth-first search from the end of the way, until it meets the history of the goal.
std::optional<std::vector<const History*>> steps_to(const History& goal, const Itinerary& way,
                                                    const RowStore& rows) {
  // A runtime may replay the whole way by itself, and a refusal shows it.
  if (way.length > 3 * goal.length + 32) return std::nullopt;
  if (way.row->local == goal.local) return std::vector<const History*>();
  const std::vector<const History*> history = steps_of(goal);
  std::unordered_map<std::uint64_t, std::uint32_t> lengths;
  for (const History* step : history) lengths[step->local] = step->length;
  struct Reached {
    const History* row;
    std::size_t parent;
  };
  std::vector<Reached> queue = {{way.row, 0}};
  // To look at a local state takes far less time than to replay a request.
  for (std::size_t k = 0; k < queue.size() && k < 4 * history.size(); ++k) {
    const auto met = lengths.try_emplace(queue[k].row->local, 0);
    if (met.second) {
      for (const History* row : rows.ways_out(queue[k].row->local)) queue.push_back({row, k});
    }
    if (met.first->second == 0) continue;
    std::vector<const History*> steps(history.begin() + met.first->second, history.end());
    for (std::size_t n = k; n != 0; n = queue[n].parent) steps.insert(steps.begin(), queue[n].row);
    if (steps.size() < history.size()) return steps;
    break;
  }
  return std::nullopt;
}

}  // namespace scrutineer::node
