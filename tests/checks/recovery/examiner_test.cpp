// Tests what recovery demands of a cluster, and how it decides a single situation.
#include "checks/recovery/examiner.h"

#include <doctest/doctest.h>

#include "checks/recovery/fault_free_cluster.h"
#include "checks/recovery/finding.h"
#include "tests/checks/recovery/toy_election.h"

namespace scrutineer::test {
namespace {

std::optional<recovery::Failure> toy_failure(const ToyElection& nodes,
                                             const std::vector<std::string>& actions) {
  const Deadline never;
  const recovery::Demands demands = recovery::demands_on(nodes, never);
  return recovery::Examiner(nodes, demands, never).examine(nodes.after(actions));
}

// Candidates never retry, and a bound stops exactly one of the runs.
class ToyWithOneBoundedRun final : public ToyElection {
 public:
  explicit ToyWithOneBoundedRun(int run) : ToyElection({"retry"}), bounded_run_(run) {}

  // Each run converts its situation once, so this counts the runs.
  [[nodiscard]] kit::World to_fault_free(const kit::World& state) const override {
    ++runs_;
    return ToyElection::to_fault_free(state);
  }
  [[nodiscard]] std::string bound_against(const kit::World&, const kit::Action&) const override {
    return runs_ == bounded_run_ ? "max_tries" : "";
  }

 private:
  const int bounded_run_;
  mutable int runs_ = 0;
};

}  // namespace

TEST_CASE("recovery: the goal rises with the leader's followers and their commits") {
  using recovery::Goal;
  recovery::NodeStatuses nodes;
  const auto goal = [&](ServerSet down = {}) { return recovery::goal_met(nodes, 3, down, true); };
  CHECK(goal() == Goal::nothing);
  nodes[1] = {.role = recovery::Role::leader, .term = 2, .entries = 1, .last_term = 2, .commit = 1};
  nodes[2] = {.role = recovery::Role::follower, .term = 1, .commit = 1};
  CHECK(goal() == Goal::somebody);
  nodes[2].term = 2;
  CHECK(goal() == Goal::majority);
  CHECK(goal(ServerSet::from_mask(0b100)) == Goal::all);
  CHECK(goal(ServerSet::from_mask(0b001)) == Goal::nothing);
  nodes[3] = {.role = recovery::Role::follower, .term = 2, .commit = 0};
  CHECK(goal() == Goal::majority);
  CHECK(recovery::goal_met(nodes, 3, {}, false) == Goal::all);
  nodes[3].commit = 1;
  CHECK(goal() == Goal::all);
}

TEST_CASE("recovery: after the faults, messages are lost and only the scenario's nodes are down") {
  const ToyElection nodes;
  const kit::World situation = nodes.after({"Timeout(n1)", "Crash(n2)"});
  REQUIRE(!situation.messages.empty());
  const kit::World begin = recovery::after_faults(nodes, situation, ServerSet::from_mask(0b100));
  CHECK(begin.messages.empty());
  CHECK(nodes.status(nodes.fault_free, begin.node[1]).role == recovery::Role::candidate);
  CHECK(nodes.status(nodes.fault_free, begin.node[2]).role == recovery::Role::follower);
  CHECK(nodes.status(nodes.fault_free, begin.node[3]).role == recovery::Role::absent);
}

TEST_CASE("recovery: it demands only what the nodes achieve without faults") {
  const recovery::Demands correct = recovery::demands_on(ToyElection(), {});
  CHECK(correct.fault_free.goal == recovery::Goal::steady);
  CHECK(correct.minorities.size() == 3);
  CHECK(correct.notes.empty());
  const recovery::Demands silent = recovery::demands_on(ToyElection({"heartbeat"}), {});
  CHECK(silent.fault_free.goal == recovery::Goal::somebody);
  CHECK(silent.notes.size() == 1);
  CHECK(recovery::demands_on(ToyElection({"vote"}), {}).is_empty());
}

TEST_CASE("recovery: a split vote is fatal only if candidates never retry") {
  CHECK(!toy_failure(ToyElection(), toy_split_vote));
  const auto failure = toy_failure(ToyElection({"retry"}), toy_split_vote);
  REQUIRE(failure.has_value());
  CHECK(failure->scenario.down.is_empty());
  CHECK(failure->outcome.best == recovery::Goal::nothing);
  CHECK(failure->outcome.inconclusive_reason.empty());
}

TEST_CASE("recovery: it finds the minority that the cluster cannot do without") {
  // n2 and n3 are stuck as candidates of term 1. Only n1 can still begin a later term.
  const std::vector<std::string> actions = {"Timeout(n2)", "ReceiveAsk(t1 n2>n1)", "Timeout(n3)"};
  const auto failure = toy_failure(ToyElection({"retry"}), actions);
  REQUIRE(failure.has_value());
  CHECK(failure->scenario.down.mask() == 0b001);
}

TEST_CASE("recovery: any one run that meets a bound makes the failure inconclusive") {
  const Deadline never;
  const recovery::Demands demands;
  const auto failure_with_bound_in = [&](int run) {
    const ToyWithOneBoundedRun nodes(run);
    return recovery::Examiner(nodes, demands, never)
        .decide(nodes.after(toy_split_vote), {})
        .value();
  };
  const recovery::Failure unbounded = failure_with_bound_in(0);
  CHECK(unbounded.outcome.inconclusive_reason.empty());
  REQUIRE(unbounded.runs > 2);
  for (const int run : {1, 2, unbounded.runs}) {
    CAPTURE(run);
    CHECK(failure_with_bound_in(run).outcome.inconclusive_reason ==
          "max_tries ends the run too early");
  }
}

TEST_CASE("recovery: the claim of a stored trace is checked again") {
  const auto objection = [](const ToyElection& nodes, std::uint32_t down) {
    const Setback claim{ServerSet::from_mask(down), false, ""};
    return recovery::objection_to_setback(nodes, nodes.path_after(toy_split_vote), claim);
  };
  CHECK(!objection(ToyElection({"retry"}), 0));
  CHECK(objection(ToyElection(), 0) == "the cluster recovers");
  CHECK(objection(ToyElection(), 0b011) == "too many nodes stay down");
  CHECK(objection(ToyElection({"vote"}), 0) == "short runs without faults elect no leader");
}

}  // namespace scrutineer::test
