#include "checks/sweep/real_searches.h"

#include <algorithm>
#include <utility>

#include "checks/check.h"
#include "checks/sweep/offer.h"
#include "checks/sweep/refining.h"
#include "properties/ready_premises.h"

namespace scrutineer::sweep {
namespace {

CheckOutcome outcome_of(Check& check, const CheckOptions& options, bool needs_premises) {
  if (check.method == Method::hunt) {
    HuntOutcome found = check.protocol->hunt(check.settings, check.properties, options.search);
    return static_cast<CheckOutcome&&>(found);
  }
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

Ladder RealSearches::ladder(const Assignments& varied, const Assignments& raised) {
  for (const auto& [key, value] : varied) kept_.insert(key);
  LadderMaker maker(target, varied, raised);
  const Check usual = maker.check_with({});
  return offer_of(usual).ladder(maker, usual);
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

Attempt RealSearches::run(const SearchRequest& request) {
  const Clock::time_point begin = now();
  const std::string& only = request.only;
  Attempt attempt{request.settings, target.check_with(request.settings)};
  Check& check = attempt.check;
  std::erase_if(check.properties.names, [&](std::string_view name) {
    if (name == only) return false;
    return closed.contains(std::string(name)) ||
           (!only.empty() && name != check.protocol->ending_property);
  });
  // The properties are no longer the defaults, so nobody should miss one of them.
  check.properties.companions_stop |= !only.empty() || !closed.empty();
  const bool lacks_cover = request.method == Method::cover && !is_for_cover(check);
  check.method = lacks_cover ? Method::check : request.method;
  CheckOptions options = options_for(request.time_max).left_since(begin);
  options.search.limits.states_max = request.states_max;
  options.search.on_progress = [&](const Progress& progress) {
    show_(text_of(request.settings), check.method, progress);
  };
  check.limits = options.search.limits;
  try {
    attempt.outcome = outcome_of(check, options, only.empty());
    if (request.may_ask && attempt.violated() == nullptr) attempt.asked = asked_by(check);
  } catch (const kit::RuleFault&) {
    if (request.may_ask) attempt.asked = asked_by(check);
    if (attempt.asked.empty()) throw;
  }
  attempt.outcome.seconds = Seconds(now() - begin).count();
  return attempt;
}

// The judging would count the seconds of the search against the time that is left now.
void RealSearches::judge(Attempt& attempt) {
  const double seconds = std::exchange(attempt.outcome.seconds, 0);
  judge_outcome(attempt.check, options_for(time_left()), attempt.outcome);
  attempt.outcome.seconds += seconds;
}

const Fault* RealSearches::fault_that_erases(const Attempt& violation) const {
  return sweep::fault_that_erases(violation);
}

Finding RealSearches::refined(Attempt violation, const Ladder& ladder, const Rung& rung,
                              Seconds patience) {
  return sweep::refined(std::move(violation), ladder, rung, *this, patience);
}

void RealSearches::renew_traces(Attempt& attempt) const {
  if (!offer_of(attempt.check).renumbers_states()) return;
  for (CheckedProperty& one : attempt.outcome.properties) {
    if (!one.trace) continue;
    const auto model = attempt.check.protocol->model(attempt.check.settings, one.name);
    one.trace = replayed(*model, one.name, actions_of(*one.trace));
  }
}

}  // namespace scrutineer::sweep
