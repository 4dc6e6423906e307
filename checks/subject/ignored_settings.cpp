#include "checks/subject/ignored_settings.h"

#include <algorithm>
#include <vector>

#include "model/kit/bounds.h"

namespace scrutineer {

Ignored why_ignored(std::string_view key, const Settings& values, const PropertyChoice& asked,
                    bool is_exhaustive) {
  const std::vector<LivenessQuestion>& questions = asked.liveness;
  const int value = values[key];
  const auto is_of_traps = [](const LivenessQuestion& one) {
    return !one.is_of_end() && !one.is_sampled();
  };
  if (key == "max_losses" && std::ranges::none_of(questions, is_of_traps)) {
    return {"only a question about traps counts losses; accepted: possible, or max_cuts",
            !questions.empty() && value > 0};
  }
  if ((key == "terms" || key == "max_lag") && value > 0 && !is_exhaustive) {
    return {"a hunt or a walk has real terms; accepted: check, or max_term", true};
  }
  const auto is_fast = [](const LivenessQuestion& one) { return one.assumes(Assumption::fast); };
  const bool is_all_fast = !asked.has_search() && std::ranges::all_of(questions, is_fast);
  if ((key == "network" || key == "timeouts") && value == 0 && is_all_fast) {
    return {
        "fast messages arrive once, and timers wait for them; accepted: a --fairness without "
        "fast and chance"};
  }
  if (key == "max_queue" && !kit::bounds_of(values).has_queues()) {
    return {"only network=fifo has queues"};
  }
  return {};
}

}  // namespace scrutineer
