// The spot checks catch what a `state` forgets whatever their seed, and keep to their budget.
#include <set>
#include <string>
#include <vector>

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "checks/check.h"
#include "programs/checked_program.h"
#include "programs/spot_checks/spot_checks.h"
#include "programs/spot_checks/spot_plan.h"
#include "programs/subject/program_subject.h"
#include "tests/cli/node_run.h"
#include "tests/paths.h"
#include "tests/sizes.h"

namespace scrutineer::test {
namespace {

// A program of tests/nodes, whose searches have had no spot checks.
class Searched {
 public:
  // `settings`: "KEY=VALUE KEY=VALUE".
  Searched(const std::string& script, const std::string& settings)
      : program_(started(script, settings)), subject_(program_) {
    check_.protocol = &subject_;
    check_.settings = subject_.variants.front().settings;
    search(settings);
  }

  void search(const std::string& settings) {
    for (const std::string& word : words_of(settings)) {
      assign_text(check_.settings, word.substr(0, word.find('=')), word.substr(word.find('=') + 1));
    }
    choose_properties(check_, std::vector<std::string>{"no_panic"});
    plan_reductions(check_);
    REQUIRE(run_searches(check_, {}).stop == StopReason::exhausted);  // it sees nothing wrong
  }

  [[nodiscard]] node::Program& cache() const { return *program_->program_for(check_.settings); }
  [[nodiscard]] kit::Bounds bounds() const { return kit::bounds_of(check_.settings); }

  [[nodiscard]] std::uint64_t spot_checks(std::uint64_t seed = 1, unsigned factor = 1) const {
    const auto in_turn = [](std::size_t count, FunctionRef<void(std::size_t)> body) {
      for (std::size_t k = 0; k < count; ++k) body(k);
    };
    return node::spot_check(cache(), bounds(), in_turn, seed, factor).all;
  }

 private:
  static std::shared_ptr<node::CheckedProgram> started(const std::string& script,
                                                       const std::string& settings) {
    std::vector<std::string> words = words_of("python3 -B " + script);
    words[2] = test_paths::source() + "/tests/nodes/" + words[2];
    std::set<std::string> keys;
    for (const std::string& word : words_of(settings)) keys.insert(word.substr(0, word.find('=')));
    return node::CheckedProgram::started(
        std::make_shared<node::ProcessPool>(node::Command{words, "", std::chrono::seconds(60)}),
        keys);
  }

