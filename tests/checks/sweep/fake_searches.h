// Fake searches that advance only a fake clock, and find what a test tells them to.
#pragma once

#include <algorithm>
#include <atomic>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "checks/protocols/raft/subject.h"
#include "checks/subject/liveness.h"
#include "checks/sweep/offer.h"
#include "checks/sweep/scheduler.h"
#include "properties/ready_premises.h"

namespace scrutineer::test {

// Returns a target with the settings of the built-in Raft, plus any that a test needs.
inline sweep::Target fake_target(const std::vector<Setting>& more = {}) {
  auto settings = std::make_shared<std::vector<Setting>>(more);
  settings->insert(settings->end(), raft::subject().settings.begin(),
                   raft::subject().settings.end());
  const auto check_with = [settings, is_raft = more.empty()](const sweep::Assignments& values) {
    Check check;
    check.protocol = &raft::subject();
    check.settings = Settings(is_raft ? raft::subject().settings : SettingTable(*settings));
    for (const auto& [key, value] : values) assign_text(check.settings, key, value);
    check.properties.names = {"election_safety", "vote_once"};
    return check;
  };
  return {check_with, {}};
}

class FakeSearches : public sweep::Searches {
 public:
  using Seconds = sweep::Seconds;
  struct Call {
    Settings settings;
    Method method;
    double begin, limit, end;  // in seconds
    std::vector<std::string> asked;
    bool is_exhaustive = false;
  };

  FakeSearches(const sweep::Target& its_target, double seconds)
      : Searches(its_target, Deadline({}, &signal).later_by(Seconds(seconds))) {}

  // ---- what the test sets

  std::function<double(const Settings&)> cost_of_proof = [](const Settings&) { return 0.01; };
  double cost_of_short_hunt = 0.001;
  double cost_of_validation = 0;
  // Returns the property that a search violates; else "". It may throw, as the rules may.
  std::function<std::string(const Settings&, Method)> bug = [](auto&, Method) { return ""; };
  std::function<std::vector<Remark>(const Settings&)> remarks = [](const Settings&) {
    return std::vector<Remark>();
  };
  std::function<sweep::Assignments(const Settings&)> asks = [](const Settings&) {
    return sweep::Assignments();
  };
  std::function<void(sweep::BoundsPlan&)> change_plan = [](sweep::BoundsPlan&) {};
  std::function<bool(const Settings&)> has_new_calls = [](const Settings&) { return false; };
  sweep::LeastBounds least_bounds;  // the least bounds of every violation
  bool lacks_disk = false;
  std::function<std::unique_ptr<simulation::Simulator>()> new_simulator;
  std::atomic<bool> signal{false};

  // ---- what the test reads

  double clock = 0;
  std::vector<Call> calls, samples;

  [[nodiscard]] sweep::SweepResult sweep(
      const sweep::SweepOptions& options = {},
      const std::vector<sweep::Assignments>& variations = {{}},
      const sweep::Strategies& strategies = sweep::Offer().strategies()) {
    return sweep::Scheduler(*this, options).run(variations, strategies);
  }

  [[nodiscard]] sweep::Clock::time_point now() const override {
    return Deadline(sweep::Clock::time_point()).later_by(Seconds(clock)).end();
  }

  [[nodiscard]] sweep::BoundsPlan plan(const sweep::Assignments& varied,
                                       const sweep::Assignments& raised) override {
    sweep::PlanBuilder builder(target, varied, raised);
    sweep::BoundsPlan made = sweep::Offer().plan(builder, builder.check_with({}));
    change_plan(made);
    return made;
  }

  [[nodiscard]] sweep::Attempt run(const sweep::SearchRequest& request) override {
    sweep::Attempt attempt{request.settings, target.check_with(request.settings)};
    attempt.check.method = request.method;
    const Settings& values = attempt.check.settings;
    const std::string violated = bug(values, request.method);
    const bool is_hunt = request.method == Method::hunt;
    const double limit = std::min(request.time_max, time_left()).count();
    const bool is_brief = request.states_max || (!violated.empty() && !closed.contains(violated));
    const double cost = is_brief ? cost_of_short_hunt : is_hunt ? limit : cost_of_proof(values);
    CheckOutcome& outcome = attempt.outcome;
    const bool is_exhaustive = !is_hunt && !is_brief && cost <= limit;
    outcome.stop = is_exhaustive ? StopReason::exhausted : StopReason::time_limit;
    outcome.seconds = std::min(cost, limit);
    Call call{values, request.method, clock, limit, clock + outcome.seconds, {}, is_exhaustive};
    clock = call.end;
    for (const std::string_view name : attempt.check.properties.names) {
      if (closed.contains(std::string(name))) continue;
      CheckedProperty& one = outcome.properties.emplace_back();
      one.name = call.asked.emplace_back(name);
      if (is_exhaustive) one.verdict = PropertyVerdict::holds;
      if (name != violated) continue;
      one.verdict = PropertyVerdict::violated;
      one.trace.emplace();
      outcome.stop = StopReason::violation;
    }
    if (request.sampling) {
      const auto answer = std::make_shared<LivenessResult>();
      answer->stop = outcome.stop;
      outcome.properties.emplace_back().liveness = answer;
      samples.push_back(call);
    }
    attempt.has_new_calls = has_new_calls(values);
    if (request.may_ask) attempt.asked = asks(values);
    calls.push_back(std::move(call));
    return attempt;
  }

  void validate(sweep::Attempt& attempt) override {
    const double left = time_left().count();
    clock += std::min(cost_of_validation, left);
    if (cost_of_validation > left) attempt.outcome.stop = StopReason::time_limit;
    attempt.outcome.remarks = remarks(attempt.check.settings);
    attempt.outcome.verdict = earned_verdict(attempt.outcome);
  }

  [[nodiscard]] Simulating simulating(const sweep::BoundsPlan::Simulation& its_plan, std::uint64_t,
                                      bool) override {
    return {{its_plan.settings, target.check_with(its_plan.settings)}, new_simulator()};
  }
  [[nodiscard]] std::optional<simulation::Found> simulate(simulation::Simulator& simulator,
                                                          simulation::Effort effort) override {
    return simulator.go_on(effort);
  }
  [[nodiscard]] std::optional<Cause> cause_of(const sweep::Attempt& one) const override {
    return new_simulator ? std::optional(Cause{one.violated()->name}) : std::nullopt;
  }

  void list_faults(sweep::Finding&) const override {}
  [[nodiscard]] std::optional<sweep::Fault> state_erasing_fault(
      const sweep::Attempt& one) const override {
    if (!lacks_disk || one.check.settings["max_crashes"] == 0) return std::nullopt;
    return kit::Fault::crash;
  }
  [[nodiscard]] sweep::LeastBounds least_bounds_of(const sweep::Attempt&) const override {
    return least_bounds;
  }
  [[nodiscard]] sweep::Finding refined(sweep::Attempt violation, const sweep::BoundsPlan&,
                                       const sweep::Bounds&, Seconds) override {
    return sweep::Finding::of(std::move(violation), false);
  }
  void renew_traces(sweep::Attempt&) const override {}
};

}  // namespace scrutineer::test
