#include "programs/simulation/runs/stops.h"

#include <algorithm>
#include <set>

#include "programs/simulation/runs/baseline.h"
#include "programs/wire/operations.h"

namespace scrutineer::simulation {
namespace {

bool is_gone(const Cluster& cluster, ServerId i) {
  return !cluster[i].is_up || cluster.statuses[at(i)].role == recovery::Role::exited;
}

bool stop(Driver& driver, ServerId i) {
  return std::ranges::any_of(
      std::array<std::string_view, 3>{node::stop_signal, node::stop_operation, "(SIGINT)"},
      [&](auto input) { return driver.give(i, std::string(input)); });
}

ServerId start_and_elect(Driver& driver) {
  driver.start_all();
  return await_single_leader(driver);
}

}  // namespace

// An adapter may leave out the exit of its process. But if a thread then waits where none has
// before, the code is in the middle of its shutdown.
std::optional<CalmStop> watch_calm_stop(Driver& driver, const std::string& input) {
  constexpr std::size_t longest_list = 6;  // A node may cut off a list of this length.
  Cluster& cluster = driver.cluster;
  const ServerId leader = start_and_elect(driver);
  if (leader == no_server) return std::nullopt;
  std::set<std::string> places;
  bool knows_all = true;
  for (ServerId i = 1; i <= cluster.setup.servers; ++i) {
    const std::vector<std::string> waits = cluster.waits(i);
    knows_all &= waits.size() < longest_list;
    for (const std::string& wait : waits) places.insert(place_of_wait(wait));
  }
  if (!driver.give(leader, input)) return std::nullopt;
  const Time span = 3 * driver.election;
  const bool has_exited = driver.run_until(span, [&] { return is_gone(cluster, leader); });
  CalmStop result{{}, has_exited ? std::vector<std::string>() : cluster.waits(leader)};
  const bool hangs = knows_all && std::ranges::any_of(result.waits, [&](const std::string& wait) {
                       return !places.contains(place_of_wait(wait));
                     });
  (void)driver.run_until(span, [&] { return !cluster.stops.awaits_grant(); });
  result.habit = {has_exited || (hangs && input == node::stop_signal),
                  cluster.stops.has_sent_release, cluster.stops.has_freed_lease};
  return result;
}

std::optional<Time> failover_after_stop(Driver& driver) {
  Cluster& cluster = driver.cluster;
  const ServerId leader = start_and_elect(driver);
  if (leader == no_server || !stop(driver, leader)) return std::nullopt;
  const Time begin = cluster.now;
  const bool is_replaced = driver.run_until(4 * driver.election, [&] {
    if (is_gone(cluster, leader) && driver.conditions().down.is_empty())
      driver.impose({{ServerSet::only(leader)}});
    return cluster.leader_changes > 0;
  });
  return is_replaced ? std::optional(cluster.now - begin) : std::nullopt;
}

std::optional<Time> time_to_stop(Driver& driver, bool is_leader, bool is_in_outage) {
  Cluster& cluster = driver.cluster;
  const ServerId leader = start_and_elect(driver);
  if (leader == no_server) return std::nullopt;
  const ServerId i = is_leader ? leader : leader % cluster.setup.servers + 1;
  if (is_in_outage) {
    if (!cluster.connections || !driver.cause(i, {Trouble::Form::silent, std::chrono::hours(1)}))
      return std::nullopt;
    (void)driver.run_until(driver.election, [&] { return cluster.connections->is_held_up(i); });
  }
  if (!stop(driver, i) || (cluster[i].is_up && !cluster.stops.is_judged(i))) return std::nullopt;
  const Time begin = cluster.now;
  (void)driver.run_until(cluster.setup.time_of(grace_seconds + 1), [&] {
    return !cluster.stops.is_judged(i) || cluster.stops.has_ended(cluster, i);
  });
  return cluster.now - begin;
}

}  // namespace scrutineer::simulation
