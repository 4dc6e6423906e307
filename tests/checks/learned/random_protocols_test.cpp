// Random small protocols, in every form of tables and under every reduction, against a plain search
// on the judge's machine.
#include <map>

#include <doctest/doctest.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/check.h"
#include "cli/files/protocols.h"
#include "tests/checks/learned/forms.h"
#include "tests/checks/random_protocol.h"
#include "tests/run_program.h"
#include "tests/sizes.h"

namespace scrutineer::test {
namespace {

void expect_fault(Check check, const CheckOptions& options, std::size_t steps) {
  try {
    (void)run_searches(check, options);
    FAIL("no fault");
  } catch (const kit::RuleFault& fault) {
    const std::string text = fault.what();
    INFO(text);
    const std::size_t way = text.find("a shortest way there: ");
    REQUIRE((way == std::string::npos) == (steps == 0));
    if (steps == 0) return;
    // Each action has one opening parenthesis.
    const auto begin = text.begin() + static_cast<std::ptrdiff_t>(way);
    CHECK(std::count(begin, text.end(), '(') == steps);
  }
}

CheckOutcome expect_answers(Check check, const CheckOptions& options, const PlainAnswers& plain) {
  CheckOutcome outcome = run_searches(check, options);
  CHECK(outcome.stop == StopReason::exhausted);
  if (check.reductions.in_force.empty()) {
    CHECK(outcome.levels == plain.levels);
    CHECK(outcome.generated == plain.generated);
  }
  std::map<std::string, std::size_t> found;
  for (const CheckedProperty& one : outcome.properties) {
    if (one.trace) found.emplace(one.name, one.length());
  }
  CHECK(found == plain.lengths);
  return outcome;
}

struct RandomTally {
  std::size_t faults = 0;
  std::size_t unreached_faults = 0;
  std::size_t reduced = 0;
  std::uint32_t rounds_most = 0;
};

void expect_same_in_all_forms(Check check, const PlainAnswers& plain, RandomTally& tally) {
  CheckOptions usual;
  usual.search.continue_after_violation = true;
  usual.search.threads = 1;
  const std::vector<ReductionNames> choices = {
      {}, {"dead-parts"}, {"facts"}, {"symmetry"}, check.protocol->all_reductions()};
  for (const ReductionNames& names : choices) {
    CAPTURE(fmt::format("{}", fmt::join(names, " ")));
    check.reductions = {names, {}};
    std::vector<CheckOptions> forms = {usual, all_learned(usual), all_learned(usual, false)};
    if (names.empty()) forms.push_back(without_tables(usual));
    for (CheckOptions& options : forms) {
      if (plain.steps_to_fault) {
        expect_fault(check, options, *plain.steps_to_fault);
        continue;
      }
      const CheckOutcome outcome = expect_answers(check, options, plain);
      const bool is_closure = outcome.tables->form == TableSummary::Form::closure;
      REQUIRE(is_closure == !options.closure_rows_max);
      if (is_closure && names.empty() && outcome.tables->has_marks) ++tally.unreached_faults;
      if (!is_closure && outcome.levels != plain.levels) ++tally.reduced;
      tally.rounds_most = std::max(tally.rounds_most, outcome.tables->rounds);
      if (is_closure || names.size() == 1) continue;
      options.search.threads = 3;
      const CheckOutcome again = expect_answers(check, options, plain);
      CHECK(again.levels == outcome.levels);
      CHECK(again.tables->rounds == outcome.tables->rounds);
    }
  }
  if (plain.steps_to_fault) ++tally.faults;
}

}  // namespace

TEST_CASE("learned tables: random protocols have the answers of the plain search") {
  const TemporaryFolder folder;
  RandomTally tally;
  for (unsigned seed = 1; seed <= sized(60U, 1500U); ++seed) {
    const std::string text = RandomProtocol(seed).text();
    CAPTURE(seed);
    INFO(text);
    Check check;
    check.protocol = cli::find_protocol(folder.write(fmt::format("{}.lua", seed), text));
    check.settings = check.protocol->variants.front().settings;
    choose_properties(check, {});
    const auto plain = plain_answers(check, sized(3'000U, 30'000U));
    if (plain) expect_same_in_all_forms(check, *plain, tally);
  }
  CHECK(tally.faults >= 3);
  CHECK(tally.unreached_faults >= 3);
  CHECK(tally.reduced >= 20);
  CHECK(tally.rounds_most >= 5);
}

}  // namespace scrutineer::test
