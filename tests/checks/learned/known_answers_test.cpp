// The museum, the gallery and the questions about progress, with every table learned; and learned
// tables on ranks and in checkpoints. The specifications' own tests have their rows in this form.
#include <filesystem>

#include <doctest/doctest.h>

#include "checks/check.h"
#include "cli/files/protocols.h"
#include "cli/suite/file.h"
#include "explorer/checkpoint/checkpoint.h"
#include "model/kit/bounds.h"
#include "tests/checks/learned/forms.h"
#include "tests/paths.h"
#include "tests/run_program.h"
#include "tests/sizes.h"
#include "tests/thread_ranks.h"

namespace scrutineer::test {
namespace {

const std::string examples_folder = test_paths::source() + "/examples/";

CheckOutcome planned_outcome(Check check, const CheckOptions& options) {
  plan_reductions(check);
  return run_searches(check, options);
}

void expect_same_verdicts(const CheckOutcome& found, const CheckOutcome& expected) {
  CHECK(found.verdict == expected.verdict);
  REQUIRE(found.properties.size() == expected.properties.size());
  for (std::size_t p = 0; p < found.properties.size(); ++p) {
    const CheckedProperty& one = found.properties[p];
    const CheckedProperty& other = expected.properties[p];
    CAPTURE(one.name);
    CHECK(one.verdict == other.verdict);
    REQUIRE(one.trace.has_value() == other.trace.has_value());
    // A loop is a shortest one among classes of states, which depend on the tables.
    const bool is_loop = one.liveness && one.liveness->question.is_of_end();
    if (one.trace && !is_loop) CHECK(one.length() == other.length());
  }
}

// Returns false if the check has too many states for this size of the tests.
bool expect_same_when_learned(const Check& check, CheckOptions options) {
  options.search.limits.states_max = sized(20'000U, 5'000'000U);
  const CheckOutcome closed = planned_outcome(check, options);
  if (closed.stop == StopReason::state_limit) return false;
  // A question about progress keeps its whole graph in memory, at some 450 bytes a state.
  const bool has_graph = !check.properties.liveness.empty();
  options.search.limits.states_max = sized(400'000U, has_graph ? 2'000'000U : 100'000'000U);
  const CheckOutcome learned = planned_outcome(check, all_learned(options));
  if (learned.stop == StopReason::state_limit) return false;  // Raft's own reductions merge more
  expect_same_verdicts(learned, closed);
  if (has_graph) return true;
  CHECK(learned.tables->form == TableSummary::Form::learned);

  Check plain = check;
  plain.reductions = {};
  options.search.limits.states_max = sized(5'000U, 500'000U);
  const CheckOutcome expected = run_searches(plain, options);
  for (const CheckOptions& form : {all_learned(options), without_tables(options)}) {
    const CheckOutcome found = run_searches(plain, form);
    const std::size_t levels = std::min(found.exact_depth(), expected.exact_depth()) + 1;
    CHECK(std::equal(found.levels.begin(), found.levels.begin() + std::ptrdiff_t(levels),
                     expected.levels.begin()));
    if (is_limit(expected.stop)) continue;
    CHECK(found.levels == expected.levels);
    CHECK(found.actions == expected.actions);
    expect_same_verdicts(found, expected);
  }
  return true;
}

std::size_t compare_suite(const std::string& name, Sample sample) {
  std::size_t compared = 0;
  for (const SuiteRun& run : cli::read_suite_file(examples_folder + "suites/" + name).runs) {
    if (sample.skips() || (kit::has_relative_terms(run.settings) && run.properties.has_search())) {
      continue;  // only Raft's own reductions search safety in any number of terms
    }
    CAPTURE(run.name);
    CheckOptions options;
    options.search.continue_after_violation = run.continue_after_violation;
    if (expect_same_when_learned(run.check(), options)) ++compared;
  }
  return compared;
}

Check check_of_example(const std::string& file, const std::vector<std::string>& properties = {}) {
  Check check;
  check.protocol = cli::find_protocol(examples_folder + "protocols/" + file);
  check.settings = check.protocol->variants.front().settings;
  choose_properties(check, properties);
  plan_reductions(check);
  return check;
}

}  // namespace

TEST_CASE("learned tables: the museum is unchanged") {
  CHECK(compare_suite("museum.toml", Sample(4)) >= 5);
}

TEST_CASE("learned tables: the answers about progress are unchanged") {
  CHECK(compare_suite("progress.toml", Sample(4)) >= 3);
}

TEST_CASE("learned tables: the gallery is unchanged") {
  std::set<std::string> files = names_in(examples_folder + "protocols");
  if (!runs_all()) std::erase_if(files, [](const auto& name) { return name.starts_with("raft-"); });
  std::size_t compared = 0;
  Sample sample(5);
  for (const std::string& file : files) {
    const Subject* const protocol = cli::find_protocol(examples_folder + "protocols/" + file);
    for (const Variant& variant : protocol->variants) {
      if (sample.skips()) continue;
      INFO(file, " ", variant.name);
      Check check{protocol, "", "", variant.settings};
      std::vector<std::string> names;
      if (!variant.violated.empty()) names.emplace_back(variant.violated);
      choose_properties(check, names);
      if (expect_same_when_learned(check, {})) ++compared;
    }
  }
  CHECK(compared >= 8);
}

TEST_CASE("learned tables: ranks learn the same tables as one process") {
  for (const char* const property : {"election_safety", "always possible: leader_elected"}) {
    CAPTURE(property);
    const Check check = check_of_example("raft.lua", {property});
    const auto outcome_on = [&](Ranks& ranks) {
      Check own = check;
      CheckOptions options = all_learned({}, false);
      options.search.ranks = &ranks;
      options.search.threads = 1;
      return run_searches(own, options);
    };
    const CheckOutcome alone = outcome_on(Ranks::alone());
    CHECK(alone.verdict == Verdict::holds);
    for (const CheckOutcome& one : on_ranks(3, outcome_on)) {
      expect_same_verdicts(one, alone);
      CHECK(one.distinct == alone.distinct);
      CHECK(one.levels == alone.levels);
    }
  }
}

TEST_CASE("learned tables: a search that stops again and again ends as one that never does") {
  Check check = check_of_example("raft.lua");
  check.reductions = {{"dead-parts"}, {}};
  const CheckOutcome whole = run_searches(check, all_learned({}, false));
  REQUIRE(whole.tables->rounds > 3);
  const TemporaryFolder folder;
  const std::string job = folder.path() + "/job";
  (void)Checkpoint::begin(job, "{}");
  std::size_t resumed = 0;
  for (std::uint64_t states = 10;; states = states * 3 / 2) {
    Checkpoint checkpoint = Checkpoint::open(job);
    if (checkpoint.position()) ++resumed;
    CheckOptions options = all_learned({}, false);
    options.search.checkpoint = &checkpoint;
    options.search.checkpoint_interval = {};
    options.search.limits.states_max = states;
    const CheckOutcome outcome = run_searches(check, options);
    if (outcome.stop == StopReason::state_limit) continue;
    expect_same_verdicts(outcome, whole);
    CHECK(outcome.levels == whole.levels);
    CHECK(outcome.actions == whole.actions);
    break;
  }
  CHECK(resumed > 5);
}

}  // namespace scrutineer::test
