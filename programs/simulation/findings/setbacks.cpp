#include "programs/simulation/findings/setbacks.h"

#include <algorithm>

#include <fmt/format.h>

#include "programs/simulation/findings/setback_story.h"
#include "programs/simulation/findings/shrinking.h"

namespace scrutineer::simulation {
namespace {

struct Attempts {
  Recovery last;  // It has failed only if all have.
  Steps taken = {};
  std::uint64_t cost = 0;
};

// Tries to recover after the script, with `count` seeds. Only the last attempt is thorough.
Attempts attempt_recovery(const Context& context, const Script& script, int count,
                          const Patience& patience) {
  Attempts all;
  for (int seed = 1; seed <= count && (seed == 1 || all.last.has_failed()); ++seed) {
    Cluster cluster(context.setup, patience.is_thorough ? Deadline() : context.deadline);
    replay(cluster, script.steps);
    all.taken = cluster.steps;
    const bool is_damaged = cluster.is_damaged();
    const auto driver = fault_free_driver(cluster, context.baseline.election, at(seed));
    driver->end_faults(script.conditions);
    Patience own = patience;
    own.is_thorough &= seed == count;
    all.last = await_recovery(*driver, context.baseline.demand, own);
    if (is_damaged && !all.last.has_two_leaders)
      all.last.inconclusive_reason = "another property is violated first";
    all.cost += cluster.requests;
  }
  return all;
}

// Without faults a lease has few races, but each of its ticks takes requests. So its trials are
// fewer and shorter. The confirmation is the same for all programs.
struct TrialSize {
  int runs, span;
  // These count the requests of all trials. A busy service must have time left to confirm its run.
  std::uint64_t budget_min, budget_max;
};
TrialSize trial_size(const Setup& setup) {
  return setup.is_lease ? TrialSize{1, 5, 15'000, 150'000}
                        : TrialSize{2, Patience::short_span, 40'000, UINT64_MAX};
}

class SetbackShrinker {
 public:
  SetbackShrinker(const Context& context, Script its_script, const Recovery& failure,
                  const std::set<std::uint64_t>& known)
      : script(std::move(its_script)),
        context_(context),
        known_(known),
        symptom_(failure.symptom_text()),
        is_unsteady_(failure.late >= recovery::Goal::all) {}

  Script script;
  bool is_known = false;

  // Each trial gives the cluster this span to recover in. Long trials follow short ones whose
  // result was not confirmed, so they are as strict as that confirmation.
  void run(int span, std::uint64_t budget) try {
    span_ = span;
    if (span == Patience().span && !context_.setup.is_lease) runs_ = confirming_runs;
    ease_conditions();
    script.steps = shrunk(context_.setup, script.steps, true, budget, [&](const Steps& fewer) {
      return is_known ? Trial{{}, budget}
                      : try_script({script.claim, fewer, script.conditions}, runs_);
    });
    ease_conditions();
    span_ = Patience().span;
    for (int slowdown = 150; slowdown < script.conditions.slowdown; slowdown += 50)
      try_conditions([&](Conditions& one) { one.slowdown = slowdown; }, confirming_runs);
  } catch (const WorkStopped&) {
    // The time is up, so the script stays as it is.
  }

 private:
  Trial try_script(const Script& other, int count) {
    Patience patience{.span = span_};
    if (!is_unsteady_) patience.steady_span = 0;
    Attempts all = attempt_recovery(context_, other, count, patience);
    // Harsh conditions have one symptom for all ways in which a majority lacks a leader.
    const bool is_alike =
        all.last.symptom_text() == symptom_ ||
        (script.conditions.is_harsh() && all.last.late < recovery::Goal::majority);
    if (!all.last.has_failed() || !is_alike) return {{}, all.cost};
    symptom_ = all.last.symptom_text();
    is_known = known_.contains(all.last.stuck_state);
    return {std::move(all.taken), all.cost};
  }

  void try_conditions(FunctionRef<void(Conditions&)> change, int count = 0) {
    count = std::max(count, runs_ + 1);
    Script other = script;
    change(other.conditions);
    if (!is_known && other.conditions != script.conditions && try_script(other, count).taken)
      script = std::move(other);
  }

  void ease_conditions() {
    try_conditions([](Conditions& one) { one = {}; });
    try_conditions([](Conditions& one) {
      one = {{one.cut_node == no_server ? one.down : ServerSet::only(one.cut_node)}};
    });
    for (ServerId i = 1; i <= context_.setup.servers; ++i) {
      try_conditions([&](Conditions& one) {
        one.down.erase(i);
        one.is_silent &= !one.down.is_empty();
      });
    }
  }

  const Context& context_;
  const std::set<std::uint64_t>& known_;
  std::string_view symptom_;
  const bool is_unsteady_;
  int runs_ = trial_size(context_.setup).runs;
  int span_ = 0;
};

}  // namespace

SetbackResult confirm_setback(const Context& context, const Script& script) {
  const Recovery failure =
      attempt_recovery(context, script, confirming_runs, {.is_thorough = true}).last;
  if (!failure.has_failed()) return {.inconclusive_reason = failure.inconclusive_reason};
  Script before = script;
  before.steps.pop_back();
  const Patience patience{.span = context.setup.is_lease ? trial_size(context.setup).span
                                                         : Patience().span};
  const bool is_last_fatal =
      before.steps.size() >= context.setup.parties() &&
      attempt_recovery(context.unlimited(), before, confirming_runs, patience).last.is_recovered;
  std::optional<Found> found = explained_setback(context, script, failure, is_last_fatal);
  return {found, false, found ? "" : "new processes do not repeat the run", !found};
}

SetbackResult examine_setback(const Context& context, const RunRecord& run,
                              const std::set<std::uint64_t>& known) {
  SCRUTINEER_REQUIRES(run.recovery && run.recovery->has_failed());
  // A cluster may also get stuck by chance just after the faults, as in a split vote.
  constexpr std::size_t later_steps = 400;
  // The budget grows with the cost of a trial, or slow code would get few.
  constexpr std::uint64_t budget_factor = 20;
  const TrialSize size = trial_size(context.setup);
  SetbackResult result;
  for (const std::size_t more : {std::size_t{0}, later_steps}) {
    Script whole{Script::Claim::no_recovery, run.steps, run.conditions};
    whole.steps.resize(std::min(run.steps_with_faults + more, run.steps.size()));
    const Attempts first =
        attempt_recovery(context.unlimited(), whole, 2 * size.runs - 1, {.span = 2 * size.span});
    const Recovery& failure = first.last;
    // Short trials are cheap, but may shrink to a run that only recovers slowly.
    for (const int span : {size.span, Patience().span}) {
      if (!failure.has_failed()) break;
      SetbackShrinker shrinker(context, whole, failure, known);
      shrinker.run(span, std::clamp(budget_factor * first.cost, size.budget_min, size.budget_max));
      if (shrinker.is_known) return {.is_known = true};
      if (SetbackResult small = confirm_setback(context, shrinker.script); small.found)
        return small;
      if (!result.found) result = confirm_setback(context, whole);
      if (!result.found) break;
    }
    if (result.found || !result.inconclusive_reason.empty() || context.setup.is_lease) break;
  }
  return result;
}

}  // namespace scrutineer::simulation
