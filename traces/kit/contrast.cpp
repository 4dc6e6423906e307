#include "traces/kit/contrast.h"

#include <utility>

#include <fmt/format.h>

#include "checks/protocols/kit_subject.h"
#include "traces/explain/rerun.h"
#include "traces/kit/phrases.h"

namespace scrutineer::served {

void add_contrast(const Settings& settings, std::string_view property, const Slice& slice,
                  Explained& explained) {
  const Phrases& phrases = settings.services->phrases();
  const scrutineer::Settings right = phrases.right(settings.values);
  std::vector<const Setting*> rows;  // whose rules are broken
  std::vector<BrokenRule> rules;
  const auto settings_with = [&](const RulePlaces& places) {
    scrutineer::Settings values = settings.values;
    for (const std::size_t k : places) values.set(*rows[k], right.get(*rows[k]));
    return with_values(settings, values);
  };
  for (const Setting& row : right.table()) {
    if (right.get(row) == settings.values.get(row)) continue;
    rows.push_back(&row);
    if (have_same_layout(settings, settings_with({rows.size() - 1}))) {
      rules.push_back(phrases.broken(row, settings.values, right));
    } else {
      rows.pop_back();
    }
  }
  const auto rules_with = [&](const RulePlaces& places) -> OtherRules {
    const Settings there = settings_with(places);
    const auto told = [&phrases, &settings, there](const State& state) {
      return phrases.comparable(settings, there, state);
    };
    return {trial_of(there, property),
            [told](const State& here, const State& other) { return told(here) == told(other); },
            [&phrases, there](const State& before, const Action& action) {
              return phrases.falls_away(there, before, action);
            }};
  };
  Explanation& explanation = explained.explanation;
  const Blame blame = blame_for(slice.path, rows.size(), rules_with);
  if (blame.is_allowed) {
    for (Sentence& one : phrases.allowance(property, rows.empty())) {
      explanation.proof.push_back(std::move(one));
    }
  }
  const RulePlaces repair = blame.repair();
  if (repair.empty()) return;
  const Settings there = settings_with(repair);
  const Rerun run = rerun(rules_with(repair), slice.path);
  if (run.differs_at == 0) {  // it is the property that asks for the guard
    explanation.proof.push_back(
        {fmt::format("With {}, all of it is possible, and the property is true.",
                     repair_text(rules, repair)),
         {}});
    return;
  }
  explanation.broken_rule = blame_text(rules, blame, slice.numbers[run.differs_at]);
  explanation.blamed = blamed_keys(rules, blame);
  Contrast& contrast = explanation.contrast.emplace();
  contrast.guard = names_text(rules, repair);
  contrast.step = slice.numbers[run.differs_at];
  for (const auto& step : run.path.steps) {
    contrast.actions.push_back(describe(step.first, there));
  }
  const Fork fork{settings, there, slice, run, property};
  Citations cite(&slice.numbers);
  contrast.difference =
      fmt::format("With {}, {}.", repair_text(rules, repair), phrases.difference(fork, cite));
  contrast.consequence = phrases.consequence(fork, cite);
  explained.passing = PassingRun{there, {run.path}};
}

}  // namespace scrutineer::served
