// Moves a process from its current local state to another one without a restart.
//
// A walk asks for a new transition, takes a few cached ones, and asks for the next. Its process has
// missed only those few steps, so it can catch up. Its *itinerary* then often differs from the
// state's shortest history. Each transition remembers its itinerary, so that a refusal can show
// both.
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <mutex>
#include <optional>
#include <vector>

#include "programs/cache/transitions.h"

namespace scrutineer::node {

/// An immutable list of the requests that a process has handled since its node started.
struct Itinerary {
  /// If it is null, the itinerary equals the history of `transition`.
  const Itinerary* before = nullptr;
  const Transition* transition = nullptr;  // The last step.
  std::uint32_t length = 0;

  [[nodiscard]] bool is_history(const Transition* last) const {
    return before == nullptr && transition == last;
  }
};

/// Owns all itineraries, and is thread-safe. A null history or itinerary means no requests.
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

/// Returns the transitions of a history, from its start on.
[[nodiscard]] std::vector<const Transition*> steps_of(const Transition& last);

/// Returns cached transitions that lead from the end of the itinerary to the local state of `goal`.
/// Returns nothing if a replay is the better choice.
[[nodiscard]] std::optional<std::vector<const Transition*>> steps_to(
    const Transition& goal, const Itinerary& itinerary, const TransitionCache& transitions);

}  // namespace scrutineer::node
