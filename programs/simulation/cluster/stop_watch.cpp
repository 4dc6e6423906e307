#include "programs/simulation/cluster/stop_watch.h"

#include <algorithm>

#include <fmt/format.h>

#include "programs/simulation/cluster/cluster.h"
#include "programs/wire/operations.h"

namespace scrutineer::simulation {
namespace {

using Kind = Step::Kind;

bool is_held_by(const stores::Grant& grant, ServerId i) {
  return grant.holder == i && !grant.is_ambiguous && grant.left.value_or(Time::max()) > Time();
}

Habits::Stop habit_of(const Cluster& cluster, const std::string& input) {
  const auto found = cluster.setup.habits.stops.find(input);
  return found == cluster.setup.habits.stops.end() ? Habits::Stop() : found->second;
}

bool disturbs(const Step& step, ServerId i) {
  if (step.kind == Kind::trouble)
    return step.node == i || step.trouble.form == Trouble::Form::restart ||
           step.trouble.form >= Trouble::Form::jump;
  return step.node == i &&
         (step.kind == Kind::crash || step.twist.has_crash_point || step.twist.failure_at > 0);
}

}  // namespace

bool StopWatch::is_judged(ServerId i) const {
  return nodes_[at(i)].input == node::stop_signal || nodes_[at(i)].input == node::stop_operation;
}

// A second request to stop often ends a process at once, so the first one says nothing then.
void StopWatch::begin(Cluster& cluster, const Step& step) {
  const ServerId i = step.node;
  const bool is_first = !is_stopping(i);
  if (!is_judged(i)) nodes_[at(i)] = {step.input, cluster.now};
  holdings_[at(i)].reset();
  if (!is_first || !is_judged(i) || !cluster.connections) return;
  const stores::Grant grant = cluster.connections->grant();
  const Time length = cluster.setup.terms ? cluster.setup.terms->length : Time();
  const bool is_calm = !cluster.has_had_trouble(i) && cluster.faults[Fault::outside_change] == 0 &&
                       cluster[i].longest[Fault::pause] + cluster[i].lag == Time();
  const bool is_busy = cluster.connections->is_busy(i);
  holdings_[at(i)] = {.stop = nodes_[at(i)],
                      .is_of_calm_leader = is_calm && cluster.leads(i) && is_held_by(grant, i) &&
                                           grant.left.value_or(Time::max()) > length / 3,
                      .was_busy = is_busy,
                      .may_release = is_calm,
                      .is_in_write = is_busy && written_at_[at(i)] + usual_latency >= cluster.now,
                      .holds = is_held_by(grant, i),
                      .end = grant.left ? cluster.now + *grant.left : Time::max()};
}

void StopWatch::see(Cluster& cluster) {
  const Step& step = cluster.steps.back();
  if (step.kind == Kind::arrive) {
    if (cluster.has_written()) written_at_[at(step.node)] = cluster.now;
    is_new_call_ =
        calls_.insert(std::hash<std::string_view>()(cluster.connections->served_bytes())).second;
  }
  for (ServerId i = 1; i <= cluster.setup.servers; ++i) {
    if (!cluster[i].is_up) nodes_[at(i)] = {};
    std::optional<Holding>& holding = holdings_[at(i)];
    if (holding && !cluster.is_over() && !follow(cluster, i, *holding)) holding.reset();
  }
}

// Returns whether the grant's fate is still open.
bool StopWatch::follow(Cluster& cluster, ServerId i, Holding& holding) {
  const Step& step = cluster.steps.back();
  Connections& connections = cluster.connections.value();
  if (disturbs(step, i) || connections.has_trouble(i) || connections.is_held_up(i) ||
      cluster[i].is_stopped)
    return false;
  const bool is_own = step.kind == Kind::arrive && step.node == i;
  const bool restarts = step.kind == Kind::start && step.node == i;
  const bool was_held = holding.holds;
  if (is_own || (was_held && step.is_at_store())) {
    const stores::Grant grant = connections.grant();
    const Time end = grant.left ? cluster.now + *grant.left : Time::max();
    const bool was_sent_before =
        holding.was_busy && cluster.now <= holding.stop.time + usual_latency;
    holding.holds = is_held_by(grant, i);
    holding.is_in_write |= is_own && was_sent_before && connections.has_written;
    // A release may keep the holder's name, and cut the lease to the least that Kubernetes allows.
    const bool is_cut_short = end - cluster.now <= std::min<Time>(std::chrono::seconds(1),
                                                                  (holding.end - cluster.now) / 2);
    if (is_own && was_held && (!holding.holds || is_cut_short) && cluster.now < holding.end) {
      has_freed_lease = true;
      return false;
    }
    // A release neither renews the lease, nor repeats one of the node's polls.
    if (is_own && was_held && !grant.name.empty() &&
        connections.served_bytes().find(grant.name) != std::string_view::npos) {
      has_sent_release = !was_sent_before && is_new_call_ && end <= holding.end + usual_latency * 4;
      holding.may_release |= !was_sent_before;
    }
    if (holding.holds) holding.end = end;
  }
  const bool is_left = was_held && (!holding.holds || cluster.now >= holding.end || restarts);
  if (is_left) note_left(cluster, i, holding);
  return !is_left && !restarts;
}

// A client cannot know the fate of a write that it cancels, so that is a cause of its own.
void StopWatch::note_left(const Cluster& cluster, ServerId i, const Holding& holding) {
  const Habits::Stop habit = habit_of(cluster, holding.stop.input);
  has_left_grant |= habit.frees_lease && holding.may_release && !holding.is_of_calm_leader;
  if (!holding.is_of_calm_leader || !(habit.frees_lease || habit.sends_release)) return;
  left_lease = {!habit.frees_lease    ? "the release at a stop leaves the lease in the store"
                : holding.is_in_write ? "a stop during a write leaves the lease behind"
                                      : "a stop leaves the lease behind",
                fmt::format("n{} is stopped at {}, and none of its calls fails. {}, but the others "
                            "have to wait until the lease runs out.",
                            i, cluster.setup.text_of(holding.stop.time),
                            habit.frees_lease ? "A stop at a calm moment frees the lease"
                                              : "It sends a call about the lease")};
}

bool StopWatch::awaits_grant() const {
  return std::ranges::any_of(holdings_, [](const auto& one) { return one && one->holds; });
}

bool StopWatch::has_ended(const Cluster& cluster, ServerId i) const {
  SCRUTINEER_REQUIRES(is_judged(i));
  return cluster.statuses[at(i)].role == recovery::Role::exited ||
         (!cluster.leads(i) && std::ranges::count(cluster[i].running, "stop") == 0 &&
          !habit_of(cluster, nodes_[at(i)].input).ends_process);
}

// A row of a table names its last holder for ever, so only a grant with an end or a session counts.
Unfinished StopWatch::unfinished(Cluster& cluster, ServerId i) const {
  const auto with = [&](std::string_view symptom, std::string_view fact) {
    const std::string& error = cluster[i].stop_error;
    return Unfinished{symptom, fmt::format("n{} is stopped at {}, and {}.{}", i,
                                           cluster.setup.text_of(nodes_[at(i)].time), fact,
                                           error.empty() ? "" : " Its stop has failed: " + error)};
  };
  if (cluster.leads(i)) return with("a stopped node leads for ever", "still leads");
  if (cluster.connections) {
    const stores::Grant grant = cluster.connections->grant();
    if (is_held_by(grant, i) && (grant.left || grant.sessions.contains(i)) &&
        cluster.leaders().empty())
      return with("a stopped node keeps the lease for ever", "the store still names it as holder");
  }
  return has_ended(cluster, i) ? Unfinished() : with("a stop never ends", "is still at it");
}

}  // namespace scrutineer::simulation
