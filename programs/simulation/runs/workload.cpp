#include "programs/simulation/runs/workload.h"

#include "programs/wire/operations.h"

namespace scrutineer::simulation {

using Kind = Step::Kind;

// Long logs slow every step down, and a node that never replies would collect clients.
void Workload::maybe_add(int odds, Kind kind, ServerId i, Steps& steps) {
  constexpr std::size_t puts_max = 16, gets_max = 64, waiting_max = 4;
  const node::History& history = cluster_.clients.history;
  const bool has_room = kind == Kind::put ? history.puts() < puts_max : history.gets() < gets_max;
  if (cluster_[i].takes_clients && cluster_[i].waiting.size() < waiting_max && has_room &&
      chance_.percent(odds))
    steps.push_back({kind, i});
}

// A stop ends a node's part in the run, so it is rarer than the others.
void Workload::maybe_operate(int odds, ServerId i, Steps& steps) {
  constexpr int operations_max = 8;
  const std::vector<std::string>& offered = cluster_[i].operations;
  if (offered.empty() || operations_ == operations_max || !operators_chance_.percent(odds)) return;
  std::string input = operators_chance_.one_of(offered);
  if (node::changes_members(input)) input = cluster_.leads(i) ? change_of_members() : "";
  if (input.empty() || (input == node::stop_operation && operators_chance_.percent(60))) return;
  ++operations_;
  steps.push_back({.kind = Kind::input, .node = i, .input = std::move(input)});
}

// The operator begins with a whole cluster, and always leaves two members.
std::string Workload::change_of_members() {
  const int servers = cluster_.setup.servers;
  const ServerId j = 1 + operators_chance_.below(servers);
  if (removed_.is_empty() && !cluster_.is_formed()) return "";
  if (!removed_.contains(j) && removed_.size() + 2 < servers) {
    removed_.insert(j);
    return node::input_of_operation("remove", j);
  }
  for (ServerId k = 1; k <= servers; ++k) {
    if (removed_.contains(k))
      return node::input_of_operation(operators_chance_.percent(75) ? "add" : "remove", k);
  }
  return "";
}

Steps Workload::routine() {
  Steps steps;
  for (ServerId i = 1; i <= cluster_.setup.servers; ++i)
    maybe_operate(cluster_.leads(i) ? operation_odds_ : operation_odds_ / 5, i, steps);
  for (const ServerId i : cluster_.leaders()) {
    maybe_add(30, Kind::get, i, steps);
    maybe_add(70, Kind::put, i, steps);
  }
  // A service may pass a request on to its leader, or serve reads at any node.
  maybe_add(15, Kind::put, any_node(), steps);
  maybe_add(15, Kind::get, any_node(), steps);
  return steps;
}

Steps Workload::after_step(ServerId i, const recovery::NodeStatus& before) {
  Steps steps;
  const std::vector<ServerId> leaders = cluster_.leaders();
  if (cluster_.statuses[at(i)].role != before.role) maybe_operate(2 * operation_odds_, i, steps);
  if (cluster_.leads(i) && !before.leads()) {
    maybe_add(80, Kind::get, i, steps);
    maybe_add(leaders.size() > 1 ? 90 : 50, Kind::put, i, steps);
  }
  for (; known_results_ < cluster_.results.size(); ++known_results_) {
    if (!cluster_.results[known_results_].operation.is_put()) continue;
    for (const ServerId other : leaders) maybe_add(other == i ? 20 : 90, Kind::get, other, steps);
    maybe_add(25, Kind::get, any_node(), steps);
  }
  return steps;
}

}  // namespace scrutineer::simulation
