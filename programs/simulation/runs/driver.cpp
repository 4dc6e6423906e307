#include "programs/simulation/runs/driver.h"

#include <algorithm>

#include "programs/simulation/runs/lease_driver.h"
#include "programs/simulation/runs/peer_driver.h"
#include "programs/simulation/runs/socket_driver.h"
#include "programs/wire/operations.h"

namespace scrutineer::simulation {
namespace {

using Kind = Step::Kind;

void count_faults(const Step& step, FaultCounts& counts) {
  if (step.kind == Kind::crash || step.twist.has_crash_point) ++counts[Fault::crash];
  if (step.twist.preempt != 0) ++counts[Fault::preemption];
  if (step.twist.failure != kit::StepVariant::none)
    ++counts[kit::step_variant_faults[step.twist.failure]];
  if (const auto fault = node::fault_of_input(step.input)) ++counts[*fault];
  if (step.kind == Kind::cut) ++counts[Fault::broken_connection];
}

// Code that floods its store only after a fault gets no further steps by that.
std::uint64_t steps_for(const Setup& setup, int elections) {
  return setup.habits.steps_of_election * at(elections) * setup.depth_max / Request().depth_max;
}

}  // namespace

void Driver::start_all() {
  SCRUTINEER_REQUIRES(cluster.steps.empty());
  for (ServerId i = setup.is_lease ? no_server : 1; i <= setup.servers; ++i)
    (void)take({Kind::start, i});
}

void Driver::end_faults(const Conditions& conditions) {
  // The calls that fail here may exceed a lease's bounds.
  if (setup.is_lease) cluster.leave_bounds();
  (void)cluster.take({.kind = Kind::lose, .seed = setup.has_sockets ? chance.seed() : 1});
  impose(conditions);
  for (ServerId i = 1; i <= setup.servers; ++i) {
    if (conditions.down.contains(i)) continue;
    break_calls(i);
    for (const auto& [cause, thread] : std::map(cluster[i].preempted))
      (void)take({.kind = Kind::resume, .node = i, .cause = cause});
    (void)take({Kind::start, i});
  }
}

void Driver::impose(const Conditions& conditions) {
  SCRUTINEER_REQUIRES(is_fault_free);
  conditions_ = conditions;
  for (ServerId i = 1; i <= setup.servers; ++i) {
    if (conditions.down.contains(i)) cluster.stop(i);
  }
}

void Driver::restart_exited(bool is_grace_over, ServerSet spared) {
  for (ServerId i = 1; i <= setup.servers; ++i) {
    const bool is_overdue = is_grace_over && cluster.stops.is_stopping(i) && !spared.contains(i);
    if (cluster.statuses[at(i)].role != recovery::Role::exited && !is_overdue) continue;
    cluster.leave_bounds();  // The user's bounds may allow no crash.
    (void)take({Kind::crash, i});
  }
}

bool Driver::take(Step step) {
  if (conditions_.down.contains(step.node) && !step.is_at_store()) return false;
  if (const auto most = setup.inputs_max.find(step.input); most != setup.inputs_max.end()) {
    // As in a sample of recovery, only a budget of 0 lasts beyond the bounds.
    const auto spent = cluster.is_within_bounds()
                           ? std::ranges::count(cluster.steps, step.input, &Step::input)
                           : 0;
    if (spent >= most->second) return false;
  }
  if (const auto fault = node::fault_of_input(step.input); fault && !may(*fault)) return false;
  if (prepare) prepare(step);
  if (!step.is_automatic) step.seed = chance.seed();
  if (!cluster.take(std::move(step))) return false;
  count_faults(cluster.steps.back(), cluster.faults);
  return true;
}

void Driver::add_failure(Step& step, int of_write, int of_dial) {
  if (may(Fault::failed_write) && chance.percent(of_write)) {
    step.twist.failure = kit::StepVariant::failed_write;
  } else if (may(Fault::failed_dial) && chance.percent(of_dial)) {
    step.twist.failure = kit::StepVariant::failed_dial;
  } else {
    return;
  }
  step.twist.failure_at = static_cast<std::uint32_t>(chance.one_of({1, 1, 1, 2, 2, 3, 4, 5}));
}

void Driver::send_signal(ServerId i) {
  if (!may(Fault::signal) || cluster[i].signals.empty()) return;
  (void)give(i, chance.one_of(cluster[i].signals));
}

// Code that keeps time from passing must not keep the run from ending.
bool Driver::run_until(Time span, FunctionRef<bool()> is_met) {
  const Time end = cluster.now + span;
  const std::size_t steps_max =
      cluster.steps.size() + std::max(setup.depth_max, steps_for(setup, 2)) *
                                 static_cast<std::size_t>(1 + span / election);
  while (!is_met()) {
    if (cluster.steps.size() >= steps_max || !advance(end)) return false;
  }
  return true;
}

// A long lease needs many steps for one handover, so its runs get more.
bool Driver::may_go_on(int elections) const {
  const auto ticks = static_cast<int>(election / setup.tick());
  return cluster.steps.size() <
             std::max(setup.depth_max * at(1 + ticks / 16), steps_for(setup, elections)) &&
         cluster.is_within_bounds();
}

void Driver::crash(ServerId i) {
  if (!may(Fault::crash)) return;
  (void)take({.kind = Kind::crash, .node = i, .twist = {.has_crash_point = chance.percent(50)}});
}

ServerId Driver::likely_leader(int odds) {
  const std::vector<ServerId> leaders = cluster.leaders();
  return !leaders.empty() && chance.percent(odds) ? chance.one_of(leaders) : any_node();
}

std::unique_ptr<Driver> fault_free_driver(Cluster& cluster, Time election, std::uint64_t seed) {
  std::unique_ptr<Driver> driver;
  if (cluster.setup.has_sockets) {
    driver = std::make_unique<SocketDriver>(cluster, election, seed);
  } else if (cluster.setup.is_lease) {
    driver = std::make_unique<LeaseDriver>(cluster, election, seed);
  } else {
    driver = std::make_unique<PeerDriver>(cluster, election, seed);
  }
  driver->is_fault_free = true;
  return driver;
}

FaultCounts faults_in(const Cluster& cluster) {
  FaultCounts counts;
  std::map<std::pair<ServerId, ServerId>, std::size_t> latest;
  for (const Fault one :
       {Fault::slow_clock, Fault::failed_call, Fault::broken_connection, Fault::orphan,
        Fault::store_error, Fault::store_restart, Fault::outside_change}) {
    if (cluster.connections) counts[one] = cluster.faults[one];
  }
  counts[Fault::slow_call] = cluster.slow_calls();
  // A call that has hung without an answer has failed.
  bool has_slow_answer = !cluster.setup.terms;
  for (ServerId i = 1; i <= cluster.setup.servers; ++i)
    has_slow_answer |= cluster.longest(Fault::slow_call, i) > Time();
  if (!has_slow_answer) counts[Fault::failed_call] += std::exchange(counts[Fault::slow_call], 0);
  counts[Fault::pause] = cluster.paused_ticks;
  for (const Step& step : cluster.steps) {
    count_faults(step, counts);
    if (!step.late.is_empty()) ++counts[Fault::slow_clock];
    if (!step.has_message()) continue;
    const Message& message = cluster.messages[step.message];
    if (message.to == no_server) {
      if (step.kind == Kind::fail) ++counts[Fault::failed_call];
    } else if (step.is_copy) {
      ++counts[Fault::duplicate];
    } else if (step.kind == Kind::deliver) {
      std::size_t& last = latest[{message.from, message.to}];
      if (step.message < last) ++counts[Fault::reordering];
      last = std::max(last, step.message);
    }
  }
  return counts;
}

}  // namespace scrutineer::simulation
