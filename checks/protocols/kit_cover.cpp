// The covering search of a kit protocol, and who decides what the cover only suspects: first a
// hunt, then the exact search, both in the user's network.
#include <algorithm>
#include <chrono>

#include <fmt/format.h>

#include "checks/cover/cover_check.h"
#include "checks/protocols/kit_subject.h"
#include "checks/safety/thresholds.h"
#include "explorer/work_clock.h"

namespace scrutineer::served {
namespace {

// Keeps the chosen properties and premises that have these names.
PropertyChoice narrowed(PropertyChoice choice, const std::vector<std::string>& names) {
  const auto is_other = [&](std::string_view one) { return std::ranges::count(names, one) == 0; };
  std::erase_if(choice.names, is_other);
  std::erase_if(choice.witnesses, is_other);
  return choice;
}

void take_decided(CheckOutcome& outcome, const std::vector<CheckedProperty>& others) {
  for (const CheckedProperty& other : others) {
    if (other.verdict == PropertyVerdict::undecided) continue;
    *std::ranges::find(outcome.properties, other.name, &CheckedProperty::name) = other;
    std::erase(outcome.cover->suspected, other.name);
  }
}

bool ends_search(const CheckedProperty& one) {
  return one.verdict == PropertyVerdict::violated && one.stops_search;
}

CheckOptions with_states_max(CheckOptions options, std::uint64_t most) {
  auto& states_max = options.search.limits.states_max;
  states_max = std::min(states_max.value_or(most), most);
  return options;
}

}  // namespace

std::string KitSubject::obstacle_to_cover(const Values& values,
                                          const PropertyChoice& choice) const {
  if (!choice.liveness.empty()) {
    return fmt::format("'{}' is a question about liveness", choice.liveness.front().name());
  }
  if (kit::has_relative_terms(values)) return "terms is relative";
  if (leaves_states_out) return "a constraint leaves states out";
  if (std::string why = obstacle_in_rules(values); !why.empty()) return why;
  PropertyChoice asked = choice;
  asked.witnesses.clear();
  for (const auto& one : rulebook_.chosen(asked, rulebook_.configured(values, choice.names))) {
    if (!one.reads_messages || one.kind == PropertyKind::reachable) continue;
    return one.name + " speaks of messages in flight, and a cover has more of them than any run";
  }
  return "";
}

CheckOutcome KitSubject::cover(const Values& values, const PropertyChoice& choice,
                               const CheckOptions& options, const ReductionNames& in_force) const {
  const auto begin = WorkClock::now();
  const served::Settings here = rulebook_.configured(values, choice.names_and_witnesses());
  const Path<Model> way = path_after(Model(here), start_);
  const auto exactly = [&](const CoverSummary& cover) {
    CheckOutcome exact = KitSubject::check(values, choice, options.left_since(begin), in_force);
    exact.cover = cover;
    return exact;
  };
  Outcome<kit::ReadableModel> found;
  try {
    found =
        cover::check(here.machine->with(here.machine->bounds(), end_of(way)),
                     rulebook_.chosen(choice, here), options, has_reduction(in_force, "symmetry"));
  } catch (const kit::RuleFault&) {
    if (has_stale_rules(values)) throw;
    return exactly({.suspected = {"a rule that fails"}});
  }
  auto checked = with_traces(here, way, std::move(found.properties));
  CheckOutcome outcome{static_cast<OutcomeSummary&&>(found), std::move(checked)};
  outcome.tables = {TableSummary::Form::none, 0, 0, false, "the cover needs none"};
  for (const std::string& one : in_force) {
    if (one != "symmetry") outcome.switched_off.push_back({one, "the cover keeps all messages"});
  }

  std::vector<std::string>& suspected = outcome.cover->suspected;
  const auto has_ended = [&] {
    return !options.search.continue_after_violation &&
           std::ranges::any_of(outcome.properties, ends_search);
  };
  const bool was_given_up = outcome.stop == StopReason::violation && !suspected.empty();
  if (!suspected.empty() && !has_ended() && outcome.stop != StopReason::witnessed) {
    const CheckOptions brief =
        with_states_max(options.left_since(begin), threshold::states_of_hunt);
    take_decided(outcome,
                 KitSubject::hunt(values, narrowed(choice, suspected), brief.search).properties);
    if (!has_ended() && (was_given_up || !suspected.empty())) {
      if (suspected.empty()) suspected.emplace_back("what comes after a violation");
      return exactly(*outcome.cover);
    }
  }
  suspected.clear();
  if (!has_ended() || !options.has_traces) return outcome;

  // Most counterexamples are so short that a search without tables soon has a shortest one.
  CheckOptions brief = with_states_max(options.left_since(begin), threshold::states_for_shortest);
  brief.closure_rows_max = brief.table_rows_max = 0;
  brief.guesses = false;
  const std::string violated = std::ranges::find_if(outcome.properties, ends_search)->name;
  const CheckOutcome shorter = KitSubject::check(values, narrowed(choice, {violated}), brief, {});
  if (shorter.verdict == Verdict::violated) take_decided(outcome, shorter.properties);
  return outcome;
}

}  // namespace scrutineer::served
