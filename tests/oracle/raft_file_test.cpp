// raft.lua and raft-full.lua are a second writing of Raft, in another language: of the election,
// and of all of it. They have to reach the same states by as many steps as the built-in protocol,
// under settings chosen at random.
#include <doctest/doctest.h>

#include <algorithm>

#include "checks/check.h"
#include "checks/subject/subject.h"
#include "cli/files/protocols.h"
#include "explorer/search/search.h"
#include "model/kit/texts.h"
#include "tests/configurations.h"
#include "tests/election/readable_model.h"
#include "tests/paths.h"
#include "tests/sizes.h"

namespace scrutineer::test {
namespace {

const Subject& file_called(std::string_view name) {
  return *cli::find_protocol(test_paths::source() + "/examples/protocols/" + std::string(name));
}

// The setting of the file that has this key, or that of a guard without `guards.`: a file has rules
// with more than two choices as settings.
const Setting* setting_for(const Subject& file, std::string_view key) {
  const Setting* const same = find_setting(file.settings, key);
  constexpr std::string_view prefix = "guards.";
  if (same != nullptr || !key.starts_with(prefix)) return same;
  return find_setting(file.settings, key.substr(prefix.size()));
}

// The same settings, but as usual where the file has no such setting or choice.
raft::Settings known_to(const Subject& file, raft::Settings settings) {
  for (const raft::Setting& setting : raft::full_table()) {
    const Setting* const own = setting_for(file, setting.key);
    const bool is_choice = own != nullptr && !own->choices.empty();
    const std::string text = raft::value_text(setting, settings);
    const bool is_known =
        own != nullptr &&
        (!is_choice || std::count(own->choices.begin(), own->choices.end(), text) > 0);
    if (!is_known) setting.set(settings, setting.usual);
  }
  return settings;
}

Settings settings_for(const Subject& file, const raft::Settings& settings) {
  Settings values(file.settings);
  for (const raft::Setting& setting : raft::full_table()) {
    const Setting* const own = setting_for(file, setting.key);
    if (own != nullptr) assign_text(values, own->key, raft::value_text(setting, settings));
  }
  // The built-in protocol has this rule where timeouts tell the truth, and only there.
  constexpr std::string_view silence = "guards.silent_pre_votes";
  if (find_setting(file.settings, silence) != nullptr) {
    const bool is_on = settings.timeouts == raft::Timeouts::suspect;
    assign_text(values, silence, is_on ? "true" : "false");
  }
  return values;
}

constexpr std::uint64_t states_max = 60'000;

// All that can be reached, and what became of the properties.
CheckOutcome explored(const Subject& protocol, const Settings& settings,
                      const std::vector<std::string>& properties = {"none"}) {
  CheckOptions options;
  options.search.limits.states_max = states_max;
  options.search.continue_after_violation = true;
  const Subject& asked = protocol.asking(properties);
  return asked.check(settings, asked.choose(settings, properties), options, {});
}

// What a check says in the end of each property: that it holds, or falls, or says nothing here.
std::vector<PropertyVerdict> verdicts(const Subject& protocol, const Settings& settings) {
  const std::vector<std::string> names = {"election_safety", "leader_has_quorum", "term_monotonic",
                                          "vote_once", "leader_elected"};
  PropertyChoice choice = protocol.choose(settings, names);
  choice.witnesses = protocol.witnesses_for(choice);
  CheckOptions options;
  options.search.limits.states_max = states_max;
  options.search.continue_after_violation = true;
  const ReductionPlan plan = protocol.plan(settings, choice, protocol.all_reductions());
  CheckOutcome outcome = protocol.check(settings, choice, options, plan.in_force);
  judge_outcome({&protocol, "", "", settings, choice, plan}, {}, outcome);
  std::vector<PropertyVerdict> all;
  for (const CheckedProperty& one : outcome.properties) all.push_back(one.verdict);
  return all;
}

// The built-in protocol without its history of what leaders have committed. Its properties read
// that; those of the file read the nodes, as they can see it only later.
class WithoutHistory : public kit::ReadableModel {
 public:
  explicit WithoutHistory(const raft::Settings& settings)
      : ReadableModel(raft::full_protocol_of(settings), raft::surroundings_of(settings)) {}

