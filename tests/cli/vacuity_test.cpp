// The check for vacuity on random settings, and on each variant in the product's table.
#include <doctest/doctest.h>

#include <map>
#include <random>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "tests/cli/json_run.h"
#include "tests/configurations.h"
#include "tests/election/variants.h"
#include "tests/sizes.h"

namespace scrutineer::test {
namespace {

// What a check says: its verdict, and the verdicts, lengths and remarks of all but questions. The
// remarks on actions depend on the reductions, and a question may switch those off.
std::string verdicts_beside_questions(const std::vector<std::string>& words) {
  const ProgramResult result = run_inside(words);
  if (result.out.empty()) return fmt::format("refused with {}", result.exit_status);
  const auto json = parse_json(result.out);
  std::string text = fmt::format("exit {}\n", result.exit_status);
  for (const auto& one : json.at("properties")) {
    if (one.at("name").get<std::string>().starts_with("holds: ")) continue;
    text += fmt::format("{} {} {}\n", one.at("name").dump(), one.at("verdict").dump(),
                        one.at("length").dump());
  }
  for (const auto& one : json.at("remarks")) {
    const std::string remark = one.at("text");
    if (!remark.starts_with("Receive")) text += remark + "\n";
  }
  return text;
}

std::vector<std::string> random_words(unsigned seed) {
  raft::Settings settings = seed % 3 == 0 ? random_full_settings(seed) : random_settings(seed);
  if (seed % 3 == 0) settings.servers = 2;
  settings.max_cuts = 0;
  if (seed % 3 == 2) settings.guards = {.persist_vote = seed % 2 == 0};
  settings.max_term = std::min(settings.max_term, 2);
  settings.max_entries = std::min(settings.max_entries, 1);
  std::vector<std::string> words = words_of("check raft --quiet --json - --max-states 10000");
  for (std::string setting : words_of(raft::differences_from_default(settings))) {
    if (setting.ends_with(',')) setting.pop_back();
    words.insert(words.end(), {"--set", setting});
  }
  const std::vector<std::string> invariants = {
      "election_safety", "vote_once",      "leader_has_quorum",  "two_leaders_at_most",
      "term_monotonic",  "no_false_alarm", "no_false_term_alarm"};
  std::mt19937 random(seed);
  const std::size_t first = random() % invariants.size();
  for (std::size_t k = 0, count = 1 + random() % 2; k < count; ++k) {
    words.insert(words.end(), {"--property", invariants[(first + k) % invariants.size()]});
  }
  return words;
}

}  // namespace

TEST_CASE("vacuity: adding a question that is always true changes no other verdict" *
          doctest::test_suite("unsanitized")) {
  const std::vector<std::string> truths = {
      "a.up or not a.up",       "a.term >= b.term or a.term < b.term",
      "#a.votes >= 0",          "a.id == n1 or a.id ~= n1",
      "m.from ~= m.to or true", "after.up or not after.up or before.up"};
  std::map<char, int> statuses;
  for (unsigned seed = 0; seed < sized(6U, 54U); ++seed) {
    std::vector<std::string> words = random_words(seed);
    const std::string alone = verdicts_beside_questions(words);
    words.insert(words.end(), {"--holds", truths[seed / 3 % truths.size()]});
    CAPTURE(fmt::format("{}", fmt::join(words, " ")));
    const std::string beside = verdicts_beside_questions(words);
    // A question may switch reductions off, and then the search may need more states.
    if (beside.starts_with("exit 2")) continue;
    CHECK(beside == alone);
    ++statuses[alone.at(5)];
  }
  CHECK_FALSE(statuses.empty());
  if (!runs_all()) return;
  for (const char status : {'0', '1', '3'}) CHECK(statuses[status] >= 5);
}

TEST_CASE("vacuity: the known violations that remarks name are violations" *
          doctest::test_suite("unsanitized")) {
  for (const raft::Variant& variant : raft::variants()) {
    CAPTURE(variant.name);
    const auto json = check_json(std::string(variant.name) + " --property election_safety");
    CHECK((json.at("verdict") == "violated") == (variant.violated == "election_safety"));
  }
}

}  // namespace scrutineer::test
