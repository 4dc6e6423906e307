// Covers of random small protocols in every network, against a plain search.
#include <doctest/doctest.h>

#include "checks/check.h"
#include "checks/cover/cover_check.h"
#include "cli/files/protocols.h"
#include "tests/checks/random_protocol.h"
#include "tests/run_program.h"
#include "tests/sizes.h"

namespace scrutineer::test {
namespace {

struct CoverTally {
  std::size_t proofs = 0, runs = 0, faults = 0, symmetric = 0;
};

// The cover alone, without the searches that decide what it suspects.
std::optional<Outcome<kit::ReadableModel>> bare_cover(const Check& check, unsigned threads,
                                                      bool has_symmetry) {
  const auto& rulebook = *check.protocol->rulebook();
  const served::Settings settings = rulebook.configured(check.settings);
  CheckOptions options;
  options.search.continue_after_violation = true;
  options.search.threads = threads;
  try {
    return cover::check(*settings.machine, rulebook.chosen(check.properties, settings), options,
                        has_symmetry);
  } catch (const kit::RuleFault&) {
    return std::nullopt;
  }
}

void expect_sound_cover(const Check& check, const PlainAnswers& plain, bool has_symmetry,
                        CoverTally& tally) {
  const auto found = bare_cover(check, 1, has_symmetry);
  if (!found) return void(++tally.faults);
  if (found->stop == StopReason::exhausted) REQUIRE(!plain.steps_to_fault);
  if (plain.steps_to_fault) return;
  for (const auto& one : found->properties) {
    CAPTURE(one.name);
    const bool is_reached = plain.lengths.contains(one.name);
    if (one.trace) {
      REQUIRE(is_reached);
      CHECK(one.length() >= plain.lengths.at(one.name));
      ++tally.runs;
    } else if (one.verdict != PropertyVerdict::undecided) {
      CHECK(!is_reached);
      CHECK(found->cover->is_certified);
      ++tally.proofs;
    }
  }
  if (has_symmetry && found->switched_off.empty()) ++tally.symmetric;
  const auto again = bare_cover(check, 3, has_symmetry);
  REQUIRE(again);
  CHECK(again->levels == found->levels);
  CHECK(again->generated == found->generated);
}

// With the hunt and the exact search behind it, the cover has the verdicts of the plain search.
void expect_plain_verdicts(Check check, const PlainAnswers& plain) {
  CheckOptions options;
  options.search.continue_after_violation = true;
  options.search.threads = 1;
  check.method = Method::cover;
  plan_reductions(check);
  if (plain.steps_to_fault) {
    // A search may end with its last property, before it comes to the fault.
    std::optional<CheckOutcome> outcome;
    if (!kit::fault_in([&] { outcome = run_searches(check, options); })) {
      CHECK(outcome->verdict == Verdict::violated);
    }
    return;
  }
  for (const CheckedProperty& one : run_searches(check, options).properties) {
    CAPTURE(one.name);
    CHECK(one.verdict != PropertyVerdict::undecided);
    CHECK(one.trace.has_value() == plain.lengths.contains(one.name));
  }
}

}  // namespace

TEST_CASE("cover: it never holds where the plain search is violated, in any network") {
  const TemporaryFolder folder;
  CoverTally tally;
  for (unsigned seed = 1; seed <= sized(60U, 1200U); ++seed) {
    const std::string text = RandomProtocol(seed, seed % 3 == 0).text();
    CAPTURE(seed);
    INFO(text);
    Check check;
    check.protocol = cli::find_protocol(folder.write(fmt::format("cover-{}.lua", seed), text));
    check.settings = check.protocol->variants.front().settings;
    choose_properties(check, {});
    for (const std::string network : {"duplicating", "at-most-once", "rpc", "fifo"}) {
      CAPTURE(network);
      assign_text(check.settings, "network", network);
      const auto plain = plain_answers(check, sized(2'000U, 20'000U));
      if (!plain) continue;
      expect_sound_cover(check, *plain, true, tally);
      expect_sound_cover(check, *plain, false, tally);
      expect_plain_verdicts(check, *plain);
    }
  }
  CHECK(tally.proofs >= 50);
  CHECK(tally.runs >= 50);
  CHECK(tally.faults >= 5);
  CHECK(tally.symmetric >= 20);
}

}  // namespace scrutineer::test
