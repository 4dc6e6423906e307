#include "programs/simulation/runs/idle_leader.h"

#include <algorithm>

#include <fmt/format.h>

#include "programs/simulation/runs/baseline.h"
#include "programs/wire/operations.h"

namespace scrutineer::simulation {
namespace {

// A calm leader has this many elections' time to begin its work, and is then watched for as long.
constexpr int span_of_work = 4;

std::optional<Habits::Work> watch_next_leader(Driver& driver) {
  const Cluster& cluster = driver.cluster;
  const Time span = span_of_work * driver.election;
  if (!driver.run_until(2 * span, [&] { return cluster.leaders().size() == 1; })) return {};
  const ServerId i = cluster.leaders()[0];
  const Time since = cluster[i].leads_since;
  if (!driver.run_until(span, [&] { return cluster[i].worked_at >= since; })) return {};
  const Time delay = cluster.now - since;
  if (driver.run_until(span, [&] { return !cluster.leads(i) || cluster[i].leads_since != since; }))
    return {};
  return {{.delay = delay,
           .repeats = cluster[i].entered_work_at > since + delay + span / 2,
           .stays = cluster[i].works}};
}

// Code that polls its role may miss a short loss, and so does a node that is held up meanwhile.
// Only a lease notes for how long.
bool may_have_missed_loss(const Cluster& cluster, ServerId i, Time delay) {
  if (!cluster.setup.is_lease && cluster.has_time_fault()) return true;
  const Time blind =
      4 * delay + cluster.longest(Fault::pause, i) + cluster.longest(Fault::slow_call, i);
  return cluster[i].left_office_at >= cluster[i].leads_since - blind;
}

}  // namespace

// The first leader may have work that no later one has, and the last may lack the peers for its
// work.
std::optional<Habits::Work> watch_calm_work(Driver& driver) {
  std::optional<Habits::Work> all = watch_next_leader(driver);
  if (all) await_members(driver);
  ServerSet down;
  while (all && down.size() < driver.cluster.spare_nodes() && !driver.cluster.leaders().empty()) {
    down.insert(driver.cluster.leaders()[0]);
    driver.impose({{down}});
    const std::optional<Habits::Work> one = watch_next_leader(driver);
    if (!one) return {};
    all = {
        {std::max(all->delay, one->delay), all->repeats && one->repeats, all->stays && one->stays}};
  }
  return down.is_empty() ? std::nullopt : all;
}

bool may_rest(const Cluster& cluster) {
  return std::ranges::any_of(cluster.steps, [](const Step& one) {
    return node::fault_of_input(one.input) && !node::is_stop(one.input) &&
           !node::changes_members(one.input) && one.input != node::input_of_operation("resign");
  });
}

Unfinished missing_work(const Driver& driver, ServerId leader, Time calm_since) {
  const Habits::Work& habit = driver.setup.habits.work.value();
  const Party& node = driver.cluster[leader];
  const auto with = [&](std::string_view fact) {
    return Unfinished{idle_leader, fmt::format("n{} leads, but {}.", leader, fact)};
  };
  // The calls that fail at the end of the faults may still end the work.
  const Time settled = calm_since + driver.election;
  if (habit.repeats) {
    if (node.entered_work_at >= settled) return {};
    return with(node.works ? "it is stuck in its work, which calm leaders do again and again"
                           : "it no longer enters its work, as calm leaders do again and again");
  }
  // Work that prepares a leadership need not run again if no other node has led since.
  const bool may_not_know = may_have_missed_loss(driver.cluster, leader, habit.delay) ||
                            (!habit.stays && node.succeeds_itself);
  if (may_not_know || (node.works && driver.cluster.now >= settled)) return {};
  if (!node.works && node.worked_at < node.leads_since)
    return with("it has not begun its work since its election, as each calm leader does");
  // A long job may rightly end later than any calm run has shown.
  if (!habit.stays || node.worked_at >= node.leads_since + span_of_work * driver.election)
    return {};
  return with("it has left its work, in which calm leaders stay");
}

}  // namespace scrutineer::simulation
