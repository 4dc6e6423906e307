#include "programs/simulation/runs/rare_events.h"

#include <algorithm>

#include "programs/simulation/runs/baseline.h"

namespace scrutineer::simulation {

// A pool may look for old connections only once a minute.
void jump_to(Driver& driver, Time far) {
  Cluster& cluster = driver.cluster;
  driver.start_all();
  const ServerId leader = await_single_leader(driver);
  const Time head_start = 3 * driver.election + driver.chance.up_to(driver.election);
  const Time length = far - cluster.now - head_start - 2 * driver.election;
  if (leader == no_server || length <= Time()) return;
  if (cluster.connections) {
    (void)driver.cause(leader, {Trouble::Form::jump, length, head_start});
    driver.run_for(length);
  } else {
    cluster.now += length;
  }
  const Time slack =
      cluster.longest_timer <= std::chrono::minutes(1) ? cluster.longest_timer : Time();
  (void)driver.run_until(far - cluster.now + 3 * driver.election + slack,
                         [&] { return !cluster.violations.empty(); });
}

std::optional<Time> change_store(Driver& driver, Trouble::Form form) {
  Cluster& cluster = driver.cluster;
  driver.start_all();
  // Nodes that begin together poll together, and the leader would notice just as a rival wins.
  for (ServerId i = 1; i <= driver.setup.servers; ++i)
    (void)driver.cause(i, {Trouble::Form::waits, driver.chance.up_to(driver.election / 2)});
  const ServerId leader = await_single_leader(driver);
  if (leader == no_server || !driver.cause(leader, {form}) ||
      cluster.faults[Fault::outside_change] == 0)
    return std::nullopt;
  if (!driver.run_until(2 * driver.election, [&] { return cluster.leaders().size() > 1; }))
    return Time();
  const Time begin = cluster.now;
  (void)driver.run_until(4 * driver.election, [&] { return cluster.leaders().size() < 2; });
  return cluster.now - begin;
}

void fail_first_elections(Driver& driver) {
  Cluster& cluster = driver.cluster;
  driver.start_all();
  std::size_t lost = 0;
  (void)driver.run_until(driver.election + driver.chance.up_to(driver.election), [&] {
    if (std::exchange(lost, cluster.messages.size()) < lost) (void)cluster.take({Step::Kind::lose});
    return false;
  });
}

std::optional<bool> elects_alone(const Setup& setup, Time election, const Deadline& deadline) try {
  Settings values = setup.values;
  values.set(setting_named(values.table(), "servers"), 1);
  const Setup alone(setup.program, values, {});
  Cluster cluster(alone, deadline);
  const auto driver = fault_free_driver(cluster, election, 1);
  driver->start_all();
  const bool elects = driver->run_until(10 * election, [&] { return cluster.leads(1); });
  return cluster.void_reason.empty() ? std::optional(elects) : std::nullopt;
} catch (const kit::Refusal&) {
  return std::nullopt;  // Its list of nodes is fixed.
}

bool await_call(Driver& driver, ServerId i, FunctionRef<bool(std::string_view)> fits) {
  const Connections& connections = driver.cluster.connections.value();
  std::uint64_t calls = connections.calls_of(i);
  return driver.run_until(driver.election, [&] {
    return std::exchange(calls, connections.calls_of(i)) < calls &&
           fits(connections.last_call_of(i));
  });
}

std::optional<bool> survives_one_lost_call(const Setup& setup, Time election,
                                           const Deadline& deadline) {
  const Setup unbounded = setup.demanding({});
  Cluster cluster(unbounded, deadline);
  const auto driver = fault_free_driver(cluster, election, 1);
  driver->start_all();
  const ServerId leader = await_single_leader(*driver);
  if (leader == no_server) return std::nullopt;
  const std::string name = cluster.connections->grant().name;
  const auto is_about_lease = [&](std::string_view call) { return call.find(name) != call.npos; };
  if (!await_call(*driver, leader, is_about_lease) ||
      !driver->cause(leader, {Trouble::Form::slow_request, {}, 10 * election}))
    return std::nullopt;
  // A node that has lost the lease may win it again at once, or lead on beside its successor.
  return !driver->run_until(2 * election, [&] { return cluster.leaders() != std::vector{leader}; });
}

}  // namespace scrutineer::simulation
