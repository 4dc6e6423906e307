#include "checks/recovery/examiner.h"

#include <algorithm>
#include <utility>

#include "checks/recovery/fault_free_runs.h"

namespace scrutineer::recovery {
namespace {

constexpr int short_rounds = 7;
constexpr int long_rounds = 40;  // A node that lags behind may catch up by one term per round.
constexpr int random_runs = 8;
// Confirming a suspected failure may overrun the time limit by this much. Otherwise a sample with
// little time would always stop before it can report the failure.
constexpr std::chrono::seconds time_to_confirm{3};

// Makes the run inconclusive if a rule fails. Runs exceed the bounds of the check, and the rules
// may not be written for that.
template <class Run>
RunOutcome guarded(const Nodes& nodes, const Run& run) try {
  return run();
} catch (const kit::RuleFault& fault) {
  if (nodes.are_stale()) throw;
  return {.inconclusive_reason = fault.what()};
}

RunOutcome fault_free_run(const Nodes& nodes, const World& situation, const Scenario& scenario,
                          const Demand& demand, const FaultFreePlan& plan,
                          const Deadline& deadline) {
  return guarded(nodes, [&] {
    return run_fault_free(nodes, after_faults(nodes, situation, scenario.down), scenario, demand,
                          plan, deadline);
  });
}

// Returns the best of a few runs from the initial state. No fault has happened there, so the
// messages that the nodes send at startup are delivered.
RunOutcome best_first_run(const Nodes& nodes, const Demand& demand, const Deadline& deadline) {
  RunOutcome best;
  const World first = nodes.with_faults.machine.first_state();
  for (int number = 0; number < nodes.fault_free.servers() + 2 && !best.meets(demand); ++number) {
    RunOutcome outcome = guarded(nodes, [&] {
      const FaultFreePlan plan{number, 2 * short_rounds, demand.has_commits};
      World begin = after_faults(nodes, first, {});
      if (std::ranges::all_of(std::span(first.node).subspan(1, at(nodes.fault_free.servers())),
                              [&](kit::Value one) { return nodes.settings.rules->is_up(one); })) {
        begin = nodes.to_fault_free(first);
      }
      return run_fault_free(nodes, begin, {}, demand, plan, deadline);
    });
    outcome.has_heartbeats |= best.has_heartbeats;
    best.has_heartbeats = outcome.has_heartbeats;
    if (outcome.best >= best.best) best = std::move(outcome);
  }
  return best;
}

Demand fault_free_demand(const Nodes& nodes, const Deadline& deadline) {
  Demand demand{nodes.goes_by_ticks() ? Goal::somebody : Goal::steady};
  RunOutcome outcome = best_first_run(nodes, demand, deadline);
  if (outcome.best < std::min(demand.goal, Goal::all)) {
    demand.has_commits = false;
    outcome = best_first_run(nodes, demand, deadline);
  }
  // In two cases we cannot demand followers. Without heartbeats, nothing deposes a stale leader.
  // With custom quorums, a node outside of the membership need not follow.
  const Goal most = !outcome.has_heartbeats || nodes.settings.rules->has_own_quorums()
                        ? Goal::somebody
                        : Goal::steady;
  return {std::min(outcome.best, most), demand.has_commits,
          most == Goal::steady || nodes.has_store()};
}

// Returns the sets of nodes that may stay down: each single node, and each largest minority of
// consecutive nodes. With a store, all nodes but one may stay down.
std::vector<ServerSet> minorities_of(const Nodes& nodes) {
  const int servers = nodes.fault_free.servers();
  const int most = nodes.has_store() ? servers - 1 : (servers - 1) / 2;
  std::vector<ServerSet> all;
  for (int size = 1; size <= most; size = size == most ? most + 1 : most) {
    for (int first = 0; first < servers; ++first) {
      ServerSet& down = all.emplace_back();
      for (int k = 0; k < size; ++k) down.insert(1 + (first + k) % servers);
    }
  }
  return all;
}

// Returns whether each live node still has a quorum among the live nodes. After a membership
// change, that may be false even though only a minority is down.
bool can_do_without(const Nodes& nodes, const World& situation, ServerSet down) {
  const kit::Protocol& rules = *nodes.settings.rules;
  const auto live = ServerSet::from_mask(((1U << at(rules.servers())) - 1) & ~down.mask());
  for (ServerId i = 1; i <= rules.servers() && rules.has_own_quorums(); ++i) {
    if (live.contains(i) && !rules.is_electable(situation.node, i, live)) return false;
  }
  // Until all nodes have joined, the cluster may depend on any one of them.
  int with_members = 0, with_all = 0;
  for (ServerId i = 1; i <= rules.servers(); ++i) {
    const NodeStatus status = nodes.status(nodes.with_faults, situation.node[at(i)]);
    with_members += status.members ? 1 : 0;
    with_all += status.counts_all(rules.servers()) ? 1 : 0;
  }
  return with_members == 0 || with_all == rules.servers();
}

}  // namespace

Demands demands_on(const Nodes& nodes, const Deadline& deadline) {
  Demands demands{.fault_free = fault_free_demand(nodes, deadline),
                  .minorities = minorities_of(nodes)};
  if (nodes.goes_by_ticks()) return demands;
  demands.notes = dropped_goals(demands.fault_free, nodes.settings.rules->has_own_quorums()
                                                        ? "the protocol has quorums of its own"
                                                        : "the leader sends no heartbeats");
  return demands;
}

bool Examiner::seems_stuck(const World& situation, const Scenario& scenario) const {
  const auto fails = [&](int number, int rounds) {
    return !fault_free_run(nodes, situation, scenario, demands.fault_free, {number, rounds},
                           deadline_)
                .meets(demands.fault_free);
  };
  const int servers = nodes.fault_free.servers();
  for (int number = 0; number <= servers; ++number) {
    if (!fails(number, short_rounds)) return false;
  }
  return nodes.goes_by_ticks() || (fails(0, long_rounds) && fails(servers + 1, long_rounds));
}

// One inconclusive run makes the whole failure inconclusive. Only a run with `explains` notices
// that a bound has cut a step. Run 0 comes last, because the report describes it.
std::optional<Failure> Examiner::decide(const World& situation, const Scenario& scenario) const {
  Failure failure{scenario, {}, nodes.fault_free.servers() + random_runs};
  Goal late = Goal::nothing;
  std::string inconclusive_reason;
  for (int number = failure.runs - 1; number >= 0; --number) {
    failure.outcome = fault_free_run(
        nodes, situation, scenario, demands.fault_free,
        {.number = number, .rounds = long_rounds, .explains = inconclusive_reason.empty()},
        deadline_);
    if (failure.outcome.meets(demands.fault_free)) return std::nullopt;
    late = std::max(late, failure.outcome.late);
    if (inconclusive_reason.empty()) inconclusive_reason = failure.outcome.inconclusive_reason;
  }
  failure.outcome.late = late;
  failure.outcome.inconclusive_reason = std::move(inconclusive_reason);
  return failure;
}

std::optional<Failure> Examiner::examine(const World& situation) const {
  const Deadline later = deadline_.later_by(time_to_confirm);
  std::optional<Failure> undecided;
  for (std::size_t k = 0; k <= demands.minorities.size(); ++k) {
    const Scenario scenario{k == 0 ? ServerSet() : demands.minorities[k - 1]};
    if (k > 0 && !can_do_without(nodes, situation, scenario.down)) continue;
    if (!seems_stuck(situation, scenario)) continue;
    std::optional<Failure> failure = Examiner(nodes, demands, later).decide(situation, scenario);
    if (failure && failure->outcome.inconclusive_reason.empty()) return failure;
    if (!undecided) undecided = std::move(failure);
  }
  return undecided;
}

}  // namespace scrutineer::recovery
