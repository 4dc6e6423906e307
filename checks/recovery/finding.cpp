#include "checks/recovery/finding.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "explorer/paths/shrinker.h"
#include "model/function_ref.h"
#include "traces/judge.h"
#include "traces/kit/phrases.h"

namespace scrutineer::recovery {
namespace {

// ---- shrinking

using Fails = FunctionRef<bool(const Walk&)>;

class WalkShrinker final : Shrinker {
 public:
  WalkShrinker(const Nodes& nodes, const World& begin, Steps steps, Fails fails, int trials_max)
      : nodes_(nodes),
        begin_(begin),
        steps_(std::move(steps)),
        fails_(fails),
        trials_left_(trials_max) {}

  Steps run() && {
    drop_tail();
    drop_chunks();
    return std::move(steps_);
  }

 private:
  [[nodiscard]] std::size_t size() const override { return steps_.size(); }
  [[nodiscard]] bool is_over() const override { return trials_left_ <= 0; }
  bool drop(std::size_t begin, std::size_t end, std::size_t also) override {
    Steps fewer;
    for (std::size_t k = 0; k < size(); ++k) {
      if ((k < begin || k >= end) && k != also) fewer.push_back(steps_[k]);
    }
    --trials_left_;
    Walk walk = walk_again(nodes_, begin_, fewer);
    if (!fails_(walk)) return false;
    steps_ = std::move(walk.steps);
    return true;
  }

  const Nodes& nodes_;
  const World& begin_;
  Steps steps_;
  Fails fails_;
  int trials_left_;
};

// A walk with its confirmed failure.
class FailingWalk {
 public:
  FailingWalk(const Examiner& examiner, const Path<served::Model>& prefix, Steps its_steps,
              Failure decided)
      : steps(std::move(its_steps)),
        failure(std::move(decided)),
        examiner_(examiner),
        prefix_(prefix) {}

  Steps steps;
  Failure failure;
  bool is_last_fatal = false;  // The cluster recovers without the last step.

  void shrink() {
    constexpr int trials_max = 1000;
    const Scenario scenario = failure.scenario;
    const auto fails = [&](const Walk& walk) {
      return examiner_.seems_stuck(end_of(walk), scenario);
    };
    const Steps fewer = WalkShrinker(examiner_.nodes, begin_, steps, fails, trials_max).run();
    if (fewer != steps) adopt_if_stuck(fewer, scenario);
    while (!steps.empty() && !is_last_fatal) {
      const Steps before(steps.begin(), steps.end() - 1);
      const std::optional<Failure> earlier = examiner_.decide(end_of(before), scenario);
      is_last_fatal = !earlier;
      if (!earlier || !earlier->outcome.inconclusive_reason.empty()) break;
      steps = before;
      failure = *earlier;
    }
    if (!scenario.down.is_empty()) adopt_if_stuck(steps, {});
  }

 private:
  [[nodiscard]] World end_of(const Walk& walk) const {
    return situation_after(examiner_.nodes, prefix_, walk);
  }
  [[nodiscard]] World end_of(const Steps& some) const {
    return end_of(walk_again(examiner_.nodes, begin_, some));
  }

  void adopt_if_stuck(const Steps& other, const Scenario& scenario) {
    const std::optional<Failure> decided = examiner_.decide(end_of(other), scenario);
    if (!decided || !decided->outcome.inconclusive_reason.empty()) return;
    const bool is_other_scenario = scenario != failure.scenario;
    steps = other;
    failure = *decided;
    if (is_other_scenario && is_last_fatal) {
      is_last_fatal = false;
      is_last_fatal = !examiner_.decide(end_of(Steps(steps.begin(), steps.end() - 1)), scenario);
    }
  }

