// Where a process stands, and how it gets from there to another local state without a start.
//
// Idea: a walk asks for a row, takes a few known ones, and asks for the next. Its process has
// missed only those few steps. It reaches the same local state as the shortest history does, though
// often by another way. Each row remembers that way, so that a refusal can show both histories.
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <mutex>
#include <optional>
#include <vector>

#include "programs/cache/transitions.h"

namespace scrutineer::node {

/// The requests that a process has taken since its start. Immutable.
struct Itinerary {
  const Itinerary* before = nullptr;       // null: the requests are the history of the row
  const Transition* transition = nullptr;  // of the last request
  std::uint32_t length = 0;

  [[nodiscard]] bool is_history(const Transition* last) const {
    return before == nullptr && transition == last;
  }
};

/// Any thread. A null history and a null way have no requests.
class Itineraries {
 public:
  [[nodiscard]] const Itinerary* of_history(const Transition* last);
  [[nodiscard]] const Itinerary* after(const Itinerary* itinerary, const Transition& transition);
  [[nodiscard]] std::uint64_t bytes() const { return bytes_; }

 private:
  [[nodiscard]] const Itinerary* keep(const Itinerary& itinerary);

  std::mutex mutex_;
  std::deque<Itinerary> itineraries_;
  std::atomic<std::uint64_t> bytes_{0};
};

/// Returns the rows of a history, from its start on.
[[nodiscard]] std::vector<const Transition*> steps_of(const Transition& last);

/// Returns known rows that lead from the end of the way to the local state of `goal`; nothing if a
/// replay is the better choice.
[[nodiscard]] std::optional<std::vector<const Transition*>> steps_to(
    const Transition& goal, const Itinerary& itinerary, const TransitionCache& transitions);

}  // namespace scrutineer::node
