#include "checks/recovery/finding.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/function_ref.h"
#include "traces/judge.h"
#include "traces/kit/phrases.h"

namespace scrutineer::recovery {
namespace {

// ---- shrinking

using Fails = FunctionRef<bool(const World&)>;

// Bisects for a short prefix of the walk that still fails, and then removes ever smaller blocks of
// steps. `steps` always holds a failing walk, so a deadline may interrupt this at any point.
void shrink(const Nodes& nodes, const World& begin, Steps& steps, Fails fails, int trials_max) {
  const auto tries = [&](std::size_t from, std::size_t to) {
    Steps fewer = steps;
    fewer.erase(fewer.begin() + static_cast<std::ptrdiff_t>(from),
                fewer.begin() + static_cast<std::ptrdiff_t>(std::min(to, steps.size())));
    Walk walk = walk_again(nodes, begin, fewer);
    if (trials_max-- <= 0 || !fails(walk.end)) return false;
    steps = std::move(walk.steps);
    return true;
  };
  for (std::size_t low = 0; low < steps.size();) {
    const std::size_t middle = (low + steps.size() - 1) / 2;
    if (!tries(middle, steps.size())) low = middle + 1;
  }
  for (std::size_t size = 0, piece = steps.size(); size != steps.size() || piece > 1;) {
    size = steps.size();
    piece = std::max<std::size_t>(piece / 2, 1);
    for (std::size_t end = size; end > 0;
         end = std::min(end - std::min(piece, end), steps.size())) {
      (void)tries(end - std::min(piece, end), end);
    }
  }
}

class Shrinker {
 public:
  Shrinker(const Examiner& examiner, const World& begin, Steps its_steps, Failure decided)
      : steps(std::move(its_steps)),
        failure(std::move(decided)),
        examiner_(examiner),
        begin_(begin) {}

  Steps steps;
  Failure failure;
  bool is_last_fatal = false;  // The cluster recovers without the last step.

  // Shrinks with the cheap fault-free runs first. Real timers may recover from the resulting walk;
  // then it shrinks with real timers instead.
  void run() {
    constexpr int fault_free_trials = 1000;
    constexpr int real_trials = 120;
    const Scenario scenario = failure.scenario;
    const auto fails_fault_free = [&](const World& end) {
      return examiner_.fails_fault_free(end, scenario);
    };
    const auto fails_in_real_time = [&](const World& end) {
      return examiner_.fails_in_real_time(end, scenario);
    };
    const bool is_shrunk =
        fails_fault_free(end_of(steps)) && shrinks(fails_fault_free, fault_free_trials);
    if (!is_shrunk && failure.is_real) (void)shrinks(fails_in_real_time, real_trials);
    while (!steps.empty() && !is_last_fatal) {
      const Steps before(steps.begin(), steps.end() - 1);
      const std::optional<Failure> earlier = examiner_.decide(end_of(before), scenario);
      is_last_fatal = !earlier;
      if (!earlier || !earlier->outcome.inconclusive_reason.empty()) break;
      steps = before;
      failure = *earlier;
    }
    if (!scenario.down.is_empty()) (void)adopts(steps, {});
  }

 private:
  [[nodiscard]] World end_of(const Steps& some) const {
    return walk_again(examiner_.nodes, begin_, some).end;
  }

  bool shrinks(Fails fails, int trials_max) {
    Steps fewer = steps;
    shrink(examiner_.nodes, begin_, fewer, fails, trials_max);
    return fewer == steps || adopts(fewer, failure.scenario);
  }

  bool adopts(const Steps& other, const Scenario& scenario) {
    const std::optional<Failure> decided = examiner_.decide(end_of(other), scenario);
    if (!decided || !decided->outcome.inconclusive_reason.empty()) return false;
    const bool is_other_scenario = scenario != failure.scenario;
    steps = other;
    failure = *decided;
    if (is_other_scenario && is_last_fatal) {
      is_last_fatal = false;
      is_last_fatal = !examiner_.decide(end_of({steps.begin(), steps.end() - 1}), scenario);
    }
    return true;
  }

