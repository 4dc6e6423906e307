// How a sweep divides its time. It simulates first, since that is all that large code gets. Then it
// hunts briefly, proves what can end, and spends the rest on more runs and hunts.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>

namespace scrutineer::sweep::schedule {

/// A phase has its place in the order, and a share of the whole time. The phases from `proofs` on
/// also get all the time that earlier ones have left.
struct Slot {
  int place;
  double share;
};

inline constexpr Slot first_runs = {1, 0.2};    // Real code is simulated.
inline constexpr Slot short_hunts = {2, 0.15};  // Each set of bounds gets one.
inline constexpr Slot after_hunts = {3, 0.15};  // Walks sample recovery, or interrupted runs go on.
inline constexpr Slot likely_hunts = {4, 0.1};  // Ever longer hunts try the likely bounds.
inline constexpr Slot proofs = {5, 0};          // A lease seeks its margins instead.
inline constexpr Slot more_runs = {6, 0.05};    // The simulation or the sample goes on.
inline constexpr Slot last_hunts = {7, 0.08};   // They try pairs of faults, then unproved bounds.
inline constexpr Slot report = {8, 0.01};

// Each search takes one of these shares: of its phase, of the time that is left, or of the whole.

inline constexpr double most = 0.8;     // The verdict depends on the search.
inline constexpr double half = 0.5;     // It is one of two that matter alike.
inline constexpr double some = 0.3;     // It often finds a bug, or widens a proof.
inline constexpr double little = 0.1;   // It seldom does, or it only improves a finding.
inline constexpr double glance = 0.03;  // The user is waiting for a finding.
inline constexpr std::chrono::seconds glance_max{6};

/// The sweep of a lease samples for most of this time. It then proves, if the lease is short.
inline constexpr std::chrono::seconds time_of_lease{26};
inline constexpr double sample_of_lease = 0.6;
/// After a finding, slow code gets this many times as long for the runs that a pass would need.
inline constexpr double findings_of_lease = 4;

/// Before a simulation, the first walks only have to tell which members the view has.
inline constexpr double first_walks = 0.01;

/// A proof with a second election takes at least this many times as long. One that has run out of
/// time gets this many times as much.
inline constexpr double growth = 3;

/// Most searches end early, so one of several may take twice its even share of the time left.
[[nodiscard]] inline double share_among(std::size_t searches) {
  return std::min(2 / static_cast<double>(searches), 1.0);
}

}  // namespace scrutineer::sweep::schedule
