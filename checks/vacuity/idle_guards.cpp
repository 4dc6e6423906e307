// Guards that are off and make no difference within the bounds.
//
// A broken rule that is never put to the test proves nothing by holding: without a crash it does
// not matter whether a vote survives one. So the rules with the guard off run beside the rules with
// the guard on (`twins.h`).
//
// Rejected: asking in the check's own search. Its reductions drop just the messages that would tell
// (a reply does nothing where nobody heeds it), and every check would pay.
#include <algorithm>

#include <fmt/format.h>

#include "checks/liveness/futures.h"
#include "checks/vacuity/small_searches.h"
#include "checks/vacuity/twins.h"
#include "checks/vacuity/vacuity.h"
#include "model/reduction/relative_terms.h"
#include "traces/judge.h"

namespace scrutineer::served {
namespace {

using Values = scrutineer::Settings;
using GuardRows = std::vector<const Setting*>;

// How far twins are compared. Counts, not times, so that every run has the same answer.
struct GuardBudget {
  std::size_t turns_divisor;  // of the turns that the tables of a check may take
  std::uint64_t representatives;
  std::size_t pairs;  // plain ones, where the search of representatives has no answer
};
constexpr GuardBudget long_look = {1, 1'000'000, 30'000};
constexpr GuardBudget short_look = {32, 20'000, 3'000};
constexpr std::size_t first_pairs = 300;  // most guards show their effect there, without tables

GuardRows guards_off(const Values& values) {
  GuardRows off;
  for (const Setting& setting : values.table()) {
    const bool is_guard = setting.key.starts_with(guard_prefix);
    if (is_guard && values.get(setting) != setting.usual) off.push_back(&setting);
  }
  return off;
}

Values with_guards_on(Values values, const GuardRows& guards) {
  for (const Setting* guard : guards) values.set(*guard, guard->usual);
  return values;
}

class Inquiry {
 public:
  explicit Inquiry(const GuardQuestion& question)
      : question_(question), asked_(question.properties) {
    for (const LivenessQuestion& one : asked_.liveness) asked_.names.emplace_back(one.goal);
  }

  std::vector<Remark> run() const {
    const Values& values = question_.values;
    const GuardRows off = guards_off(values);
    const GuardBudget& budget = is_worth_long_look(off) ? long_look : short_look;
    std::vector<Likeness> found;
    GuardRows idle;
    for (const Setting* guard : off) {
      found.push_back(tested(*guard) ? Likeness::different : likeness(values, {guard}, budget));
      if (found.back() == Likeness::alike) idle.push_back(guard);
    }
    // One guard may hide another: then neither makes a difference alone, and both do together.
    const bool may_hide = idle.size() > 1 && likeness(values, idle, budget) != Likeness::alike;
    std::vector<Remark> remarks;
    for (std::size_t k = 0; k < off.size(); ++k) {
      GuardRows others = idle;
      if (may_hide && std::erase(others, off[k]) == 1) {
        found[k] = likeness(with_guards_on(values, others), {off[k]}, budget);
      }
      // A counterexample may need only one of two faults, such as a lost term and a lost vote.
      others = off;
      std::erase(others, off[k]);
      if (found[k] != Likeness::different && !question_.traces.empty() && !others.empty() &&
          likeness(with_guards_on(values, others), {off[k]}, budget) == Likeness::different) {
        continue;
      }
      Remark remark = remark_on(*off[k], found[k]);
      if (!remark.text.empty()) remarks.push_back(std::move(remark));
    }
    return remarks;
  }

 private:
  // Only a green verdict rests on the answer. A search for loops needs no tables, and those of
  // interpreted twins would take a hundred times as long as that search.
  [[nodiscard]] bool is_worth_long_look(const GuardRows& off) const {
    const auto is_allowed = [&](const Setting* guard) {
      return question_.allowed.contains(std::string(guard->key.substr(guard_prefix.size())));
    };
    const bool is_of_loops = !question_.properties.has_search() &&
                             std::ranges::all_of(asked_.liveness, &LivenessQuestion::is_of_end);
    return question_.holds && !std::ranges::all_of(off, is_allowed) &&
           !(is_of_loops && !question_.rulebook.described.file.empty());
  }

  [[nodiscard]] std::optional<std::string> tested(const Setting& guard) const {
    const auto& tested_guard = question_.rulebook.described.tested_guard;
    return tested_guard ? tested_guard(question_.values, guard.key) : std::nullopt;
  }

  // Its text is empty where there is nothing to say.
  [[nodiscard]] Remark remark_on(const Setting& guard, Likeness found) const {
    const Values& values = question_.values;
    const std::string name(guard.key.substr(guard_prefix.size()));
    const std::string is_off = fmt::format(
        "{} is {}", name, guard.type == SettingType::boolean ? "off" : value_text(guard, values));
    const std::string told = tested(guard).value_or("");
    if (!told.empty()) return {name, is_off + ", " + told};
    if (found == Likeness::different) {
      const std::string needed = bounds_of_known_violation(guard);
      if (needed.empty()) return {};
      return {name, is_off + " and no property is violated: the known violation needs " + needed};
    }
    if (found == Likeness::unknown || !question_.is_exhausted) {
      const auto* const stop = question_.stop_requested;
      return {.subject = name,
              .text = is_off + " and was not seen to matter",
              .is_cut_short = question_.holds && stop != nullptr && stop->load()};
    }
    std::string advice = advice_on(guard);
    if (!advice.empty()) return {name, is_off + " and cannot matter: " + advice, true};
    const int terms = kit::max_term_of(searched(values));
    advice = terms == kit::max_term_of(values) ? "within these bounds"
                                               : fmt::format("in the first {} terms", terms);
    return {name, is_off + " and cannot matter " + advice, true};
  }

  // The configuration whose behaviours the check is about. Where there are any number of terms, the
  // twins get as many as the tables of that search have.
  [[nodiscard]] Values searched(Values values) const {
    const int terms = std::min(kit::terms_for_span(kit::span_of(values)), kit::terms_max);
    bool has_any_terms = kit::has_relative_terms(values);
    if (!question_.properties.has_search()) {
      const LivenessQuestion& future = asked_.liveness.front();
      has_any_terms = has_any_terms || future.is_of_end();
      if (future.is_of_end()) values = for_loops(values, future);
      // Before a trap messages are lost, which lets those behind them in a queue overtake.
      const bool loses_from_queues = !future.is_of_end() && kit::bounds_of(values).has_queues();
      if (loses_from_queues) assign_text(values, "network", "duplicating");
      // The way out of a trap may need later terms than the way in.
      const bool has_trap = !future.is_of_end() && !question_.traces.empty();
      if (has_trap && !has_any_terms && kit::max_term_of(values) > 0) {
        return kit::with_last_term(values, std::min(kit::max_term_of(values) + 2, kit::terms_max));
      }
    }
    return has_any_terms ? kit::with_last_term(values, terms) : values;
  }

  [[nodiscard]] std::vector<Way> ways_in(const Settings& settings) const {
    std::vector<Way> ways;
    for (const std::vector<std::string>& actions : question_.traces) {
      try {
        const Path<Model> path = path_after(Model(settings), actions);
        ways.emplace_back();
        for (const auto& step : path.steps) ways.back().push_back(step.first);
      } catch (const TraceRejected&) {
        // A trace is only a hint, and these settings do not have it.
      }
    }
    return ways;
  }

  // Compares the rules under these values with the rules that have these guards on as well.
  [[nodiscard]] Likeness likeness(const Values& values, const GuardRows& guards,
                                  const GuardBudget& budget) const {
    const Rulebook& rulebook = question_.rulebook;
    const Settings off = rulebook.configured(searched(values), asked_.names);
    const Settings on = with_values(off, with_guards_on(off.values, guards));
    if (!have_same_layout(off, on)) return Likeness::different;
    // Premises are asked too: a guard that decides whether a property says anything matters.
    const Twins twins{{*off.machine, rulebook.chosen(asked_, off)},
                      {*on.machine, rulebook.chosen(asked_, on)},
                      question_.stop_requested};
    const Likeness near = compare(twins, first_pairs, ways_in(off));
    const auto* const stop = question_.stop_requested;
    if (near != Likeness::unknown || (stop != nullptr && stop->load())) return near;
    if (!question_.may_make_tables) return compare(twins, budget.pairs);
    const Parting parting =
        find_parting(twins, off.rules->turns_max() / budget.turns_divisor, budget.representatives);
    return parting.is_impossible ? Likeness::alike : compare(twins, budget.pairs, parting.ways);
  }

  // The variant of a known bug that has this guard as it is here, and all others on; or null.
  [[nodiscard]] const Variant* variant_without(const Setting& guard) const {
    for (const Variant& one : question_.subject.variants) {
      const bool is_known_bug = !one.family.empty() || !one.violated.empty();
      if (is_known_bug && guards_off(one.settings) == GuardRows{&guard} &&
          one.settings.get(guard) == question_.values.get(guard)) {
        return &one;
      }
    }
    return nullptr;
  }

  // A variant has the smallest bounds that are known to show its bug.
  [[nodiscard]] std::vector<SettingChange> bounds_of(const Variant& variant) const {
    std::vector<SettingChange> changes;
    for (const std::string_view key : {"max_crashes", "max_term", "servers"}) {
      const Setting* const row = find_setting(question_.values.table(), key);
      const int more = row == nullptr ? 0 : variant.settings.get(*row) - question_.values.get(*row);
      if (more > 0) add_raised(question_.values, key, more, changes);
    }
    return changes;
  }

  [[nodiscard]] std::string bounds_of_known_violation(const Setting& guard) const {
    const Variant* const known = variant_without(guard);
    const bool holds_here = known != nullptr && question_.holds &&
                            std::ranges::count(question_.holding, known->violated) > 0;
    return holds_here ? values_text(bounds_of(*known)) : "";
  }

  // Says what to set so that this guard matters; empty if nothing is found that helps.
  [[nodiscard]] std::string advice_on(const Setting& guard) const {
    const Values& values = question_.values;
    std::vector<SettingChange> changes;
    if (!is_in_use(guard, values)) add_raised(values, guard.belongs_to, 1, changes);
    if (const Variant* const known = variant_without(guard)) {
      for (const SettingChange& one : bounds_of(*known)) changes.push_back(one);
      for (const std::string_view key : {"network", "timeouts"}) {
        const Setting* const row = find_setting(values.table(), key);
        if (row == nullptr || values.get(*row) == known->settings.get(*row)) continue;
        changes.push_back({row, known->settings.get(*row)});
      }
    }
    for (const std::string_view bound : {"max_crashes", "max_term", "servers", "max_cuts"}) {
      add_raised(values, bound, 1, changes);
    }
    const auto matters = [&](const Values& next) {
      try {
        if (likeness(next, {&guard}, short_look) != Likeness::different) return false;
        question_.subject.require_supported(next);
        return true;
      } catch (const SettingError&) {
        return false;  // the protocol refuses these settings
      }
    };
    return advice_text(values, fewest_changes(values, changes, matters));
  }

  const GuardQuestion& question_;
  PropertyChoice asked_;  // with the goals of questions about progress among its names
};

}  // namespace

std::vector<Remark> remarks_on_guards(const GuardQuestion& question) {
  return Inquiry(question).run();
}

}  // namespace scrutineer::served
