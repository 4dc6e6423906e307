// Suites in the library: what is expected against what is found, remarks, fingerprints, baseline.
#include <doctest/doctest.h>

#include <atomic>
#include <numeric>

#include "checks/check.h"
#include "checks/suite/baseline.h"
#include "checks/vacuity/small_searches.h"
#include "checks/vacuity/vacuity.h"
#include "model/raft/protocols.h"
#include "tests/checks/suite_results.h"
#include "tests/election/variants.h"
#include "tests/sanitized.h"
#include "tests/sizes.h"

namespace scrutineer::test {
namespace {

RunResult result_of(const SuiteRun& run, const SuiteOptions& options = {}) {
  return report_on({run}, options).results.at(0);
}

Expectation property(const std::string& name, PropertyVerdict verdict,
                     std::optional<std::uint64_t> length = std::nullopt) {
  Expectation expectation;
  expectation.properties.push_back({name, verdict, length});
  return expectation;
}

Expectation only_verdict(Verdict verdict) {
  Expectation expectation;
  expectation.verdict = verdict;
  return expectation;
}

bool has_remark(const RunResult& result, const std::string& subject) {
  for (const Remark& remark : result.remarks) {
    if (remark.subject == subject) return true;
  }
  return false;
}

}  // namespace

TEST_CASE("suite: a run without an expectation must hold") {
  CHECK(result_of(run_of("raft")).status == RunStatus::passed);
  const auto broken = result_of(run_of("split-brain"));
  CHECK(broken.status == RunStatus::failed);
  CHECK(broken.reason ==
        "the verdict is violated: election_safety in 2 steps, leader_has_quorum in 1 step, "
        "expected holds");
}

TEST_CASE("suite: a run that must fail passes when it fails, and fails when it holds") {
  const auto violated = only_verdict(Verdict::violated);
  CHECK(result_of(expecting(run_of("vote-twice"), violated)).status == RunStatus::passed);
  const auto held = result_of(expecting(run_of("raft"), violated));
  CHECK(held.status == RunStatus::failed);
  CHECK(held.reason == "the verdict is holds, expected violated");
}

TEST_CASE("suite: verdict and length of a property are compared") {
  const auto twice = [](const Expectation& expectation) {
    return result_of(expecting(run_of("vote-twice"), expectation));
  };
  const auto violated = PropertyVerdict::violated;
  CHECK(twice(property("election_safety", violated)).status == RunStatus::passed);
  CHECK(twice(property("election_safety", violated, 6)).status == RunStatus::passed);
  CHECK(twice(property("election_safety", violated, 5)).reason ==
        "election_safety is violated in 6 steps, expected violated in 5 steps");
  CHECK(twice(property("election_safety", PropertyVerdict::holds)).status == RunStatus::failed);
  // The search ends at the violation; what it leaves open is neither right nor wrong.
  auto open = property("election_safety", violated);
  open.properties.push_back({"term_monotonic", PropertyVerdict::holds, std::nullopt});
  CHECK(twice(open).status == RunStatus::undecided);
}

TEST_CASE("suite: a violation that ends the search must be expected by its name") {
  auto run = run_of("raft");
  run.properties =
      raft::choose_properties(std::vector<std::string>{"election_safety", "single_leader"});
  run.continue_after_violation = true;
  CHECK(result_of(expecting(run, property("single_leader", PropertyVerdict::violated))).status ==
        RunStatus::passed);
  auto twice = run_of("vote-twice");
  twice.properties =
      raft::choose_properties(std::vector<std::string>{"election_safety", "vote_once"});
  twice.continue_after_violation = true;
  const auto half = result_of(expecting(twice, property("vote_once", PropertyVerdict::violated)));
  CHECK(half.status == RunStatus::failed);
  CHECK(half.reason == "election_safety violated too, which is not expected");
}

TEST_CASE("suite: counts and depth are compared exactly") {
  const auto with = [](auto member, std::uint64_t count) {
    Expectation expectation;
    expectation.*member = count;
    return result_of(expecting(run_of("raft"), expectation));
  };
  CHECK(with(&Expectation::distinct, 161).status == RunStatus::passed);
  CHECK(with(&Expectation::generated, 862).status == RunStatus::passed);
  CHECK(with(&Expectation::depth, 10).status == RunStatus::passed);
  CHECK(with(&Expectation::distinct, 160).reason == "distinct is 161, expected 160");
  CHECK(with(&Expectation::generated, 863).status == RunStatus::failed);
  CHECK(with(&Expectation::depth, 9).status == RunStatus::failed);
}

TEST_CASE("suite: a budget that is used up never passes, unless that is what is expected") {
  auto run = run_of("raft");
  run.budget.states_max = 100;
  auto result = result_of(run);
  CHECK(result.status == RunStatus::undecided);
  CHECK(result.reason == "the budget of 100 states was used up");
  CHECK(result.outcome->distinct == 100);
  CHECK(result_of(expecting(run, only_verdict(Verdict::incomplete))).status == RunStatus::passed);
  // Too many states refute a count even so; too few say nothing, and neither do as many.
  Expectation count;
  count.distinct = 99;
  CHECK(result_of(expecting(run, count)).status == RunStatus::failed);
  count.distinct = 100;
  CHECK(result_of(expecting(run, count)).status == RunStatus::undecided);
  // A violation that was found is one, and yet the run did not keep its budget.
  auto companion = expecting(run_of("forget-vote"), only_verdict(Verdict::violated));
  companion.budget.states_max = 60;
  result = result_of(companion);
  CHECK(result.outcome->verdict == Verdict::violated);
  CHECK(result.status == RunStatus::undecided);

  run = run_of("raft");
  assign_text(run.settings, "servers", "5");
  assign_text(run.settings, "max_term", "3");
  run.budget.time_max = std::chrono::milliseconds(20);
  CHECK(result_of(run).reason == "the time budget of 0.02 s was used up");
  run.budget = {};
  run.budget.memory_bytes_max = 1 << 20;
  CHECK(result_of(run).reason == "the memory budget of 1.0 MiB was used up");
}

TEST_CASE("suite: after the deadline runs are not decided, one by one") {
  SuiteOptions options;
  options.deadline = std::chrono::milliseconds(0);
  for (const auto& result : report_on({run_of("raft"), run_of("vote-twice")}, options).results) {
    CHECK(result.status == RunStatus::undecided);
    CHECK(result.reason == "the deadline passed before it started");
    CHECK_FALSE(result.outcome);
  }
  auto large = run_of("raft", "large");
  assign_text(large.settings, "servers", "7");
  assign_text(large.settings, "max_term", "3");
  auto expected = expecting(large, only_verdict(Verdict::incomplete));
  decltype(SuiteReport::results) results;
  test::raise_time_limit(500, [&](int milliseconds) {
    options.deadline = std::chrono::milliseconds(milliseconds);
    results = report_on({run_of("raft"), large, expected}, options).results;
    return results[0].status == RunStatus::passed && results[1].outcome;
  });
  CHECK(results[0].status == RunStatus::passed);
  CHECK(results[1].status == RunStatus::undecided);
  CHECK(results[1].reason == "the deadline passed before it finished");
  CHECK(results[2].status == RunStatus::undecided);
}

TEST_CASE("suite: an interruption leaves every run with a verdict of its own") {
  std::atomic<bool> stop{false};
  SuiteOptions options;
  options.stop_requested = &stop;
  options.threads = 1;
  options.on_result = [&](const SuiteRun&, const RunResult&) { stop = true; };
  const auto results =
      report_on({run_of("raft"), run_of("raft", "second"), run_of("raft", "third")}, options)
          .results;
  CHECK(results[0].status == RunStatus::passed);
  CHECK(results[1].reason == "interrupted before it started");
  CHECK(results[2].reason == "interrupted before it started");
}

TEST_CASE("suite: a fault of the program is told of its run, and the others go on") {
  SuiteOptions options;
  options.recall = [](const SuiteRun& run, const auto&) -> std::optional<CheckOutcome> {
    if (run.name == "second") throw std::logic_error("a fault");
    return std::nullopt;
  };
  const auto report =
      report_on({run_of("raft"), run_of("raft", "second"), run_of("raft", "c")}, options);
  CHECK(report.results[0].status == RunStatus::passed);
  CHECK(report.results[1].status == RunStatus::error);
  CHECK(report.results[1].reason == "a fault");
  CHECK(report.results[2].status == RunStatus::passed);
  CHECK(worst_status(report) == RunStatus::error);
}

TEST_CASE("suite: large runs are searched again by all threads, with the same answer") {
  SuiteOptions small;
  small.small_states = 10;
  small.threads = 2;
  std::vector<std::string> told;
  small.on_result = [&](const SuiteRun& run, const auto&) { told.push_back(run.name); };
  const auto again = mixed_report(small);
  const auto once = mixed_report();
  CHECK(told == std::vector<std::string>{"raft", "must fail", "bug <&\"'>", "wrong count",
                                         "tight/servers=5"});
  for (std::size_t k = 0; k < once.results.size(); ++k) {
    CHECK(again.results[k].status == once.results[k].status);
    CHECK(again.results[k].reason == once.results[k].reason);
    CHECK(again.results[k].outcome->generated == once.results[k].outcome->generated);
  }
}

TEST_CASE("suite: --only takes a part of a name, with * and ?") {
  Suite suite;
  for (const char* name : {"raft/servers=2", "raft/servers=3", "vote-twice"}) {
    suite.runs.push_back(run_of("raft", name));
  }
  const auto count = [&](const std::string& pattern) { return only(suite, pattern).runs.size(); };
  CHECK(count("raft") == 2);
  CHECK(count("servers=3") == 1);
  CHECK(count("r*t/s*2") == 1);
  CHECK(count("servers=?") == 2);
  CHECK(count("t") == 3);
  CHECK(count("*") == 3);
  CHECK(count("t*t") == 1);
  CHECK(count("raft?") == 2);
  CHECK(count("raft/servers=4") == 0);
  CHECK(count("vote-twice?") == 0);
}

TEST_CASE("suite: witnesses never change the verdict of the properties") {
  for (const raft::Variant& variant : raft::variants()) {
    const std::string name(variant.name);
    auto run = run_of(name);
    assign_text(run.settings, "max_term", std::to_string(std::min(run.settings["max_term"], 2)));
    CheckOptions options;
    auto with = run.protocol->check(run.settings, run.properties, options, {});
    (void)served::take_witnesses(with, run.properties);
    auto choice = run.properties;
    choice.witnesses.clear();
    const auto without = run.protocol->check(run.settings, choice, options, {});
    CAPTURE(name);
    CHECK(with.verdict == without.verdict);
    CHECK(with.distinct == without.distinct);
    CHECK(with.generated == without.generated);
    CHECK(with.properties.size() == without.properties.size());
  }
  // A witness that is not there is none of the verdict's business; a property's own is.
  auto lonely = run_of("raft");
  assign_text(lonely.settings, "max_crashes", "0");
  assign_text(lonely.settings, "servers", "1");
  auto outcome = lonely.protocol->check(lonely.settings, lonely.properties, {}, {});
  CHECK(outcome.verdict == Verdict::expectation_not_met);
  const auto witnesses = served::take_witnesses(outcome, lonely.properties);
  CHECK(outcome.verdict == Verdict::holds);
  CHECK(witnesses.size() == lonely.properties.witnesses.size());
}

TEST_CASE("suite: a bound on terms that cuts behaviour is always remarked") {
  auto run = run_of("raft");
  auto result = result_of(run);
  CHECK(result.status == RunStatus::passed);
  REQUIRE(result.remarks.size() == 1);
  CHECK(result.remarks[0].text ==
        "max_term 2 leaves out some runs: only this bound forbids a timeout, first after 2 steps");
  SuiteOptions strict;
  strict.is_strict = true;
  result = result_of(run, strict);
  CHECK(result.status == RunStatus::failed);
  CHECK(result.reason.starts_with("strict: max_term 2 leaves out"));
  run.allowed = {"max_term"};
  CHECK(result_of(run, strict).status == RunStatus::passed);
  // A single server that leads has no timeout left: nothing is cut.
  run = run_of("raft");
  assign_text(run.settings, "servers", "1");
  CHECK_FALSE(has_remark(result_of(run), "max_term"));
  // A trusting server waits for its leader, whatever the bound; a term later it is cut all the
  // same.
  run = run_of("split-brain");
  assign_text(run.settings, "max_term", "1");
  assign_text(run.settings, "timeouts", "suspect");
  run.continue_after_violation = true;
  CHECK(has_remark(result_of(run), "max_term") == false);
}

TEST_CASE("suite: that a single server disputes nothing is a remark, and no failure") {
  auto run = run_of("raft");
  assign_text(run.settings, "servers", "1");
  const auto alone = result_of(run);
  CHECK(has_remark(alone, "vote_once"));
  CHECK(has_remark(alone, "election_safety"));
  CHECK(alone.status == RunStatus::passed);
  CHECK_FALSE(has_remark(result_of(run_of("raft")), "vote_once"));
}

TEST_CASE("suite: a run without any question passes --strict only if it expects a count") {
  auto run = run_of("raft");
  run.properties = raft::choose_properties(std::vector<std::string>{"none"});
  run.properties.witnesses = run.protocol->witnesses_for(run.properties);
  run.allowed = {"max_term"};
  SuiteOptions strict;
  strict.is_strict = true;
  CHECK(result_of(run).status == RunStatus::passed);
  CHECK(result_of(run, strict).status == RunStatus::failed);
  run.expectation.distinct = 161;
  CHECK(result_of(run, strict).status == RunStatus::passed);
}

TEST_CASE("suite: a witness that is never reached fails, unless it is expected") {
  auto run = run_of("raft");
  assign_text(run.settings, "servers", "3");
  assign_text(run.settings, "max_term", "1");
  assign_text(run.settings, "guards.quorum", "majority");
  assign_text(run.settings, "max_cuts", "0");
  CHECK(result_of(run).outcome->verdict == Verdict::holds);
  CheckOutcome outcome = *result_of(run).outcome;
  outcome.properties.back().verdict = PropertyVerdict::expectation_not_met;
  outcome.verdict = Verdict::expectation_not_met;
  const auto unweighed = [&] {
    CheckOutcome again = outcome;
    again.remarks.clear();
    for (const std::string_view witness : run.properties.witnesses) {
      again.properties.push_back({{std::string(witness), PropertyKind::reachable, "",
                                   PropertyVerdict::holds, false, std::nullopt}});
    }
    const auto cut = run.protocol->premises_of(premise_of_term_bound).front();
    std::ranges::find(again.properties, cut, &CheckedProperty::name)->verdict =
        PropertyVerdict::undecided;
    return again;
  };
  auto result = judged_result(run, unweighed(), {}, {}, false, {});
  REQUIRE(has_remark(result, "leader_elected"));
  CHECK(result.remarks[0].text == "leader_elected was never reached");
  CHECK_FALSE(result.remarks[0].is_allowed);
  CHECK(result.status == RunStatus::failed);
  run.expectation = property("leader_elected", PropertyVerdict::expectation_not_met);
  result = judged_result(run, unweighed(), {}, {}, false, {});
  CHECK(result.remarks[0].is_allowed);
  CHECK(result.status == RunStatus::passed);
}

namespace {

served::Sought sought_action(const raft::Settings& settings, std::string_view name) {
  const kit::Machine machine(raft::protocol_of(settings), raft::surroundings_of(settings));
  const auto is_it = [&](const kit::Action& action, const kit::World&) {
    return machine.kinds().names[action.kind] == name;
  };
  return served::seek_step(machine, is_it, nullptr);
}

}  // namespace

TEST_CASE("suite: an action that reductions hide is sought without them before it is missed") {
  raft::Settings settings;
  CHECK(sought_action(settings, "ReceiveHeartbeatReject") == served::Sought::found);
  settings.max_term = 1;
  CHECK(sought_action(settings, "ReceiveHeartbeatReject") == served::Sought::impossible);
  CHECK(sought_action(settings, "Crash") == served::Sought::impossible);
  settings.servers = 5;
  settings.max_term = 2;
  CHECK(sought_action(settings, "ReceiveHeartbeatReject") == served::Sought::found);
  settings.max_term = 1;
  CHECK(sought_action(settings, "ReceiveHeartbeatReject") == served::Sought::not_found);

  auto run = run_of("raft");
  CHECK_FALSE(has_remark(result_of(run), "ReceiveHeartbeatReject"));
  assign_text(run.settings, "max_term", "1");  // no heartbeat is of an earlier term
  CHECK_FALSE(has_remark(result_of(run), "ReceiveHeartbeatReject"));
  auto calm = run_of("split-brain");  // nobody suspects the first leader
  assign_text(calm.settings, "timeouts", "suspect");
  calm.properties = raft::choose_properties(std::vector<std::string>{"election_safety"});
  calm.properties.witnesses = calm.protocol->witnesses_for(calm.properties);
  CHECK(has_remark(result_of(calm), "ReceiveHeartbeatReject"));
  // What the settings exclude is not missed, and neither is what an ended search did not come to.
  CHECK_FALSE(has_remark(result_of(run), "Crash"));
  CHECK_FALSE(has_remark(
      result_of(expecting(run_of("split-brain"), only_verdict(Verdict::violated))), "ReceiveVote"));
}

}  // namespace scrutineer::test
