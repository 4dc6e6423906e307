// What the two questions about the future of a cluster share (`possible.cpp`, `settle.cpp`).
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "explorer/options.h"
#include "explorer/verdict.h"
#include "traces/check_options.h"
#include "traces/future.h"
#include "traces/served/terms.h"

namespace scrutineer::served {

/// How many states a graph may have, and whether the user has asked for an end.
class Effort {
 public:
  /// `state_bytes`: what a state takes with its steps; on the wide side.
  Effort(const SearchOptions& options, std::size_t state_bytes);
  /// The limit that is reached; nothing if there is none.
  [[nodiscard]] std::optional<StopReason> reached(std::size_t states) const;

 private:
  const std::atomic<bool>* stop_requested_;
  std::optional<std::uint64_t> states_max_;
  std::uint64_t held_max_;  // in memory
  std::optional<std::chrono::steady_clock::time_point> end_;
};

/// Calls the function, from any thread, with each cluster of a search that has its own way to visit
/// all of them, and does not go on from those of which it returns false. Returns why it ended.
using Visit =
    std::function<StopReason(const CheckOptions&, const std::function<bool(const kit::Cluster&)>&)>;

/// What is asked of each state: has it a way to the goal?
struct TrapQuestion {
  Property<kit::Cluster> goal;
  int terms = 0;  // no later one has a state that is asked; the way may have
  /// Else who is down or cut off stays so, and only the states with a majority are asked.
  bool has_repairs = true;
  std::uint32_t steps_max = 0;  // of the way; 0 for any number
  /// If there is one, the states are those that it visits.
  Visit visit = nullptr;
};
/// The answer for the states that follow from the machine's first one.
[[nodiscard]] Future find_traps(const Settings& settings, const TrapQuestion& question,
                                const CheckOptions& options);

/// Whether elections come to an end with the goal, while no server is `terms` behind another; or
/// only, whether the goal comes about again and again. `question` says which, and what it rests on.
/// REQUIRES: settings as `with_fast_messages` makes them.
[[nodiscard]] Future find_unrest(const Settings& settings, const Property<kit::Cluster>& goal,
                                 int terms, const FutureQuestion& question,
                                 const CheckOptions& options);
/// The same configuration with a network without copies, timers that wait for silence, and room for
/// terms. Throws SettingError if the protocol does not say which timers wait.
[[nodiscard]] scrutineer::Settings with_fast_messages(scrutineer::Settings values);

/// Whether a node is linked both ways with a majority of all nodes, itself included, and they are
/// up.
[[nodiscard]] bool has_majority(const kit::Machine& machine, const State& state);

/// The path with these actions, which must be legal. Throws TraceRejected.
[[nodiscard]] Path<Model> path_after(const Model& model, const std::vector<std::string>& actions);
/// The rules, with the state after `way` as their first one.
[[nodiscard]] kit::Machine machine_after(const Settings& settings, const Path<Model>& way);
/// Behaviours that begin there, told from the beginning of `way`.
[[nodiscard]] std::vector<PropertyOutcome<Model>> told_whole(
    const Path<Model>& way, std::vector<PropertyOutcome<kit::ReadableModel>> properties);

/// For everything that a node might do by itself and cannot: "Timeout(n1): it hears n2".
[[nodiscard]] std::vector<std::string> refusals_at(const Settings& settings, const State& state,
                                                   std::string_view when = "");

}  // namespace scrutineer::served
