#include "checks/sweep/pairs.h"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "checks/sweep/report.h"
#include "checks/sweep/schedule.h"
#include "traces/text/amounts.h"

namespace scrutineer::sweep {

void PairHunts::run(const Scheduler& scheduler, const BoundsPlan& plan, const Bounds& base,
                    std::span<const Axis* const> axes, const Deadline& end, Hunt hunt) {
  constexpr std::array<std::uint64_t, 2> states_of_rounds = {3000, 20'000};
  std::vector<std::pair<Bounds, Result*>> pairs;
  for (std::size_t k = 0; k < axes.size(); ++k) {
    const Bounds first = plan.with_one_more(base, *axes[k]);
    for (const Axis* other : axes.subspan(k + 1)) {
      Bounds both = plan.with_one_more(first, *other);
      // A disk fault already includes a crash, so these two are not a new pair.
      if (both == first || both == plan.with_one_more(base, *other)) continue;
      pairs.emplace_back(std::move(both), &results_[{axes[k]->key(), other->key()}]);
    }
  }
  for (const std::uint64_t states : states_of_rounds) {
    std::size_t left = pairs.size();
    for (const auto& [bounds, result] : pairs) {
      const Seconds time_max = scheduler.left_until(end) * schedule::share_among(left--);
      if (time_max > Seconds()) *result = std::max(*result, hunt(bounds, time_max, states));
    }
  }
}

PairHunts::Result PairHunts::result_of(const Attempt& hunt) {
  constexpr std::uint64_t states_of_start = 100;
  const bool has_begun = hunt.is_exhaustive() || hunt.outcome.distinct > states_of_start;
  return has_begun ? Result::clean : Result::missed;
}

std::string PairHunts::text() const {
  std::map<Result, std::uint64_t> counts;
  for (const auto& [keys, result] : results_) ++counts[result];
  const std::uint64_t open = counts[Result::clean] + counts[Result::missed];
  if (open == 0) return "";
  return fmt::format(
      "combined     partly searched: {} of {} of faults, or of a fault and one more server\n",
      counts[Result::clean], count_text(open, "pair", "pairs"));
}

void PairHunts::add_to(nlohmann::ordered_json& result, const Invocation& invocation) const {
  for (const auto& [keys, one] : results_) {
    if (one == Result::needless) continue;
    const std::array settings = {stored_key(invocation.settings, keys.first),
                                 stored_key(invocation.settings, keys.second)};
    result["pairs"].push_back({{"settings", settings},
                               {"varied", invocation.json_of(varied_)},
                               {"hunted", one == Result::clean}});
  }
}

}  // namespace scrutineer::sweep
