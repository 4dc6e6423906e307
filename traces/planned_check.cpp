#include "traces/planned_check.h"

#include <algorithm>

#include "traces/kit_properties.h"

namespace scrutineer {

ToldOutcome planned_check(const ProtocolServices& protocol, const Settings& settings,
                          const PropertyChoice& properties, const CheckOptions& options,
                          ReductionPlan& plan) {
  const auto check = [&] {
    return properties.future
               ? answered(protocol, settings, *properties.future, options, plan.in_force)
               : protocol.check(settings, properties, options, plan.in_force);
  };
  constexpr std::string_view symmetry = "symmetry";
  ToldOutcome outcome;
  // Some ranks may never meet a state that shows it.
  std::vector<std::string> reasons = options.search.ranks->together([&]() -> std::string {
    try {
      outcome = check();
      return {};
    } catch (const TellsServersApart& reason) {
      if (options.search.checkpoint != nullptr) throw;
      return reason.what();
    }
  });
  std::erase(reasons, "");
  if (reasons.empty()) return outcome;
  std::erase(plan.in_force, symmetry);
  std::erase_if(plan.switched_off, [&](const auto& one) { return one.name.starts_with(symmetry); });
  plan.switched_off.push_back({std::string(symmetry), reasons.front()});
  return check();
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
