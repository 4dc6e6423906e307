#include "programs/sweep/estimates.h"

#include <algorithm>
#include <array>
#include <utility>

#include "checks/sweep/offer.h"
#include "model/contract.h"
#include "programs/directed/directed_hunt.h"
#include "programs/properties/lease_properties.h"

namespace scrutineer::node {
namespace {

constexpr std::array runs_of_passes = {16, 100, 500, 2000};
// The runs on a rung may take so many times its even share of the time, since most need far less.
constexpr double shares_of_probe = 2;

}  // namespace

bool Estimates::fits(const sweep::Ladder& ladder) const {
  return std::ranges::equal(ladder.axes, ladder_.axes, {}, &sweep::Axis::key, &sweep::Axis::key) &&
         ladder.guessed == ladder_.guessed;
}

Deadline Estimates::within(sweep::Seconds time) const {
  const sweep::Searches& searches = scheduler_.searches;
  return searches.deadline.not_after(Deadline(searches.now()).later_by(time).end());
}

// ---- one rung

void Estimates::play(const Check& check, const Deadline& end, Tried& tried) const {
  PropertyChoice choice = check.properties;
  std::erase_if(choice.names, [&](std::string_view name) {
    return asks_for_handover(name) || scheduler_.searches.closed.contains(std::string(name));
  });
  SearchOptions options;
  options.limits.memory_bytes_max = program_->copies().memory_bytes_max;
  program_->with_all_words(check.settings, options, [&] {
    const auto here = check.protocol->rulebook()->configured(check.settings, choice.names);
    const DirectedHunt hunt(*program_, here, here.machine->initial(), choice, options, end, false);
    for (const auto& one : hunt.found) {
      if (one.verdict == PropertyVerdict::violated) tried.fallen = one.name;
    }
    if (hunt.runs > tried.clean_runs) tried.clean_check = check;
    tried.clean_runs = std::max(tried.clean_runs, hunt.runs);
    tried.is_telling |= hunt.is_telling;
  });
}

// Long delays may need a longer memory than the proofs do, which would only make those dearer.
bool Estimates::raises_settings(const Check& check) {
  sweep::Assignments asked = sweep::offer_of(check).asked_settings(check);
  std::erase_if(asked, [&](const auto& one) {
    return scheduler_.searches.target.fixed.contains(one.first) ||
           sweep::has_key(ladder_.varied, one.first);
  });
  raised_ = sweep::with_changes(std::move(raised_), asked);
  return !asked.empty();
}

// What the rules refuse here is left to the exhaustive searches, which report it.
Estimates::Result Estimates::probe(const sweep::Rung& rung, int runs, const Deadline& end) {
  const sweep::Target& target = scheduler_.searches.target;
  Tried& tried = tried_[rung];
  const auto is_open = [&] {
    return tried.fallen.empty() && !tried.is_refused && tried.clean_runs < runs;
  };
  for (bool may_try = true; may_try && is_open() && !end.is_reached();) {
    may_try = false;
    tried.settings = sweep::with_changes(ladder_.settings_of(rung, target), raised_);
    tried.settings.emplace_back(directed_runs_key, std::to_string(runs));
    program_->copies().walks_end = end;
    std::optional<Check> check;
    try {
      play(check.emplace(target.check_with(tried.settings)), end, tried);
    } catch (const kit::RuleFault&) {
      may_try = check && raises_settings(*check);
      tried.is_refused = !may_try;
    } catch (const kit::Refusal&) {
      tried.is_refused = true;
    }
  }
  if (!tried.fallen.empty()) return Result::fallen;
  return tried.is_refused ? Result::refused : is_open() ? Result::late : Result::clean;
}

// ---- one bound

// The least place above the base that has fallen or was refused; else the one after the last.
std::size_t Estimates::first_obstacle(const sweep::Rung& base, const sweep::Axis& axis) const {
  std::size_t place = base.place_on(axis) + 1;
  for (; place <= axis.last_place(); ++place) {
    const auto one = tried_.find(base.with(axis, place));
    if (one != tried_.end() && (one->second.is_refused || !one->second.fallen.empty())) break;
  }
  return place;
}

// Long waits bring many new local states, so the values rise from below.
void Estimates::narrow(const sweep::Rung& base, const sweep::Axis& axis, int runs,
                       const Deadline& end) {
  std::size_t low = base.place_on(axis);
  std::size_t high = first_obstacle(base, axis);
  const auto try_place = [&](std::size_t place) {
    const Result result = probe(base.with(axis, place), runs, end);
    if (result == Result::clean) low = place;
    if (result == Result::late) low = high;
    if (result == Result::fallen || result == Result::refused) high = place;
  };
  if (high > low + 1 && tried_.contains(base.with(axis, high - 1))) {
    for (std::size_t step = 1; low + step < high; step *= 2) try_place(high - step);
  }
  constexpr std::size_t step_max = 32;
  for (std::size_t step = 1; low + step < high && step <= step_max; step *= 2) {
    try_place(low + step);
  }
  if (high > axis.last_place() && low + 1 < high) try_place(axis.last_place());
  while (low + 1 < high) try_place(std::min((low + high) / 2, 2 * low + 1));
}

// ---- all of them

void Estimates::seek(const sweep::Rung& base, std::span<const sweep::Rung> others,
                     std::span<const sweep::Axis* const> axes, sweep::Seconds time_max) {
  const Deadline end = within(time_max);
  for (const int runs : runs_of_passes) {
    auto left = static_cast<double>(1 + axes.size() + others.size());
    const auto share = [&] { return within(end.left() * std::min(shares_of_probe / left--, 1.0)); };
    // A plain bug shows in far more runs than the last tick of a margin does.
    const int fewer = std::max(runs / 4, runs_of_passes[0]);
    const Result result = probe(base, axes.empty() && others.empty() ? runs : fewer, share());
    if (result == Result::fallen || result == Result::refused) break;
    for (const sweep::Axis* axis : axes) narrow(base, *axis, runs, share());
    for (const sweep::Rung& rung : others) probe(rung, fewer, share());
  }
  take_traces();
}

std::size_t Estimates::falls_within(const sweep::Rung& rung) const {
  return static_cast<std::size_t>(std::ranges::count_if(tried_, [&](const auto& one) {
    return !one.second.fallen.empty() && rung.includes(one.first);
  }));
}

// To shorten a run and to confirm it in new processes costs more than to find it. So only the least
// rungs get the hunt that the user can repeat.
void Estimates::take_traces() {
  std::vector<sweep::Rung> least;
  for (const auto& [rung, tried] : tried_) {
    const bool is_new = !tried.fallen.empty() && !violations_.contains(rung);
    if (is_new && falls_within(rung) == 1) least.push_back(rung);
  }
  auto left = std::ssize(least) + 1;
  for (const sweep::Rung& rung : least) {
    const Tried& tried = tried_.at(rung);
    const sweep::Seconds time_max = scheduler_.time_left() / left--;
    if (time_max == sweep::Seconds()) return;
    (void)kit::fault_in([&] {
      sweep::Attempt hunt =
          scheduler_.searches.run({tried.settings, Method::hunt, time_max, {}, tried.fallen});
      if (hunt.violated() != nullptr) violations_.emplace(rung, std::move(hunt));
    });
  }
}

int Estimates::clean_runs(const sweep::Rung& rung) const {
  const auto one = tried_.find(rung);
  if (one == tried_.end() || falls_within(rung) > 0) return 0;
  const Tried& tried = one->second;
  const bool counts = tried.is_telling && !tried.is_refused;
  return counts && tried.clean_runs >= runs_of_passes[0] ? tried.clean_runs : 0;
}

sweep::Attempt Estimates::clean_hunt(const sweep::Rung& rung) const {
  SCRUTINEER_REQUIRES(clean_runs(rung) > 0);
  sweep::Attempt hunt{ladder_.settings_of(rung, scheduler_.searches.target),
                      *tried_.at(rung).clean_check};
  hunt.check.method = Method::hunt;
  Settings& settings = hunt.check.settings;
  settings.set(setting_named(settings.table(), directed_runs_key),
               std::min(clean_runs(rung), directed_runs_of_gate));
  return hunt;
}

}  // namespace scrutineer::node
