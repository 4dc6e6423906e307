#include "programs/simulation/findings/violations.h"

#include <algorithm>

#include <fmt/format.h>

#include "programs/properties/property_list.h"
#include "programs/simulation/findings/shrinking.h"
#include "programs/simulation/findings/wrong_reads.h"
#include "programs/simulation/runs/socket_driver.h"

namespace scrutineer::simulation {

bool replay_until_violated(Cluster& cluster, const Steps& steps, std::size_t property) {
  const auto is_violated = [&] {
    return std::ranges::count(cluster.violations, property, &Violation::property) > 0;
  };
  replay(cluster, steps, is_violated);
  if (!cluster.setup.has_sockets) return is_violated();
  // Without one of the faults, or in changed code, the harm may come later.
  SocketDriver driver(cluster, {}, 1);
  const Time end = 2 * cluster.now + 4 * cluster.setup.tick();
  const std::uint64_t last = 3 * cluster.requests + 100;
  while (!is_violated() && cluster.requests < last && driver.advance(end)) {
  }
  return is_violated();
}

namespace {

// An overlap may end only because its fault does, so the failures that are under way go on.
Steps with_lasting_failures(const Cluster& cluster) {
  Steps steps = cluster.steps;
  for (Step& one : steps) {
    const Trouble::Form form = one.trouble.form;
    if ((affects(form, true) || affects(form, false)) && form != Trouble::Form::slow_request &&
        form != Trouble::Form::slow_reply && one.time + one.trouble.length > cluster.now)
      one.trouble.length = Trouble::for_good;
  }
  return steps;
}

void await_end_of_overlap(Cluster& cluster) {
  constexpr std::uint64_t requests_max = 1500;
  const Setup& setup = cluster.setup;
  const Time end =
      cluster.now + (setup.terms ? leases_to_stop * setup.terms->length : 60 * setup.tick());
  const std::uint64_t last = cluster.requests + requests_max;
  SocketDriver driver(cluster, {}, 1);
  while (cluster.leaders().size() > 1 && cluster.requests < last && driver.advance(end)) {
  }
}

// The same symptom after a signal has another cause than after failed calls.
void describe_overlap(const OverlapWatch::Bug& bug, FaultCounts faults, Cause& cause) {
  cause.harm = Harm::two_leaders;
  cause.symptom = bug.symptom;
  cause.ignores_line = true;
  if (bug.is_under_any_fault) return;
  faults[Fault::failed_call] += faults[Fault::store_restart] + faults[Fault::broken_connection];
  for (const Fault one : {Fault::signal, Fault::operation, Fault::pause, Fault::slow_clock,
                          Fault::failed_call, Fault::slow_call, Fault::crash, Fault::preemption}) {
    if (faults[one] == 0) continue;
    cause.symptom += fmt::format(", after {}", kit::row_of(one).name);
    return;
  }
}

}  // namespace

std::string name_of_outage_overlap() {
  Cause cause{std::string(node::without_terms)};
  FaultCounts faults;
  faults[Fault::failed_call] = 1;
  describe_overlap({OverlapWatch::outlasts_lease, ""}, faults, cause);
  return cause.name();
}

Steps shrunk_violation(const Context& context, const Steps& steps, const Violation& first,
                       const Violation& last) {
  constexpr std::uint64_t budget = 40'000;
  constexpr std::uint64_t cost_of_hang = budget / 8;
  std::optional<FaultCounts> faults;
  std::uint64_t signature = first.signature;
  bool ends_in_race = false;
  const auto try_steps = [&](const Steps& fewer) {
    Cluster cluster(context.setup, faults ? context.deadline : Deadline());
    bool fails = replay_until_violated(cluster, fewer, last.property);
    const FaultCounts now = faults_in(cluster);
    // Without a needless preemption, the last step may be of another kind.
    fails = fails &&
            (cluster.first_broken_rule()->signature == signature ||
             (ends_in_race && faults && now[Fault::preemption] < (*faults)[Fault::preemption]));
    // A slow call or a pause breaks any lease, so the run must not gain one.
    for (const Fault one : {Fault::slow_call, Fault::pause})
      fails &= !faults || now[one] == 0 || (*faults)[one] > 0;
    if (fails || !faults) faults = now;
    if (fails) {
      signature = cluster.first_broken_rule()->signature;
      ends_in_race = cluster.steps.back().kind == Step::Kind::resume && !cluster.overlaps;
    }
    const bool is_slow = cluster.processes.has_lost_one() || cluster.processes.are_new();
    return Trial{fails ? std::optional(std::move(cluster.steps)) : std::nullopt,
                 cluster.requests + (is_slow ? cost_of_hang : 0)};
  };
  return shrunk(context.setup, try_steps(steps).taken.value_or(steps), false, budget, try_steps);
}

TracedViolation trace_violation(const Context& context, const Steps& steps, std::size_t property,
                                Use use) {
  const bool shows_overlap =
      context.setup.has_sockets && property == context.setup.overlap_property;
  Steps script = steps;
  FaultCounts faults;
  if (shows_overlap) {
    Cluster first(context.setup, {});
    if (!replay_until_violated(first, steps, property)) return {};
    std::tie(script, faults) = std::pair(with_lasting_failures(first), faults_in(first));
  }
  Cluster cluster(context.setup, {}, use);
  if (!replay_until_violated(cluster, script, property)) return {};
  if (node::is_client_property(context.setup.watched[property].name))
    return trace_wrong_read(context, cluster, property, false);
  std::vector<std::string> conclusions;
  if (cluster.late_writer != no_server && cluster.leaders().size() == 1) {
    conclusions.push_back(
        fmt::format("At {}, the store accepts {}. n{} has sent that as leader, but n{} has already "
                    "begun its work.",
                    context.setup.text_of(cluster.now), cluster.connections->served_call(),
                    cluster.late_writer, cluster.leaders()[0]));
  }
  const bool is_judged = cluster.overlaps && property == context.setup.overlap_property;
  // Only a job can outlast the role. Work in which leaders stay is the role.
  if (const auto& work = context.setup.habits.work; is_judged && work && !work->stays) {
    for (const ServerId i : cluster.leaders()) {
      if (!cluster[i].works || cluster[i].entered_work_at >= cluster.now) continue;
      conclusions.push_back(fmt::format(
          "n{} counts as a leader until it leaves the leader's work, whatever its role says.", i));
    }
  }
  if (is_judged) conclusions.push_back(cluster.overlaps->bug->sentence);
  if (shows_overlap) await_end_of_overlap(cluster);
  // Shrinking drops timers, so the remaining steps mostly find one overdue. The rules about terms
  // and logs must hold at any speed of the timers, and a search does not call that a pause either.
  const node::PropertyRow* const row = node::property_row(context.setup.watched[property].name);
  const bool ignores_time = row != nullptr && row->default_for == node::DefaultFor::peers;
  const Tracer tracer(context, cluster, {}, ignores_time ? TimeNeeds::none : TimeNeeds::pauses,
                      shows_overlap ? std::optional(faults) : std::nullopt);
  std::optional<Found> found = tracer.of_violation(context.setup.watched[property], conclusions);
  if (found && is_judged) describe_overlap(*cluster.overlaps->bug, tracer.faults, found->cause);
  // If a node forgets something as it goes down, each of its writes could have saved it.
  const ServerId last = cluster.steps.back().node;
  if (found && !shows_overlap && last != no_server && !cluster[last].is_up && !cluster.has_panic)
    found->cause.signature = 1;
  return {std::move(found), tracer.faults};
}

}  // namespace scrutineer::simulation
