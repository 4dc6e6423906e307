#include "checks/sweep/real_searches.h"

#include <algorithm>
#include <utility>

#include "checks/check.h"
#include "checks/simulated_check.h"
#include "checks/sweep/offer.h"
#include "checks/sweep/refining.h"
#include "checks/sweep/schedule.h"
#include "properties/ready_premises.h"

namespace scrutineer::sweep {
namespace {

// Returns how much of a search's time may go into preparing the rules. A proof must know in advance
// whether the states grow without limit, while a hunt learns the rules as it goes.
double share_of_preparation(const SearchRequest& request) {
  if (request.sampling) return 0;
  return request.method == Method::hunt ? schedule::some : 1;
}

CheckOutcome outcome_of(Check& check, const CheckOptions& options, const SearchRequest& request) {
  if (check.method == Method::hunt) {
    HuntOutcome found =
        run_hunt(check, options.search, request.sampling ? request.sampling->tally : nullptr);
    return static_cast<CheckOutcome&&>(found);
  }
  const bool needs_premises = request.only.empty();
  plan_reductions(check);
  if (needs_premises) add_premises(check);
  if (needs_premises && shows_elections(check))
    check.properties.witnesses.push_back(premise_of_sweep);
  return run_searches(check, options);
}

}  // namespace

RealSearches::RealSearches(const Target& its_target, CheckOptions options, Clock::time_point end,
                           Show show)
    : Searches(its_target, Deadline(end, options.search.stop_requested)),
      options_(std::move(options)),
      show_(std::move(show)) {}

BoundsPlan RealSearches::plan(const Assignments& varied, const Assignments& raised) {
  for (const auto& [key, value] : varied) kept_.insert(key);
  limit_preparation(time_left() * schedule::some);
  PlanBuilder builder(target, varied, raised);
  const Check usual = builder.check_with({});
  offer_ = &offer_of(usual);
  BoundsPlan plan = offer_->plan(builder, usual);
  plan.recovery->obstacle = usual.protocol->obstacle_to_recovery(usual.settings);
  return plan;
}

void RealSearches::limit_preparation(Seconds time_max) const {
  if (offer_ != nullptr) offer_->limit_preparation(Deadline(now()).later_by(time_max));
}

CheckOptions RealSearches::options_for(Seconds time_max) const {
  CheckOptions options = options_;
  options.search.limits.time_max =
      std::chrono::ceil<std::chrono::milliseconds>(std::min(time_max, time_left()));
  return options;
}

Assignments RealSearches::asked_by(const Check& check) const {
  if (time_left() == Seconds()) return {};
  Assignments asked = offer_of(check).asked_settings(check);
  std::erase_if(asked, [&](const auto& one) { return kept_.contains(one.first); });
  return asked;
}

Check RealSearches::check_for(const SearchRequest& request) const {
  const std::string& only = request.only;
  Check check = target.check_with(request.settings);
  std::erase_if(check.properties.names, [&](std::string_view name) {
    if (name == only) return false;
    return closed.contains(std::string(name)) ||
           (!only.empty() && name != check.protocol->ending_property);
  });
  // Treat the narrowed list as the user's own choice, so that no remark asks for a missing default.
  check.properties.companions_stop |=
      !only.empty() || !closed.empty() || offer_of(check).lacks_terms(check);
  const bool lacks_cover = request.method == Method::cover && !is_for_cover(check);
  check.method = lacks_cover ? Method::check : request.method;
  if (!request.sampling) return check;
  check.properties.liveness = {{LivenessKind::recovers, ""}};
  check.properties.set_sample(request.sampling->seed, request.sampling->situations);
  if (!request.sampling->tests_invariants) check.properties.names.clear();
  check.protocol->fit_to_progress(check.settings);
  return check;
}

Attempt RealSearches::run(const SearchRequest& request) {
  const Clock::time_point begin = now();
  Clock::charge(Clock::call);  // Even a search that ends at once must use up some of a budget.
  limit_preparation(request.time_max * share_of_preparation(request));
  Attempt attempt{request.settings, check_for(request)};
  Check& check = attempt.check;
  const std::uint64_t calls = offer_of(check).calls(check);
  CheckOptions options = options_for(request.time_max).left_since(begin);
  options.search.limits.states_max = request.states_max;
  options.search.on_progress = [&](const Progress& progress) {
    show_(text_of(request.settings), check.method, progress);
  };
  check.limits = options.search.limits;
  try {
    attempt.outcome = outcome_of(check, options, request);
    if (request.may_ask && attempt.violated() == nullptr) attempt.asked = asked_by(check);
  } catch (const kit::RuleFault&) {
    if (request.may_ask) attempt.asked = asked_by(check);
    if (attempt.asked.empty()) throw;
  }
  attempt.has_new_calls = offer_of(check).calls(check) > calls;
  attempt.outcome.seconds = Seconds(now() - begin).count();
  return attempt;
}

// Hides the search's seconds from `judge_outcome`, which would subtract them from the time left.
void RealSearches::validate(Attempt& attempt) {
  const double seconds = std::exchange(attempt.outcome.seconds, 0);
  limit_preparation(time_left());
  judge_outcome(attempt.check, options_for(time_left()), attempt.outcome);
  attempt.outcome.seconds += seconds;
}

Searches::Simulating RealSearches::simulating(const BoundsPlan::Simulation& plan,
                                              std::uint64_t seed, bool asks_recovery) {
  limit_preparation(time_left() * schedule::first_walks);
  Check check = target.check_with(plan.settings);
  check.method = Method::simulate;
  check.simulation.seed = seed;
  add_simulated_defaults(check);
  check.properties.companions_stop = true;
  check.simulation.allows_limits = check.simulation.seeks_margins = offer_of(check).finds_margins();
  if (asks_recovery) check.properties.liveness = {{LivenessKind::recovers, ""}};
  return {{plan.settings, check}, check.protocol->simulator(check)};
}

std::optional<simulation::Found> RealSearches::simulate(simulation::Simulator& simulator,
                                                        simulation::Effort effort) {
  SearchOptions options = options_.search;
  options.on_progress = [&](const Progress& progress) { show_("", Method::simulate, progress); };
  effort.threads = options.threads;
  effort.goes_on = [&, goes_on = effort.goes_on](const simulation::Tally& tally) {
    report_runs(tally, options, begin_, last_progress_);
    return goes_on(tally);
  };
  return simulator.go_on(effort);
}

std::optional<Cause> RealSearches::cause_of(const Attempt& violation) const {
  return offer_of(violation.check).cause_of(violation);
}

void RealSearches::list_faults(Finding& finding) const { sweep::list_faults(finding); }

std::optional<Fault> RealSearches::state_erasing_fault(const Attempt& violation) const {
  return sweep::state_erasing_fault(violation);
}

LeastBounds RealSearches::least_bounds_of(const Attempt& violation) const {
  return sweep::least_bounds_of(violation);
}

Finding RealSearches::refined(Attempt violation, const BoundsPlan& plan, const Bounds& bounds,
                              Seconds time_per_search) {
  limit_preparation(time_per_search);
  Finding finding = sweep::refined(std::move(violation), plan, bounds, *this, time_per_search);
  renew_traces(finding.attempt);
  return finding;
}

void RealSearches::renew_traces(Attempt& attempt) const {
  if (!offer_of(attempt.check).renumbers_states()) return;
  limit_preparation({});
  for (CheckedProperty& one : attempt.outcome.properties) {
    if (!one.trace || one.simulated_model) continue;
    const served::Model model(
        attempt.check.protocol->rulebook()->for_traces(attempt.check.settings, one.of_trace()));
    one.trace =
        served::trace_of(model.settings(), served::path_after(model, actions_of(*one.trace)));
  }
}

}  // namespace scrutineer::sweep