  const Examiner& examiner_;
  const World& begin_;
};

// ---- the explanation

std::string_view missed_text(Goal late) {
  switch (late) {
    case Goal::nothing: return "no leader comes";
    case Goal::somebody: return "no leader gets a majority to follow it";
    case Goal::majority: return "no leader gets all nodes to follow it and catch up";
    case Goal::all:
    case Goal::steady: break;
  }
  return "leaders come, but none stays";
}

std::string evidence_text(const Nodes& nodes, const Failure& failure) {
  if (failure.is_real) {
    return fmt::format("in any of {} runs of {} with real timers", failure.runs,
                       failure.outcome.span);
  }
  if (nodes.goes_by_ticks()) {
    return fmt::format("in {}, nor in {} other runs", failure.outcome.span, failure.runs - 1);
  }
  return fmt::format("in any of {} runs of {}", failure.runs, failure.outcome.span);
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

Setback setback_of(const Nodes& nodes, const Path<served::Model>& path, const Shrinker& shrunk) {
  const Failure& failure = shrunk.failure;
  const std::size_t last = path.steps.size();
  Setback setback{
      failure.scenario.down, failure.scenario.is_silent,
      fmt::format("{} {}", missed_text(failure.outcome.late), evidence_text(nodes, failure))};
  const auto say = [&](std::string text, std::vector<std::size_t> steps = {}) {
    setback.why.push_back({std::move(text), std::move(steps)});
  };
  if (shrunk.is_last_fatal) {
    say(fmt::format("Step {}, {}, is the fatal one: before it, the cluster recovers.", last,
                    served::describe(path.steps.back().first, nodes.settings)),
        {last});
  }
  const std::string down = down_text(setback);
  say(fmt::format("{}{}. Nothing else fails, but {}.",
                  last == 0 ? "As the nodes start, all that is in flight is lost"
                            : "Then all that is in flight is lost",
                  down.empty() ? "" : ", and " + down, setback.claim),
      {last + 1});
  if (setback.is_silent) {
    say("Calls to a silent node hang, as if its process were frozen. The cluster needs that to "
        "fail: a call to a dead host ends with the keep-alive of its connection.");
  }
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
  Shrinker shrinker(examiner, state_after(prefix, prefix.steps.size()), std::move(steps),
                    std::move(failure));
  try {
    shrinker.run();
  } catch (const WorkStopped&) {
    // The time is up, so report the shortest failing walk so far.
  }
  Finding finding{prefix,
                  {.question = std::string(recovers_name),
                   .name = std::string(recovers_name),
                   .loses_all = true}};
  // Replay the steps on the machine without a cache, so that the trace does not depend on one.
  for (const Action& step : shrinker.steps) {
    const std::size_t length = finding.path.steps.size();
    std::optional<World> next =
        nodes.settings.machine->after(state_after(finding.path, length), step);
    if (!next) throw TraceRejected(recovers_name, length + 1, "its last step is not enabled");
    finding.path.steps.emplace_back(step, *std::move(next));
  }
  finding.sequel.setback = setback_of(nodes, finding.path, shrinker);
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
  if (demands.is_empty()) return "nobody leads even without faults";
  if (!setback.down.is_empty() && std::ranges::count(demands.minorities, setback.down) == 0) {
    return "too many nodes stay down";
  }
  if (std::string inconclusive_reason = unrealistic_step_in(nodes, path);
      !inconclusive_reason.empty())
    return inconclusive_reason;
  const World end = state_after(path, path.steps.size());
  const auto failure =
      Examiner(nodes, demands, never).decide(end, {setback.down, setback.is_silent});
  if (!failure) return "the cluster recovers";
  return failure->outcome.inconclusive_reason.empty()
             ? std::nullopt
             : std::optional(failure->outcome.inconclusive_reason);
}

}  // namespace scrutineer::recovery