  const Examiner& examiner_;
  const Path<served::Model>& prefix_;
  const World begin_ = state_after(prefix_, prefix_.steps.size());
};

// ---- the explanation

std::string evidence_text(const Nodes& nodes, const Failure& failure) {
  if (nodes.goes_by_ticks()) {
    return fmt::format("in {}, {} in {} other runs", failure.outcome.span,
                       failure.outcome.has_two_leaders ? "and" : "nor", failure.runs - 1);
  }
  return fmt::format("in {} of {} runs of {}", failure.outcome.has_two_leaders ? "each" : "any",
                     failure.runs, failure.outcome.span);
}

std::string round_sentence(const Nodes& nodes, const served::KitTrace& trace, const Steps& round) {
  constexpr std::size_t steps_max = 6;
  const kit::Machine& machine = nodes.fault_free.machine;
  std::vector<std::string> texts;
  for (const Action& step : std::span(round).first(std::min(round.size(), steps_max))) {
    texts.push_back(machine.kinds().is_delivery(step.kind)
                        ? nodes.settings.rulebook->phrases.message_after(trace, machine.protocol(),
                                                                         step.message)
                        : kit::describe(machine, step));
  }
  if (round.size() > steps_max) texts.emplace_back("and more");
  return fmt::format("The last round goes like this: {}.", fmt::join(texts, "; "));
}

Setback setback_of(const Nodes& nodes, const Path<served::Model>& path, const FailingWalk& shrunk) {
  const Failure& failure = shrunk.failure;
  const std::size_t last = path.steps.size();
  Setback setback{
      failure.scenario.down, false,
      fmt::format("{} {}", failure.outcome.symptom_text(), evidence_text(nodes, failure))};
  setback.has_two_leaders = failure.outcome.has_two_leaders;
  const auto say = [&](std::string text, std::vector<std::size_t> steps = {}) {
    setback.why.push_back({std::move(text), std::move(steps)});
  };
  if (shrunk.is_last_fatal) {
    say(fmt::format("Step {}, {}, is the fatal one: before it, the cluster recovers.", last,
                    served::describe(path.steps.back().first, nodes.settings)),
        {last});
  }
  explain_end_of_faults(setback, last, down_text(setback));
  if (!failure.outcome.last_round.empty() && !nodes.goes_by_ticks()) {
    say(round_sentence(nodes, {"", "", nodes.settings, "", path}, failure.outcome.last_round));
  }
  for (const std::string& text : failure.outcome.sentences) say(text);
  return setback;
}

}  // namespace

Finding finding_of(const Examiner& examiner, const Path<served::Model>& prefix, Steps steps,
                   Failure failure) {
  const Nodes& nodes = examiner.nodes;
  FailingWalk walk(examiner, prefix, std::move(steps), std::move(failure));
  try {
    walk.shrink();
  } catch (const WorkStopped&) {
    // The time is up, so report the shortest failing walk so far.
  }
  Finding finding{prefix,
                  {.question = std::string(recovers_name),
                   .name = std::string(recovers_name),
                   .loses_all = true}};
  // Replay the steps on the machine without a cache, so that the trace does not depend on one.
  for (const Action& step : walk.steps) {
    const std::size_t length = finding.path.steps.size();
    std::optional<World> next =
        nodes.settings.machine->after(state_after(finding.path, length), step);
    if (!next) throw TraceRejected(recovers_name, length + 1, "its last step is not enabled");
    finding.path.steps.emplace_back(step, *std::move(next));
  }
  finding.sequel.setback = setback_of(nodes, finding.path, walk);
  return finding;
}

std::string unrealistic_step_in(const Nodes& nodes, const Path<served::Model>& path) {
  for (std::size_t k = 0; k < path.steps.size(); ++k) {
    if (!nodes.is_realistic(state_after(path, k), path.steps[k].first))
      return fmt::format("step {} panics, or drops a call or a thread that would go on", k + 1);
  }
  return "";
}

std::optional<std::string> objection_to_setback(const Nodes& nodes, const Path<served::Model>& path,
                                                const Setback& setback) {
  const Deadline never;
  const Demands demands = demands_on(nodes, never);
  if (demands.is_empty()) return "short runs without faults elect no leader";
  if (!setback.down.is_empty() && std::ranges::count(demands.minorities, setback.down) == 0) {
    return "too many nodes stay down";
  }
  if (std::string inconclusive_reason = unrealistic_step_in(nodes, path);
      !inconclusive_reason.empty())
    return inconclusive_reason;
  const World end = situation_after(nodes, path, {.end = state_after(path, path.steps.size())});
  const auto failure = Examiner(nodes, demands, never).decide(end, {setback.down});
  if (!failure) return "the cluster recovers";
  return failure->outcome.inconclusive_reason.empty()
             ? std::nullopt
             : std::optional(failure->outcome.inconclusive_reason);
}

}  // namespace scrutineer::recovery
