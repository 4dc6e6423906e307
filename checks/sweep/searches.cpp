#include "checks/sweep/searches.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/check.h"
#include "checks/cover/cover_check.h"
#include "checks/protocols/kit_subject.h"
#include "model/user_text.h"
#include "programs/checked_program.h"
#include "programs/properties/view_properties.h"
#include "properties/ready_premises.h"

namespace scrutineer::sweep {
namespace {

const served::Rulebook& rulebook_of(const Check& check) {
  return static_cast<const served::KitSubject&>(*check.protocol).rulebook();
}

}  // namespace

bool is_for_cover(const Check& check) {
  if (!check.protocol->obstacle_to_cover(check.settings, check.properties).empty()) return false;
  const served::Settings here =
      rulebook_of(check).configured(check.settings, check.properties.names);
  return cover::is_promising(*here.machine, rulebook_of(check).chosen(check.properties, here));
}

bool shows_elections(const Check& check) {
  const std::vector<std::string_view> members = ready_members_in(
      *rulebook_of(check).configured(check.settings, check.properties.names).rules);
  return std::ranges::count(members, "role") > 0 && std::ranges::count(members, "term") > 0;
}

const CheckedProperty* Attempt::violated() const {
  const CheckedProperty* found = nullptr;
  for (const CheckedProperty& one : outcome.properties) {
    if (one.verdict != PropertyVerdict::violated) continue;
    if (found == nullptr || (one.stops_search && !found->stops_search)) found = &one;
  }
  return found;
}

Seconds Searches::time_left() const {
  const std::atomic<bool>* const stop = options_.search.stop_requested;
  if (stop != nullptr && stop->load()) return {};
  return std::max(Seconds(end_ - Clock::now()), Seconds());
}

CheckOptions Searches::options_for(Seconds time_max) const {
  CheckOptions options = options_;
  options.search.limits.time_max =
      std::chrono::ceil<std::chrono::milliseconds>(std::min(time_max, time_left()));
  return options;
}

void Searches::raise_if_asked(const Check& check) const {
  const auto& program = rulebook_of(check).described.program;
  if (program == nullptr || !may_raise || time_left() == Seconds()) return;
  Raised raised;
  for (const auto& [key, least] : program->program_for(check.settings)->asked_values()) {
    const Setting* const row = find_setting(program->own_settings(), key);
    if (row == nullptr || row->type != SettingType::integer || kept.contains(key)) continue;
    const int value = std::min(least, row->max);
    if (value > check.settings[key]) raised.settings.emplace_back(key, std::to_string(value));
  }
  if (!raised.settings.empty()) throw std::move(raised);
}

CheckOutcome Searches::outcome_of(Check& check, const CheckOptions& options, bool needs_premises) {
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

Attempt Searches::run(const Assignments& settings, Method method, Seconds time_max,
                      std::optional<std::uint64_t> states_max, const std::string& only) const {
  const Clock::time_point begin = Clock::now();
  Attempt attempt{settings, target.check_with(settings), {}};
  Check& check = attempt.check;
  std::erase_if(check.properties.names, [&](std::string_view name) {
    if (name == only) return false;
    return closed.contains(std::string(name)) || (!only.empty() && name != node::no_panic);
  });
  // The properties are no longer the defaults, so nobody should miss one of them.
  check.properties.companions_stop |= !only.empty() || !closed.empty();
  check.method = method == Method::cover && !is_for_cover(check) ? Method::check : method;
  CheckOptions options = options_for(time_max).left_since(begin);
  options.search.limits.states_max = states_max;
  options.search.on_progress = [&](const Progress& progress) {
    show_(text_of(settings), check.method, progress);
  };
  check.limits = options.search.limits;
  try {
    attempt.outcome = outcome_of(check, options, only.empty());
  } catch (const kit::RuleFault&) {
    if (only.empty()) raise_if_asked(check);
    throw;
  }
  if (only.empty() && attempt.violated() == nullptr) raise_if_asked(check);
  attempt.outcome.seconds = Seconds(Clock::now() - begin).count();
  return attempt;
}

std::string text_of(const Assignments& settings) {
  std::vector<std::string> parts;
  for (const auto& [key, value] : settings) parts.push_back(fmt::format("{} {}", key, value));
  return printable(fmt::format("{}", fmt::join(parts, ", ")));
}

}  // namespace scrutineer::sweep
