#include "checks/check.h"

#include <algorithm>
#include <chrono>
#include <functional>

#include "checks/safety/kit_properties.h"

namespace scrutineer {
namespace {

// Calls `search`, and again without symmetry where a property turns out to tell servers apart.
void as_planned(ReductionPlan& plan, const SearchOptions& options,
                const std::function<void()>& search) {
  constexpr std::string_view symmetry = "symmetry";
  // Some ranks may never meet a state that shows it.
  std::vector<std::string> reasons = options.ranks->together([&]() -> std::string {
    try {
      search();
      return {};
    } catch (const TellsServersApart& reason) {
      if (options.checkpoint != nullptr) throw;
      return reason.what();
    }
  });
  std::erase(reasons, "");
  if (reasons.empty()) return;
  std::erase(plan.in_force, symmetry);
  std::erase_if(plan.switched_off, [&](const auto& one) { return one.name.starts_with(symmetry); });
  plan.switched_off.push_back({std::string(symmetry), reasons.front()});
  search();
}

// Those that a plan was made of.
ReductionNames reductions_asked(const ProtocolServices& protocol, const ReductionPlan& plan) {
  ReductionNames names = all_reductions(protocol);
  std::erase_if(names, [&](const std::string& name) {
    return std::ranges::count(plan.in_force, name) == 0 &&
           std::ranges::count(plan.switched_off, name, &SwitchedOff::name) == 0;
  });
  return names;
}

Future answer_to(const FutureQuestion& question, const ProtocolServices& protocol,
                 const Settings& settings, const CheckOptions& options, ReductionPlan plan) {
  Future answer;
  as_planned(plan, options.search,
             [&] { answer = protocol.foresee(settings, question, options, plan.in_force); });
  answer.question = question;
  answer.reductions = std::move(plan);
  return answer;
}

}  // namespace

ToldOutcome planned_check(const ProtocolServices& protocol, const Settings& settings,
                          const PropertyChoice& properties, const CheckOptions& options,
                          ReductionPlan& plan) {
  using Clock = std::chrono::steady_clock;
  const Clock::time_point begin = Clock::now();
  const bool is_alone = properties.asked().size() == 1;
  std::vector<ReductionPlan> plans;
  for (const FutureQuestion& question : properties.futures) {
    PropertyChoice one;
    one.futures = {question};
    plans.push_back(is_alone ? plan
                             : protocol.plan(settings, one, reductions_asked(protocol, plan)));
    if (is_alone) continue;
    // One that has no meaning is refused now, not after the searches before it.
    const std::atomic<bool> at_once{true};
    CheckOptions trial = options;
    trial.search.stop_requested = &at_once;
    (void)answer_to(question, protocol, settings, trial, plans.back());
  }
  const auto in_time_left = [&] { return is_alone ? options : options.left_since(begin); };
  ToldOutcome outcome;
  outcome.verdict = Verdict::holds;
  if (properties.has_search()) {
    as_planned(plan, options.search, [&] {
      outcome = protocol.check(settings, properties, plans.empty() ? options : in_time_left(),
                               plan.in_force);
    });
  }
  for (std::size_t k = 0; k < plans.size(); ++k) {
    Future answer;
    answer.question = properties.futures[k];
    answer.settings = settings;
    answer.stop = StopReason::violation;
    if (options.search.continue_after_violation ||
        !options.search.ranks->any(outcome.verdict == Verdict::violated)) {
      answer = answer_to(properties.futures[k], protocol, settings, in_time_left(), plans[k]);
    }
    if (!properties.has_search()) outcome.distinct += answer.situations;
    if (!properties.has_search() && k == 0) plan = answer.reductions;
    outcome.seconds = std::chrono::duration<double>(Clock::now() - begin).count();
    add_answer(outcome, std::make_shared<const Future>(std::move(answer)));
  }
  return outcome;
}

std::vector<ToldProperty> take_witnesses(ToldOutcome& outcome, const PropertyChoice& choice) {
  const auto first =
      outcome.properties.end() - static_cast<std::ptrdiff_t>(choice.witnesses.size());
  std::vector<ToldProperty> witnesses(first, outcome.properties.end());
  outcome.properties.erase(first, outcome.properties.end());
  // Only a witness can have made it this; a violation or a limit would have come first.
  if (outcome.verdict == Verdict::expectation_not_met &&
      std::none_of(outcome.properties.begin(), outcome.properties.end(), [](const auto& one) {
        return one.verdict == PropertyVerdict::expectation_not_met;
      })) {
    outcome.verdict = Verdict::holds;
  }
  return witnesses;
}

}  // namespace scrutineer
