// Mistakes that other checkers have made, one case each. These cases need the product's tables or
// compute their input. The rest are in tests/scripts/honesty.txt and tests/checks/honesty_test.cpp.
#include <doctest/doctest.h>

#include <regex>

#include "checks/protocols/kit_subject.h"
#include "checks/protocols/raft/subject.h"
#include "tests/cli/json_run.h"
#include "tests/configurations.h"
#include "tests/election/checks.h"
#include "tests/election/variants.h"
#include "tests/paths.h"
#include "tests/traces/explain/walks.h"
#include "tests/traces/recorded_trace.h"

namespace scrutineer::test {
namespace {

// The states of a JSON result's trace, the initial one first.
std::vector<nlohmann::json> states_of(const nlohmann::json& trace) {
  std::vector<nlohmann::json> states = {trace.at("initial")};
  for (const auto& step : trace.at("steps")) states.push_back(step.at("state"));
  return states;
}

// A behaviour of 2,000 steps as a trace file that claims nothing of a property.
std::string long_trace() {
  const raft::Settings settings = settings_of("servers=3 max_term=3 max_crashes=3 max_cuts=3");
  const served::Settings told = raft::settings_to_tell(settings, no_property);
  const WorldPath path = random_walk(raft::ElectionTrial(settings, "election_safety"), 1, 2000);
  REQUIRE(path.steps.size() == 2000);
  return trace_file_text({"raft", "", raft::subject().model(told.values, no_property),
                          std::string(no_property), served::trace_of(told, path)});
}

}  // namespace

TEST_CASE(
    "honesty: whoever prints a violation exits with 1, going on or not (TLC, FizzBee, Spin)") {
  std::size_t violated = 0;
  for (const raft::Variant& variant : raft::variants()) {
    for (const char* more : {"", "--servers 2"}) {
      const std::string line =
          "check " + std::string(variant.name) + " " + more + " --time-limit 1m";
      CAPTURE(line);
      const auto result = run_line(line + " --quiet");
      const bool is_violated = result.out.starts_with("VIOLATED: ");
      // With two servers no vote is ever counted twice: what was asked has no answer there.
      const bool is_open = result.out.starts_with("EXPECTATION NOT MET: count_voters_once is off");
      CHECK(result.exit_status == (is_violated ? 1 : is_open ? 3 : 0));
      CHECK(result.out.starts_with("HOLDS: ") == (!is_violated && !is_open));
      violated += is_violated ? 1U : 0U;
    }
  }
  CHECK(violated >= 24);
  // With --continue the search has ended in order, and the violation counts all the same.
  for (const char* words : {"split-brain --continue", "forget-vote --continue --max-term 1",
                            "split-brain --continue --max-states 50", "vote-twice --continue"}) {
    CAPTURE(words);
    const auto result = run_line("check " + std::string(words) + " --quiet");
    CHECK(result.exit_status == 1);
    CHECK(result.out.starts_with("VIOLATED: "));
  }
  // Also where only a companion of the election is violated, which does not end the search.
  const auto companion = run_line("check forget-vote --servers 2 --quiet");
  CHECK(companion.exit_status == 1);
  CHECK(companion.out.starts_with("VIOLATED: leader_has_quorum in 4 steps"));
}

TEST_CASE("honesty: any flipped bit of a trace file is refused in a few lines (etcd under TLC)") {
  const TemporaryFolder folder;
  const std::string file = folder.path() + "/fix.json";
  CHECK(run_line("check write-up-fix --quiet --trace " + file).exit_status == 1);
  const std::string text = read_file(file);
  const std::regex place_named(": /[a-z]|: step [0-9]+: |: line [0-9]+, column [0-9]+: ");
  std::size_t flips = 0;
  for (std::size_t place = 0; place < text.size(); place += 23) {
    std::string flipped = text;
    flipped[place] = static_cast<char>(flipped[place] ^ (1 << (place / 23 % 8)));
    CAPTURE(place);
    const auto result = run_line("replay " + folder.write("flipped.json", flipped));
    CHECK(result.exit_status != 0);
    const auto lines = lines_of(result.out + result.err);
    REQUIRE(!lines.empty());
    // A member by its pointer, a step, or the place where it is no JSON any more.
    CHECK_MESSAGE(std::regex_search(lines[0], place_named), lines[0]);
    CHECK(lines.size() <= 20);
    for (const std::string& line : lines) CHECK(line.size() < 700);
    ++flips;
  }
  CHECK(flips > 500);
}

TEST_CASE("honesty: a trace of 2,000 steps is validated step by step (etcd under TLC: 426 s)") {
  const TemporaryFolder folder;
  const std::string trace = long_trace();
  const auto whole = run_line("replay " + folder.write("long.json", trace));
  CHECK(whole.exit_status == 0);
  CHECK(has(whole.out, "replays: 2,000 steps, and claims nothing of a property"));
  // A fault near its end is found there: all before it was looked at.
  auto changed = nlohmann::ordered_json::parse(trace);
  auto& voted_for = changed.at("steps").at(1899).at("state").at("servers").at(1).at("voted_for");
  voted_for = voted_for == 1 ? 3 : 1;
  const auto broken = run_line("replay " + folder.write("broken.json", changed.dump()));
  CHECK(broken.exit_status == 1);
  CHECK(has(broken.out, "step 1900: "));
  CHECK(has(broken.out, "the vote of n2"));
  CHECK(lines_of(broken.out).size() <= 8);
}

TEST_CASE("honesty: the action of each step is the one that was taken (Stateright, earlier)") {
  for (const raft::Variant& variant : raft::variants()) {
    CAPTURE(variant.name);
    const TemporaryFolder folder;
    const std::string file = folder.path() + "/trace.json";
    const auto check = run_line("check " + std::string(variant.name) + " --quiet --trace " + file);
    if (check.exit_status != 1) continue;
    const TraceFile read = read_trace_file(read_file(file));
    const served::KitTrace trace{"", "", raft::settings_to_tell(variant.settings, read.property),
                                 read.property, served::kit_path(read.path)};
    const kit::World* before = &trace.path.initial;
    for (const auto& pair : trace.path.steps) {
      const auto& action = pair.first;
      const auto& after = pair.second;
      std::size_t found = 0;
      trace.settings.machine->for_each_step(
          *before, [&](const kit::Action& enabled, const kit::World& next) {
            if (enabled == action) found += next == after ? 1U : 100U;
          });
      CHECK(found == 1);
      before = &after;
    }
  }
}

TEST_CASE("honesty: under symmetry a server keeps its name, and the trace is one without it") {
  for (const raft::Variant& variant : raft::variants()) {
    CAPTURE(variant.name);
    const TemporaryFolder folder;
    const std::string file = folder.path() + "/trace.json";
    const std::string name(variant.name);
    const auto check =
        run_line("check " + name + " --json " + folder.path() + "/r.json --quiet --trace " + file);
    CHECK(has(check.out, "reductions "));
    const auto json = parse_json(read_file(folder.path() + "/r.json"));
    for (const auto& property : json.at("properties")) {
      if (property.at("trace").is_null()) continue;
      const auto states = states_of(property.at("trace"));
      for (std::size_t k = 1; k < states.size(); ++k) {
        int changed = 0;  // a step is the doing of one server at most
        for (std::size_t s = 0; s < states[k].at("servers").size(); ++s) {
          changed += states[k].at("servers")[s] == states[k - 1].at("servers")[s] ? 0 : 1;
        }
        CHECK(changed <= 1);
      }
      // `replay` knows the rules, and no reduction.
      const std::string of = " --property " + property.at("name").get<std::string>();
      CHECK(run_line("replay " + folder.path() + "/r.json" + of).exit_status == 0);
    }
  }
}

TEST_CASE("honesty: reductions change neither a verdict nor a length, together or alone (specl)") {
  std::size_t violated = 0;
  for (const raft::Variant& variant : raft::variants()) {
    for (const char* bounds : {"--servers 2", "--servers 3 --max-term 1"}) {
      const std::string words = std::string(variant.name) + " " + bounds;
      CAPTURE(words);
      const auto plain = check_json(words + " --no-reduction");
      for (const char* reductions : {"dead-parts", "facts", "symmetry", "dead-parts,symmetry",
                                     "dead-parts,facts,symmetry"}) {
        CAPTURE(reductions);
        const auto reduced = check_json(words + " --reduction " + reductions);
        CHECK(reduced.at("verdict") == plain.at("verdict"));
        for (std::size_t p = 0; p < plain.at("properties").size(); ++p) {
          const auto& ours = reduced.at("properties")[p];
          const auto& theirs = plain.at("properties")[p];
          CHECK(ours.at("verdict") == theirs.at("verdict"));
          CHECK(ours.at("length") == theirs.at("length"));
        }
      }
      violated += plain.at("verdict") == "violated" ? 1U : 0U;
    }
  }
  CHECK(violated >= 19);
}

TEST_CASE("honesty: the suite of the examples has every variant over 2 to 5 servers") {
  const std::string file = test_paths::source() + "/examples/suites/raft.toml";
  const auto names = lines_of(run_line("suite " + file + " --list").out);
  for (const raft::Variant& variant : raft::variants()) {
    for (const char* servers : {"2", "3", "4", "5"}) {
      const std::string wanted = "servers=" + std::string(servers);
      CAPTURE(variant.name);
      CAPTURE(servers);
      CHECK(std::any_of(names.begin(), names.end(), [&](const std::string& name) {
        // The name alone, or with words that say more of the run.
        const std::string first = name.substr(0, name.find_first_of(" /"));
        return first == variant.name && has(name, wanted);
      }));
    }
  }
  // Each says what is expected: without its table a must-fail run would have to hold.
  const std::string text = read_file(file);
  std::size_t runs = 0;
  std::size_t expectations = 0;
  for (const std::string& line : lines_of(text)) {
    runs += line == "[[run]]" ? 1U : 0U;
    expectations += line.starts_with("expect = ") ? 1U : 0U;
  }
  CHECK(runs == expectations);
  CHECK(runs >= 16);
}

}  // namespace scrutineer::test
