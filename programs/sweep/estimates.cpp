#include "programs/sweep/estimates.h"

#include <algorithm>
#include <array>
#include <utility>

#include "checks/sweep/schedule.h"
#include "model/contract.h"
#include "programs/checked_program.h"

namespace scrutineer::node {
namespace {

constexpr std::array runs_of_passes = {16, 100, 500, 2000};

}  // namespace

Deadline Estimates::within(sweep::Seconds time) const {
  const sweep::Searches& searches = scheduler_.searches;
  return searches.deadline.not_after(Deadline(searches.now()).later_by(time).end());
}

// ---- one set of bounds

// Uses the check's own offer instead of `offer_`, since a setting such as `leave_out` makes a new
// subject.
void Estimates::simulate(const Check& check, const sweep::Bounds& bounds, const Deadline& end) {
  Check open = check;
  std::erase_if(open.properties.names, [&](std::string_view name) {
    return scheduler_.searches.closed.contains(std::string(name));
  });
  const sweep::Offer::Runs runs = sweep::offer_of(check).take_runs(open, end);
  Tried& tried = tried_.at(bounds);
  tried.violated = runs.violated;
  if (!tried.violated.empty()) tried.least = plan_.lowered(bounds, runs.least);
  if (runs.clean > tried.clean_runs) tried.clean_check = check;
  tried.clean_runs = std::max(tried.clean_runs, runs.clean);
  tried.is_conclusive |= runs.are_conclusive;
}

// Raises the settings that the program asks for, and returns whether there were any. Only directed
// runs use these values: their long delays need them, but proofs would just get slower.
bool Estimates::raises_settings(const Check& check) {
  sweep::Assignments asked = sweep::offer_of(check).asked_settings(check);
  std::erase_if(asked, [&](const auto& one) {
    return scheduler_.searches.target.fixed.contains(one.first) ||
           sweep::has_key(plan_.varied, one.first);
  });
  raised_ = sweep::with_changes(std::move(raised_), asked);
  return !asked.empty();
}

// Takes up to `runs` runs within the bounds. Errors of the rules only mark the bounds as refused,
// because the exhaustive searches report them.
Estimates::Result Estimates::probe(const sweep::Bounds& bounds, int runs, const Deadline& end) {
  const sweep::Target& target = scheduler_.searches.target;
  Tried& tried = tried_[bounds];
  const auto is_open = [&] {
    return tried.violated.empty() && !tried.is_refused && tried.clean_runs < runs;
  };
  for (bool may_try = true; may_try && is_open() && !end.is_reached();) {
    may_try = false;
    tried.settings = sweep::with_changes(plan_.settings_of(bounds, target), raised_);
    tried.settings.emplace_back(directed_runs_key, std::to_string(runs));
    offer_.limit_preparation(end);
    std::optional<Check> check;
    try {
      simulate(check.emplace(target.check_with(tried.settings)), bounds, end);
    } catch (const kit::RuleFault&) {
      may_try = check && raises_settings(*check);
      tried.is_refused = !may_try;
    } catch (const kit::Refusal&) {
      tried.is_refused = true;
    }
  }
  // Find the violation again within its least bounds, so that its command and its gate use these.
  if (tried.least && *tried.least != bounds) probe(*tried.least, runs, end);
  if (is_violated_within(bounds)) return Result::violated;
  return tried.is_refused ? Result::refused : is_open() ? Result::out_of_time : Result::clean;
}

// ---- one axis

// Returns the lowest position above the base that is violated or refused, or else one past the
// last.
std::size_t Estimates::first_obstacle(const sweep::Bounds& base, const sweep::Axis& axis) const {
  std::size_t position = base.position_on(axis) + 1;
  for (; position <= axis.last_position(); ++position) {
    const auto one = tried_.find(base.with(axis, position));
    if ((one != tried_.end() && one->second.is_refused) ||
        is_violated_within(base.with(axis, position)))
      break;
  }
  return position;
}

// Narrows the gap between the highest clean value and the lowest violated one. It approaches from
// below, because long waits make many new local states and are slow.
void Estimates::narrow(const sweep::Bounds& base, const sweep::Axis& axis, int runs,
                       const Deadline& end) {
  std::size_t low = base.position_on(axis);
  std::size_t high = first_obstacle(base, axis);
  const auto try_position = [&](std::size_t position) {
    const Result result = probe(base.with(axis, position), runs, end);
    if (result == Result::clean) low = position;
    if (result == Result::out_of_time) low = high;
    if (result == Result::clean || result == Result::out_of_time) return;
    high = first_obstacle(base, axis);
    // If the violation lies below a value that seemed clean, start again from the base.
    if (low >= high) low = base.position_on(axis);
  };
  if (high > low + 1 && tried_.contains(base.with(axis, high - 1))) {
    for (std::size_t step = 1; low + step < high; step *= 2) try_position(high - step);
  }
  constexpr std::size_t step_max = 32;
  for (std::size_t step = 1; low + step < high && step <= step_max; step *= 2) {
    try_position(low + step);
  }
  if (high > axis.last_position() && low + 1 < high) try_position(axis.last_position());
  while (low + 1 < high) try_position(std::min((low + high) / 2, 2 * low + 1));
}

// ---- all axes

void Estimates::seek(const sweep::Bounds& base, std::span<const sweep::Bounds> others,
                     std::span<const sweep::Axis* const> axes, sweep::Seconds time_max) {
  const Deadline end = within(time_max);
  for (const int runs : runs_of_passes) {
    std::size_t left = 1 + axes.size() + others.size();
    const auto share = [&] { return within(end.left() * sweep::schedule::share_among(left--)); };
    // A bug that needs no delay shows in many runs, so fewer are enough than at the edge of a
    // margin.
    const int fewer = std::max(runs / 4, runs_of_passes[0]);
    const Result result = probe(base, axes.empty() && others.empty() ? runs : fewer, share());
    if (result == Result::violated || result == Result::refused) break;
    for (const sweep::Axis* axis : axes) narrow(base, *axis, runs, share());
    for (const sweep::Bounds& bounds : others) probe(bounds, fewer, share());
  }
  take_traces();
}

void Estimates::sample(const sweep::Bounds& bounds, sweep::Seconds time_max) {
  constexpr int runs = 200;
  probe(bounds, runs, within(time_max));
  take_traces();
}

bool Estimates::is_violated_within(const sweep::Bounds& bounds) const {
  return violations_.within(bounds) != nullptr || std::ranges::any_of(tried_, [&](const auto& one) {
           return one.second.least && bounds.includes(*one.second.least);
         });
}

// Shortening a run and confirming it in new processes costs more than finding it. So only the
// violations with the lowest bounds get a trace, from a hunt that the user can repeat.
void Estimates::take_traces() try {
  std::vector<sweep::Bounds> least;
  for (const auto& one : tried_) {
    const std::optional<sweep::Bounds>& needed = one.second.least;
    if (!needed || violations_.within(*needed) != nullptr) continue;
    const auto is_lower = [&](const auto& other) {
      const std::optional<sweep::Bounds>& its = other.second.least;
      return its && needed->includes(*its) && (its != needed || other.first < one.first);
    };
    if (std::ranges::none_of(tried_, is_lower)) least.push_back(one.first);
  }
  auto left = std::ssize(least) + 1;
  for (const sweep::Bounds& bounds : least) {
    const Tried& tried = tried_.at(bounds);
    const sweep::Seconds time_max = scheduler_.time_left() / left--;
    if (time_max == sweep::Seconds()) return;
    (void)kit::fault_in([&] {
      sweep::Attempt hunt =
          scheduler_.searches.run({tried.settings, Method::hunt, time_max, {}, tried.violated});
      if (hunt.violated() != nullptr) violations_.add(bounds, std::move(hunt));
    });
  }
} catch (const WorkStopped&) {
  // `is_violated_within` still knows the violations without a trace, so the verdict heeds them.
}

int Estimates::clean_runs(const sweep::Bounds& bounds) const {
  const auto one = tried_.find(bounds);
  if (one == tried_.end() || is_violated_within(bounds)) return 0;
  const Tried& tried = one->second;
  const bool counts = tried.is_conclusive && !tried.is_refused;
  return counts && tried.clean_runs >= runs_of_passes[0] ? tried.clean_runs : 0;
}

sweep::Attempt Estimates::clean_hunt(const sweep::Bounds& bounds) const {
  SCRUTINEER_REQUIRES(clean_runs(bounds) > 0);
  sweep::Attempt hunt{plan_.settings_of(bounds, scheduler_.searches.target),
                      *tried_.at(bounds).clean_check};
  hunt.check.method = Method::hunt;
  Settings& settings = hunt.check.settings;
  settings.set(setting_named(settings.table(), directed_runs_key),
               std::min(clean_runs(bounds), directed_runs_of_gate));
  return hunt;
}

}  // namespace scrutineer::node
