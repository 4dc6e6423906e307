#include "cli/commands/growth/growing_search.h"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "checks/check.h"
#include "checks/subject/subject.h"
#include "cli/terminal/progress_report.h"
#include "traces/text/amounts.h"

namespace scrutineer::cli {

GrowingSearch::GrowingSearch(const Check& check, ReductionNames reductions, Rows rows, Bounds first,
                             Bounds last)
    : check_(check),
      reductions_(std::move(reductions)),
      rows_(std::move(rows)),
      first_(std::move(first)),
      last_(std::move(last)),
      open_({{first_, std::nullopt}}) {}

Settings GrowingSearch::settings_within(const Bounds& bounds) const {
  Settings settings = check_.settings;
  for (std::size_t a = 0; a < bounds.size(); ++a) settings.set(*rows_[a], bounds[a]);
  return settings;
}

// Each bound raised by one, as far as it may go.
void GrowingSearch::open_next(const Bounds& bounds) {
  for (std::size_t a = 0; a < bounds.size(); ++a) {
    Bounds more = bounds;
    if (++more[a] <= last_[a]) open_.try_emplace(more);
  }
}

std::optional<CheckOutcome> GrowingSearch::search(const Bounds& bounds, const CheckOptions& options,
                                                  bool is_judged) {
  open_.erase(bounds);
  const Settings settings = settings_within(bounds);
  const Subject& protocol = *check_.protocol;
  if (!is_supported(protocol, check_.properties, settings)) {
    // A least bound may be too low for the other settings, as a single term is for relative terms.
    // Then the search begins one higher. Any other bound that is refused is too high: an end.
    bool is_small = false;
    for (std::size_t a = 0; a < bounds.size(); ++a) is_small |= bounds[a] == first_[a];
    if (is_small) {
      too_small_.insert(bounds);
      open_next(bounds);
    }
    return std::nullopt;
  }
  Check smaller = check_;
  smaller.settings = settings;
  plan_reductions(smaller, reductions_);
  // `failing_links=each` still gains from a symmetry that was asked for and is off.
  std::ranges::copy(check_.reductions.switched_off,
                    std::back_inserter(smaller.reductions.switched_off));
  CheckOutcome outcome = run_searches(smaller, options);
  const SearchCost cost{static_cast<double>(outcome.distinct), outcome.seconds,
                        static_cast<double>(outcome.search_bytes)};
  if (has_ended(outcome)) {
    growth_.add(bounds, cost);
    open_next(bounds);
  } else {
    open_[bounds] = BegunSearch{outcome.levels, outcome.expanded, cost};
  }
  if (is_judged) judge_outcome(smaller, options, outcome);
  return outcome;
}

// Of the largest search with one bound lower; nothing if one of these is not known.
std::optional<double> GrowingSearch::states_below(const Bounds& bounds) const {
  double most = 0;
  for (std::size_t a = 0; a < bounds.size(); ++a) {
    Bounds less = bounds;
    if (--less[a] < first_[a] || too_small_.contains(less)) continue;
    if (!growth_.has(less)) return std::nullopt;
    most = std::max(most, growth_.states(less));
  }
  return most;
}

std::optional<GrowingSearch::Bounds> GrowingSearch::next(double seconds_left) const {
  std::optional<Bounds> found;
  double least = 0;
  for (const auto& [bounds, begun] : open_) {
    std::optional<double> states = states_below(bounds);
    if (!states || begun) continue;
    if (const auto cost = growth_.foresee(bounds)) {
      if (cost->seconds > seconds_left) continue;
      states = cost->states;
    }
    if (found && *states >= least) continue;
    found = bounds;
    least = *states;
  }
  return found;
}

std::optional<ExpectedCost> GrowingSearch::foresee(const Bounds& bounds) const {
  const auto open = open_.find(bounds);
  const bool is_begun = open != open_.end() && open->second;
  return is_begun ? growth_.foresee(bounds, *open->second) : growth_.foresee(bounds);
}

std::vector<std::pair<GrowingSearch::Bounds, ExpectedCost>> GrowingSearch::foreseen() const {
  std::vector<std::pair<Bounds, ExpectedCost>> all;
  for (const auto& [bounds, begun] : open_) {
    const auto cost = states_below(bounds) ? foresee(bounds) : std::nullopt;
    if (cost && is_supported(*check_.protocol, check_.properties, settings_within(bounds)))
      all.emplace_back(bounds, *cost);
  }
  std::sort(all.begin(), all.end(),
            [](const auto& a, const auto& b) { return a.second.states < b.second.states; });
  return all;
}

bool is_supported(const Subject& protocol, const PropertyChoice& properties,
                  const Settings& settings) {
  try {
    protocol.require_supported(settings);
    protocol.require_available(properties, settings);
  } catch (const SettingError&) {
    return false;
  } catch (const UnavailableProperty&) {
    return false;
  }
  return true;
}

bool has_ended(const CheckOutcome& outcome) {
  return !is_limit(outcome.stop) || outcome.stop == StopReason::constraint;
}

std::string bounds_text(const GrowingSearch::Rows& rows, const GrowingSearch::Bounds& bounds) {
  std::vector<std::string> parts;
  for (std::size_t a = 0; a < bounds.size(); ++a) {
    parts.push_back(fmt::format("{} {}", rows[a]->key, bounds[a]));
  }
  return fmt::format("{}", fmt::join(parts, ", "));
}

int least_of(const Setting& bound) {
  return bound.key == "servers" ? std::max(bound.min, 2) : bound.min;
}

GrowingSearch::Rows usual_bounds(SettingTable table) {
  GrowingSearch::Rows rows;
  for (const char* const usual : {"servers", "max_term"}) {
    if (const Setting* const row = find_setting(table, usual)) rows.push_back(row);
  }
  return rows;
}

std::string about_text(double states) {
  const double digits = std::floor(std::log10(std::max(states, 1.0)));
  const double unit = std::pow(10, std::max(digits - 1, 0.0));
  return count_text(static_cast<std::uint64_t>(std::round(states / unit) * unit));
}

std::string time_text(double seconds) {
  return seconds < 10 ? fmt::format("{:.2f} s", seconds) : span_text(seconds);
}

nlohmann::ordered_json expected_json(const ExpectedCost& cost) {
  return {{"distinct", static_cast<std::uint64_t>(cost.states)},
          {"seconds", cost.seconds},
          {"memory_bytes", static_cast<std::uint64_t>(cost.bytes)},
          {"doubt", cost.doubt},
          {"doubt_of_memory", cost.doubt_of_bytes},
          {"is_rough", cost.is_rough}};
}

}  // namespace scrutineer::cli
