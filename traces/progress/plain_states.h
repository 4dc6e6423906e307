// All states that follow from some others in one weather, as a graph of plain states
// (`model/kit/orderly.h`), with what `explorer/graph/fair_loops.h` has to know of them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <unordered_map>
#include <utility>
#include <vector>

#include <boost/container_hash/hash.hpp>

#include "explorer/graph/fair_loops.h"
#include "explorer/graph/step_graph.h"
#include "model/kit/orderly.h"
#include "traces/progress/futures.h"
#include "traces/served/terms.h"

namespace scrutineer::served {

/// Filled by one thread, then immutable. REQUIRES: rules that outlive it.
class PlainStates {
 public:
  using Node = StepGraph::Node;

  PlainStates(const kit::Orderly& rules, kit::Weather weather) : rules_(rules), weather_(weather) {}

  Node add(const State& world) { return number_of(rules_.plain(world, weather_)); }

  /// Returns why it did not come to its end; nothing if it did. Throws SettingError if servers do
  /// too many different things by themselves.
  std::optional<StopReason> follow_all(const Effort& effort);

  [[nodiscard]] kit::Weather weather() const { return weather_; }
  /// Marked are the steps that begin a new term; in trouble, those that are faults and repairs.
  [[nodiscard]] const StepGraph& graph() const { return graph_; }
  [[nodiscard]] std::size_t size() const { return states_.size(); }
  [[nodiscard]] const State& state(Node k) const { return *states_[k]; }
  [[nodiscard]] bool is_quiet(Node k) const { return (ready_[k] & deliver_all) == 0; }
  /// Whether the bound on terms keeps it from a step.
  [[nodiscard]] bool is_at_bound(Node k) const { return is_at_bound_[k]; }
  [[nodiscard]] bool is_any_at_bound() const;

  /// The tasks that are ready, by state: what a server does by itself, whatever with. And where
  /// something is in flight, to deliver it all, which no single step does.
  [[nodiscard]] const std::vector<TaskSet>& ready() const { return ready_; }
  /// Those of them that the bound on terms withholds.
  [[nodiscard]] const std::vector<TaskSet>& withheld() const { return withheld_; }
  [[nodiscard]] std::uint8_t task_of(const Action& action) const;

  /// The states on a shortest way there from one that was added first.
  [[nodiscard]] std::vector<Node> way_to(Node to) const;

 private:
  static constexpr TaskSet deliver_all = 1;

  Node number_of(State plain);
  std::uint8_t number_of_task(const Action& action);
  void follow(Node k);

  const kit::Orderly& rules_;
  kit::Weather weather_;
  std::optional<Node> current_;
  std::unordered_map<State, Node, boost::hash<State>> numbers_;
  std::vector<const State*> states_;
  std::vector<Node> from_;
  std::vector<bool> is_at_bound_;
  std::map<std::pair<unsigned, ServerId>, std::uint8_t> tasks_;  // by kind of action and server
  std::vector<TaskSet> ready_, withheld_;
  StepGraph graph_;
};

}  // namespace scrutineer::served