  std::shared_ptr<node::CheckedProgram> program_;
  node::ProgramSubject subject_;
  Check check_;
};

const std::vector<std::pair<std::string, std::string>> forgetful_programs = {
    {"slips.py keeps-votes forgets=votes", "max_term=3"},
    {"slips.py keeps-votes", "max_term=3 leave_out.votes=true"},
    {"slips.py counts-late-vote forgets=late", ""},
    {"slips.py expiry=5 forgets=ticks", "max_term=1"},
    {"slips.py expiry=100", "max_term=1 leave_out.ticks=true"},
    {"slips.py expiry=250 forgets=ticks", "max_term=1"},
    {"odd.py forgotten-votes", ""},
    {"searched.py hidden_flag 0", "servers=2"},
    {"searched.py hidden_flag 1", "servers=2"},
    {"searched.py hidden_flag 2", "servers=2"},
    {"searched.py hidden_flag 3", "servers=2"},
    {"hidden.py writes=leader:heartbeat reads=candidate:Vote", "max_term=3"},
    {"hidden.py writes=leader:Vote reads=follower:timeout resets=*:Heartbeat", "max_term=3"},
    {"hidden.py writes=follower:Heartbeat reads=leader:RequestVote resets=*:RequestVote", ""},
    {"hidden.py writes=leader:heartbeat reads=follower:RequestVote times=200", ""},
    {"hidden.py writes=follower:Heartbeat reads=follower:timeout times=30", ""}};

TEST_CASE("spot checks: each forgetful program is refused with each seed") {
  for (const auto& one : forgetful_programs) {
    INFO(one.first << " " << one.second);
    const Searched searched(one.first, one.second);
    for (std::uint64_t seed = 1; seed <= sized<std::uint64_t>(2, 100); ++seed) {
      CAPTURE(seed);
      searched.cache().keep_spot_ledger(nullptr);
      CHECK_THROWS_WITH_AS((void)searched.spot_checks(seed),
                           doctest::Contains("its state lacks something"), kit::Refusal);
    }
  }
}

TEST_CASE("spot checks: a larger rung finds what a smaller one could not show") {
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    Searched more_terms("slips.py keeps-votes forgets=votes", "max_term=1");
    CHECK(more_terms.spot_checks(seed) > 0);
    more_terms.search("max_term=3");
    CHECK_THROWS_AS((void)more_terms.spot_checks(seed), kit::Refusal);
    CHECK_THROWS_AS((void)more_terms.spot_checks(seed), kit::Refusal);  // in the next run too

    // More ticks bring no new transition.
    Searched more_ticks("slips.py expiry=9 forgets=ticks", "max_term=1 max_inputs.tick=2");
    CHECK(more_ticks.spot_checks(seed) > 0);
    more_ticks.search("max_inputs.tick=12");
    CHECK_THROWS_AS((void)more_ticks.spot_checks(seed), kit::Refusal);
  }
}

TEST_CASE("spot checks: the same transitions get none again, unless more are asked for") {
  const Searched searched("hidden.py writes=leader:Vote reads=*:timeout shown=true", "max_term=3");
  const std::uint64_t usual = searched.spot_checks();
  CHECK(usual > 1000);
  CHECK(searched.spot_checks() == usual);
  CHECK(searched.spot_checks(1, 3) > 2 * usual);
}

TEST_CASE("spot checks: plans keep to their budgets, and never have one history twice") {
  Searched searched("raft.py", "max_term=1 max_crashes=1 max_inputs.heartbeat=5");
  node::PlanLedger ledger;
  std::set<std::pair<std::vector<const node::Transition*>, std::size_t>> histories;
  constexpr std::uint64_t budget = 3000;
  for (const int terms : {1, 2, 3}) {
    searched.search(fmt::format("max_term={}", terms));
    node::SpotPlan plan(searched.cache().transitions(), searched.bounds(), ledger, 1);
    std::uint64_t cost = 0;
    for (const node::SpotTrial& trial : plan.trials({budget, budget, 10})) {
      CHECK(cost < budget);
      cost += trial.cost();
      std::vector<const node::Transition*> transitions;
      int heartbeats = 0;
      for (const node::TransitionGraph::Edge* edge : trial.edges) {
        const node::Transition* const from = edge->transition->before;
        REQUIRE((from == nullptr ? 0 : from->local) ==
                (transitions.empty() ? 0 : transitions.back()->local));
        heartbeats += node::history_text({&edge->transition->request, 1}) == "heartbeat" ? 1 : 0;
        transitions.push_back(edge->transition);
      }
      CHECK(heartbeats <= 5);
      CHECK(histories.emplace(transitions, trial.replayed).second);
    }
    CHECK(cost >= budget);
  }
}

TEST_CASE("spot checks: the setting asks for more, and is not among the bounds") {
  const auto count_with = [](const std::string& options) {
    const ProgramResult result = check_node("raft.py", "--max-term 3 " + options);
    REQUIRE_MESSAGE(result.exit_status == 0, result.err);
    const std::string report = without_next(result.out);
    CHECK_FALSE(has(report.substr(report.find("within servers")), "spot_checks"));
    const auto json =
        parse_json(check_node("raft.py", "--max-term 3 --quiet --json - " + options).out);
    return json.at("code").at("state_tests").get<int>();
  };
  CHECK(count_with("--set spot_checks=4") > 2 * count_with(""));
  const ProgramResult none = check_node("raft.py", "--set spot_checks=0");
  CHECK(none.exit_status == 65);
  CHECK(has(none.err, "an integer from 1 to 1000"));
}

}  // namespace
}  // namespace scrutineer::test