  template <class Sink>
  void for_each_successor(const State& state, Sink&& sink) const {
    ReadableModel::for_each_successor(state, [&](const Action& action, State next) {
      next.marks.clear();
      sink(action, next);
    });
  }
};

// What the file asks, and the same of the built-in protocol. Both read the nodes alone, so they
// fall in as many steps.
struct Asked {
  std::string in_file;
  std::string built_in;
};

std::vector<Asked> asked_under(const raft::Settings& settings) {
  std::vector<Asked> all;
  for (const char* name : {"election_safety", "vote_once", "leader_elected"}) {
    all.push_back({name, name});
  }
  if (settings.max_entries == 0) return all;
  const auto share = [](const std::string& size) {
    return size + " <= min(#a.log, #b.log) and a.log:first(" + size + ") == b.log:first(" + size +
           ")";
  };
  all.push_back({"log_matching", "log_matching"});
  all.push_back({"committed", "reaches: a.commit > 0"});
  all.push_back({"state_machine_safety", "holds: " + share("min(a.commit, b.commit)")});
  all.push_back({"leader_completeness",
                 "holds: a.role ~= \"leader\" or b.term > a.term or " + share("b.commit")});
  return all;
}

// Steps of the trace that decides the property; 0 if there is none.
std::size_t length_in(const CheckOutcome& outcome, const std::string& property) {
  const auto place = std::find_if(outcome.properties.begin(), outcome.properties.end(),
                                  [&](const CheckedProperty& one) { return one.name == property; });
  REQUIRE(place != outcome.properties.end());
  return place->trace ? place->length() : 0;
}

}  // namespace

TEST_CASE("oracle: raft.lua reaches what the built-in protocol reaches, at random") {
  const Subject& file = file_called("raft.lua");
  const Subject& built_in = *cli::find_protocol("raft");
  unsigned compared = 0;
  std::ptrdiff_t vacuous = 0;
  for (unsigned seed = 1; compared < sized(9U, 100U); ++seed) {
    const raft::Settings settings = random_settings(seed);
    CAPTURE(raft::differences_from_default(settings));
    const CheckOutcome expected = explored(built_in, raft::values_of(settings));
    if (expected.stop != StopReason::exhausted) continue;
    const CheckOutcome found = explored(file, settings_for(file, settings));
    CHECK(found.distinct == expected.distinct);
    CHECK(found.generated == expected.generated);
    CHECK(found.depth == expected.depth);
    const bool is_judged = ++compared % 3 == 0;
    if (!is_judged) continue;
    const auto told = verdicts(file, settings_for(file, settings));
    CHECK(told == verdicts(built_in, raft::values_of(settings)));
    vacuous += std::count(told.begin(), told.end(), PropertyVerdict::vacuous);
  }
  if (runs_all()) CHECK(vacuous > 0);
}

TEST_CASE(
    "oracle: raft-full.lua reaches and violates what all of the built-in Raft does, at random") {
  const Subject& file = file_called("raft-full.lua");
  const Subject& built_in = *cli::find_protocol("raft");
  unsigned compared = 0;
  std::size_t violated = 0;
  for (unsigned seed = 1; compared < sized(15U, 100U); ++seed) {
    raft::Settings settings = known_to(file, random_full_settings(seed));
    if (settings.max_term == 1) settings.max_crashes = static_cast<int>(seed % 2);
    CAPTURE(raft::differences_from_default(settings));
    const WithoutHistory model(settings);
    SearchOptions options;
    options.limits.states_max = states_max;
    Search<WithoutHistory> search(model, {}, options);
    const SearchResult<WithoutHistory>& expected = search.run();
    if (expected.stop != StopReason::exhausted) continue;
    std::vector<std::string> in_file;
    std::vector<std::string> built_in_names;
    const std::vector<Asked> questions = asked_under(settings);
    for (const Asked& one : questions) {
      in_file.push_back(one.in_file);
      built_in_names.push_back(one.built_in);
    }
    const CheckOutcome found = explored(file, settings_for(file, settings), in_file);
    CHECK(found.distinct == expected.distinct);
    CHECK(found.generated == expected.generated);
    CHECK(found.depth == expected.depth);
    const CheckOutcome told = explored(built_in, raft::values_of(settings), built_in_names);
    for (const Asked& one : questions) {
      CAPTURE(one.in_file);
      CHECK(length_in(found, one.in_file) == length_in(told, one.built_in));
    }
    violated += found.verdict == Verdict::violated ? 1 : 0;
    ++compared;
  }
  CHECK(violated > sized(0U, 5U));
}

TEST_CASE("oracle: raft.lua falls where the built-in protocol falls, by the same steps") {
  const Subject& file = file_called("raft.lua");
  const Subject& built_in = *cli::find_protocol("raft");
  const std::vector<std::string> names = {"election_safety"};
  std::size_t fallen = 0;
  std::size_t alone = 0;
  for (const Variant& variant : std::span(built_in.variants).first(15)) {
    CAPTURE(variant.name);
    const raft::Settings settings = raft::settings_of(variant.settings);
    const auto found = [&](const Subject& protocol, const Settings& values) {
      const PropertyChoice choice = protocol.choose(values, names);
      const ReductionPlan plan = protocol.plan(values, choice, protocol.all_reductions());
      return protocol.check(values, choice, {}, plan.in_force).properties.front();
    };
    const CheckedProperty expected = found(built_in, variant.settings);
    const CheckedProperty told = found(file, settings_for(file, settings));
    REQUIRE((!told.trace) == (!expected.trace));
    if (!told.trace) continue;
    ++fallen;
    CHECK(told.length() == expected.length());
    const bool is_alone = expected.shortest && expected.shortest->paths_up_to_naming == "1";
    if (!is_alone) continue;
    ++alone;
    CHECK(actions_of(*told.trace) == actions_of(*expected.trace));
  }
  CHECK(fallen >= 8);
  CHECK(alone >= 1);
}

}  // namespace scrutineer::test
