// The prose of every variant, and of a handful of counterexamples with settings of their own, word
// by word: tests/golden/prose/NAME.txt.
#include <doctest/doctest.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <map>
#include <set>
#include <sstream>

#include "checks/protocols/raft/subject.h"
#include "checks/report/text.h"
#include "tests/configurations.h"
#include "tests/election/checks.h"
#include "tests/election/variants.h"
#include "tests/golden.h"
#include "tests/sizes.h"
#include "tests/traces/explain/counterexamples.h"
#include "tests/traces/variant_stories.h"

namespace scrutineer::test {
namespace {

std::vector<std::size_t> steps_needed(const Explanation& explanation) {
  std::vector<std::size_t> steps;
  for (std::size_t k = 0; k < explanation.is_needed.size(); ++k) {
    if (explanation.is_needed[k]) steps.push_back(k + 1);
  }
  return steps;
}

std::string text_of(std::string_view property, const std::vector<std::string>& actions,
                    const Explanation& explanation) {
  std::string text = fmt::format("{} in {} steps\n", property, actions.size());
  for (std::size_t k = 0; k < actions.size(); ++k) {
    const std::string causes = fmt::format(" <- {}", fmt::join(explanation.causes[k], " "));
    text += fmt::format("  {} {}{}\n", k + 1, actions[k], causes == " <- 0" ? "" : causes);
  }
  text += "proof\n";
  for (const Sentence& sentence : explanation.proof) text += "  " + sentence.text + "\n";
  if (explanation.broken_rule) text += "  " + explanation.broken_rule->text + "\n";
  const auto needed = steps_needed(explanation);
  if (needed.size() < actions.size()) text += fmt::format("needed {}\n", fmt::join(needed, " "));
  if (!explanation.is_slice_verified) text += "the needed steps are not verified\n";
  if (const auto& contrast = explanation.contrast) {
    text += fmt::format("contrast ({}), step {}\n  {}\n  {}\n", contrast->guard, contrast->step,
                        contrast->difference, contrast->consequence);
  }
  return text;
}

std::string text_of(const raft::Settings& settings, const Counterexample& one) {
  std::vector<std::string> actions;
  for (const auto& step : one.path.steps) actions.push_back(raft::describe(step.first, settings));
  return text_of(one.property, actions, raft::explain(settings, one.property, one.path));
}

// Of a variant of all of Raft: what ended the search, or else all that fell.
std::string prose_of_full(const raft::Variant& variant) {
  const Subject& raft = raft::subject();
  const Settings settings = raft::values_of(variant.settings);
  const PropertyChoice properties = raft.choose(settings, {});
  const ReductionPlan plan = raft.plan(settings, properties, raft.all_reductions());
  const CheckOutcome outcome = raft.check(settings, properties, {}, plan.in_force);
  const auto fell = [](const CheckedProperty& one) {
    return one.verdict == PropertyVerdict::violated;
  };
  const bool has_ended =
      std::any_of(outcome.properties.begin(), outcome.properties.end(),
                  [&](const CheckedProperty& one) { return fell(one) && one.stops_search; });
  std::string text;
  for (const CheckedProperty& one : outcome.properties) {
    if (!fell(one) || (has_ended && !one.stops_search)) continue;
    const Story story = story_of({&raft, std::string(variant.name), "", settings}, one);
    text +=
        (text.empty() ? "" : "\n") + text_of(one.name, actions_of(*one.trace), story.explanation);
  }
  return text;
}

std::string prose_of(const ChosenStory& story) {
  const raft::Settings settings = settings_of(story.settings);
  std::string text;
  for (const Counterexample& one : counterexamples(settings, {story.property})) {
    text += text_of(settings, one);
  }
  return text;
}

// Most variants elect their first leader in the same way. A text that an earlier variant has too is
// not repeated: `variants_by_text` says whose it is.
std::string prose_of(const raft::Variant& variant,
                     std::map<std::string, std::string_view>& variants_by_text) {
  std::string text;
  auto all = counterexamples(variant.settings);
  // What even correct Raft does not promise, once.
  if (variant.name == "raft") all = counterexamples(variant.settings, {"single_leader"});
  for (const Counterexample& one : all) {
    std::string part = text_of(variant.settings, one);
    const auto [earlier, is_new] = variants_by_text.emplace(part, variant.name);
    if (!is_new) part = fmt::format("{}: as for {}\n", one.property, earlier->second);
    text += fmt::format("{}{}", text.empty() ? "" : "\n", part);
  }
  return text;
}

// The properties of a variant blame the same rule in the same words; a file has them once.
std::string with_each_rule_once(const std::string& prose) {
  std::string text;
  std::set<std::string> rules;
  std::istringstream lines(prose);
  for (std::string line; std::getline(lines, line);) {
    const std::size_t end = line.find(" The first step that ");
    if (end != line.npos && !rules.insert(line.substr(0, end)).second)
      line.replace(0, end, "  ...");
    text += line + "\n";
  }
  return text;
}

void expect_prose(const std::string& name, const std::string& whole) {
  expect_golden("prose/" + name + ".txt", with_each_rule_once(whole));
}

}  // namespace

TEST_CASE("prose: every variant is explained in the words of its golden text") {
  std::map<std::string, std::string_view> variants_by_text;
  for (const raft::Variant& variant : raft::variants()) {
    expect_prose(std::string(variant.name), prose_of(variant, variants_by_text));
  }
}

TEST_CASE("prose: every variant of all of Raft is explained in the words of its golden text") {
  for (const raft::Variant& variant : raft::full_variants()) {
    if (is_large(raft::values_of(variant.settings)) && !runs_all()) continue;
    expect_prose(std::string(variant.name), prose_of_full(variant));
  }
}

TEST_CASE("prose: every other story is explained in the words of its golden text") {
  for (const ChosenStory& story : chosen_stories) {
    expect_prose(story.name, prose_of(story));
  }
}

}  // namespace scrutineer::test
