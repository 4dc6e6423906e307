// Who a bug is (fingerprints), which bugs are known (baselines), and results that are kept.
#include <doctest/doctest.h>

#include <algorithm>
#include <functional>
#include <set>

#include "checks/suite/baseline.h"
#include "checks/suite/outcome_record.h"
#include "model/raft/setting_table.h"
#include "tests/checks/suite_results.h"
#include "tests/configurations.h"
#include "tests/election/variants.h"
#include "traces/kit/rulebook.h"

namespace scrutineer::test {
namespace {

// The trace with these actions.
std::optional<Trace> trace_of(const std::vector<std::string>& actions, const Settings& settings) {
  return replayed(*raft::subject().model(settings), "none", actions);
}

std::string slice_of(const Trace& trace, const Settings& settings,
                     const std::vector<bool>& is_needed = {}) {
  return raft::subject().model(settings)->canonical_slice(trace, is_needed);
}

std::optional<Trace> found_in(const std::string& variant) {
  const auto report = report_on({run_of(variant)});
  for (const CheckedProperty& one : report.results[0].outcome->properties) {
    if (one.name == "election_safety") return one.trace;
  }
  return std::nullopt;
}

SuiteRun holding(const std::string& variant, std::string name = "") {
  return run_of(variant, std::move(name));
}

std::string baseline_text(const SuiteReport& report) {
  return Baseline().updated(report.suite, report.results);
}

}  // namespace

TEST_CASE("suite: a slice is the same under every renaming of the servers") {
  for (const char* variant :
       {"split-brain", "write-up-fix", "vote-twice", "obey-stale-heartbeats"}) {
    CAPTURE(variant);
    const Settings settings = run_of(variant).settings;
    const std::optional<Trace> trace = found_in(variant);
    const std::string slice = slice_of(*trace, settings);
    std::string names = "123";
    do {
      std::vector<std::string> actions = actions_of(*trace);
      for (std::string& action : actions) {
        for (std::size_t k = 1; k < action.size(); ++k) {
          const bool is_server = action[k - 1] == 'n' && action[k] >= '1' && action[k] <= '3';
          if (is_server) action[k] = names[static_cast<std::size_t>(action[k] - '1')];
        }
      }
      CHECK(slice_of(*trace_of(actions, settings), settings) == slice);
    } while (std::next_permutation(names.begin(), names.end()));
  }
}

TEST_CASE("suite: a slice leaves out what is not needed, and keeps what tells bugs apart") {
  const Settings settings = run_of("split-brain").settings;
  const std::optional<Trace> trace = found_in("split-brain");
  CHECK(slice_of(*trace, settings) == "Timeout n1\nTimeout n2\n");
  CHECK(slice_of(*trace, settings, {false, true}) == "Timeout n1\n");
  CHECK(slice_of(*trace, settings, {false, false}).empty());
  const std::string twice = slice_of(*found_in("vote-twice"), run_of("vote-twice").settings);
  const std::string denied = slice_of(*found_in("count-denials"), run_of("count-denials").settings);
  CHECK(twice != denied);
  CHECK(fingerprint("a", twice) != fingerprint("a", denied));
  CHECK(fingerprint("a", twice) != fingerprint("b", twice));
}

TEST_CASE("suite: links of a partition are part of a slice, under renamings too") {
  const Settings settings = raft::values_of(settings_of("max_cuts=1"));
  const std::optional<Trace> trace = trace_of({"Partition({n1 n2} {n3})"}, settings);
  CHECK(slice_of(*trace, settings) == "Partition n1/n2 n1/n3 n2/n1 n3/n1\n");
}

TEST_CASE("suite: one bug is one fingerprint within all bounds that show it the same way") {
  std::set<std::string> fingerprints;
  for (const int servers : {2, 3, 4, 5}) {
    for (const int max_term : {1, 2}) {
      auto run = run_of("split-brain");
      assign_text(run.settings, "servers", std::to_string(servers));
      assign_text(run.settings, "max_term", std::to_string(max_term));
      const auto result = report_on({run}).results.at(0);
      REQUIRE(!result.bugs.empty());
      fingerprints.insert(result.bugs[0].fingerprint);
    }
  }
  CHECK(fingerprints.size() == 1);
}

TEST_CASE("suite: a bug of the baseline is known and fails nothing") {
  const auto first = report_on({holding("split-brain")});
  CHECK(first.results[0].status == RunStatus::failed);
  const Baseline baseline(baseline_text(first));
  REQUIRE(baseline.entries().size() == 2);  // with the companion
  CHECK(baseline.entries()[0].slice == "Timeout n1 | Timeout n2");
  SuiteOptions options;
  options.baseline = &baseline;
  const auto second = report_on({holding("split-brain"), holding("vote-twice")}, options);
  CHECK(second.results[0].status == RunStatus::known);
  CHECK(second.results[0].bugs.at(0).standing == BugStanding::known);
  CHECK(second.results[1].status == RunStatus::failed);
  CHECK(second.results[1].bugs.at(0).standing == BugStanding::fresh);
  CHECK(second.fixed.empty());
  // The same bug in another run is the same bug; a wrong count beside it is not forgiven.
  auto counted = holding("split-brain", "elsewhere");
  counted.expectation.distinct = 4;
  const auto third = report_on({holding("split-brain", "other"), counted}, options);
  CHECK(third.results[0].status == RunStatus::known);
  CHECK(third.results[1].status == RunStatus::failed);
  CHECK(third.results[1].reason == "distinct is 5, expected 4");
}

TEST_CASE("suite: a bug is fixed where its run now holds, and nowhere else") {
  const Baseline baseline(baseline_text(report_on({holding("split-brain", "x")})));
  SuiteOptions options;
  options.baseline = &baseline;
  CHECK(report_on({holding("raft", "x")}, options).fixed.size() == 2);
  CHECK(report_on({holding("raft", "y")}, options).fixed.empty());        // took no part
  CHECK(report_on({holding("vote-twice", "x")}, options).fixed.empty());  // may hide it
  auto cut = holding("raft", "x");
  cut.budget.states_max = 10;
  CHECK(report_on({cut}, options).fixed.empty());  // not decided

  // What is written then: found bugs in, bugs gone out, what was not asked about as it was.
  const auto written = [&](std::vector<SuiteRun> runs) {
    const auto report = report_on(std::move(runs), options);
    return Baseline(baseline.updated(report.suite, report.results)).entries();
  };
  CHECK(written({holding("raft", "x")}).empty());
  CHECK(written({holding("raft", "y")}) == baseline.entries());
  CHECK(written({holding("split-brain", "x")}) == baseline.entries());
  CHECK(written({cut}) == baseline.entries());
  CHECK(written({holding("split-brain", "y")}).size() == 4);
}

TEST_CASE("suite: a baseline is read as it is written, and refused with the line otherwise") {
  const Baseline baseline("# a comment\n\na-1\trun\tTimeout n1\nb-2\tother\t");
  REQUIRE(baseline.entries().size() == 2);
  CHECK(baseline.entries()[0] == BaselineEntry{"a-1", "run", "Timeout n1"});
  CHECK(baseline.has("b-2"));
  CHECK_FALSE(baseline.has("b"));
  CHECK_THROWS_WITH_AS(Baseline("a\tb\tc\nno tabs\n"),
                       "line 2: accepted: a fingerprint, a run and its steps, separated by tabs",
                       NotABaseline);
}

TEST_CASE("suite: a kept outcome is the outcome that was found") {
  for (const char* variant : {"raft", "split-brain", "forget-vote", "obey-stale-heartbeats"}) {
    CAPTURE(variant);
    const auto run = run_of(variant);
    const auto plan =
        run.protocol->plan(run.settings, run.properties, run.protocol->all_reductions());
    const auto found = run.protocol->check(run.settings, run.properties, {}, plan.in_force);
    const std::string key = record_key("scrutineer 1", run, plan.in_force);
    const std::string record = outcome_record(key, found);
    const auto kept = read_outcome_record(record, key, run);
    CHECK(kept.verdict == found.verdict);
    CHECK(kept.stop == found.stop);
    CHECK(kept.distinct == found.distinct);
    CHECK(kept.generated == found.generated);
    CHECK(kept.expanded == found.expanded);
    CHECK(kept.depth == found.depth);
    CHECK(kept.actions == found.actions);
    REQUIRE(kept.properties.size() == found.properties.size());
    for (std::size_t p = 0; p < found.properties.size(); ++p) {
      const auto& one = found.properties[p];
      CHECK(kept.properties[p].name == one.name);
      CHECK(kept.properties[p].verdict == one.verdict);
      CHECK(kept.properties[p].stops_search == one.stops_search);
      REQUIRE((kept.properties[p].trace.has_value()) == (one.trace.has_value()));
      if (!one.trace) continue;
      CHECK(kept.properties[p].trace->steps == one.trace->steps);
    }
    CHECK(outcome_record(key, kept) == record);
  }
}

TEST_CASE("suite: the record of a search that ended with its last witness is read back") {
  auto run = run_of("raft");
  run.properties = raft::choose_properties(std::vector<std::string>{"leader_elected"});
  const auto found = run.protocol->check(run.settings, run.properties, {}, {});
  REQUIRE(found.stop == StopReason::witnessed);
  const std::string key = record_key("scrutineer 1", run, {});
  CHECK(read_outcome_record(outcome_record(key, found), key, run).stop == StopReason::witnessed);
}

TEST_CASE("suite: a damaged record is refused, whichever byte is damaged") {
  const auto run = run_of("split-brain");
  const std::string key = record_key("scrutineer 1", run, {});
  const std::string record =
      outcome_record(key, run.protocol->check(run.settings, run.properties, {}, {}));
  CHECK_NOTHROW((void)read_outcome_record(record, key, run));
  for (std::size_t k = 0; k < record.size(); ++k) {
    std::string damaged = record;
    damaged[k] = static_cast<char>(damaged[k] ^ 1);
    CHECK_THROWS_AS((void)read_outcome_record(damaged, key, run), NotARecord);
  }
  for (const std::size_t length : {std::size_t{0}, std::size_t{10}, record.size() - 1}) {
    CHECK_THROWS_AS((void)read_outcome_record(record.substr(0, length), key, run), NotARecord);
  }
}

// With the right checksum: a record must not be believed what it cannot show.
TEST_CASE("suite: a record that lies about a violation is refused by the judge") {
  const auto run = run_of("split-brain");
  const std::string key = record_key("scrutineer 1", run, {});
  const std::string record =
      outcome_record(key, run.protocol->check(run.settings, run.properties, {}, {}));
  const std::string body = record.substr(record.find('\n') + 1);
  const auto forged = [&](const std::string& from, const std::string& to) {
    std::string text = body;
    REQUIRE(text.find(from) != std::string::npos);
    text.replace(text.find(from), from.size(), to);
    return fmt::format("scrutineer-result 1 {:016x}\n{}", text_hash(text), text);
  };
  CHECK_NOTHROW((void)read_outcome_record(forged("Timeout(n1)", "Timeout(n1)"), key, run));
  for (const auto& pair : std::vector<std::pair<std::string, std::string>>{
           {"\"Timeout(n1)\",\"Timeout(n2)\"", "\"Timeout(n1)\""},
           {"Timeout(n2)", "Timeout(n9)"},
           {"\"name\":\"election_safety\"", "\"name\":\"single_leader\""},
           {"\"stop\":1", "\"stop\":4"},
           {"\"verdict\":1", "\"verdict\":7"},
           {"scrutineer 1", "scrutineer 2"},
           {"\"depth\":2", "\"depth\":\"2\""}}) {
    const auto& from = pair.first;
    const auto& to = pair.second;
    CAPTURE(to);
    CHECK_THROWS_AS((void)read_outcome_record(forged(from, to), key, run), NotARecord);
  }
}

TEST_CASE("suite: the key of a record changes with everything that the outcome depends on") {
  const auto run = run_of("raft");
  std::set<std::string> keys = {record_key("a", run, {}), record_key("b", run, {}),
                                record_key("a", run, run.protocol->all_reductions())};
  CHECK(keys.size() == 3);
  for (const Setting& setting : run.settings.table()) {
    auto other = run;
    const int value = run.settings.get(setting);
    other.settings.set(setting, value == setting.max ? setting.min : value + 1);
    if (setting.type == SettingType::text) assign_text(other.settings, setting.key, "n1-n2");
    CHECK(keys.insert(record_key("a", other, {})).second);
  }
  auto other = run;
  other.properties = raft::choose_properties(std::vector<std::string>{"election_safety"});
  CHECK(keys.insert(record_key("a", other, {})).second);
  other.continue_after_violation = true;
  CHECK(keys.insert(record_key("a", other, {})).second);
  other.properties.companions_stop = false;
  CHECK(keys.insert(record_key("a", other, {})).second);
  const std::vector<std::function<void(Limits&)>> budgets = {
      [](Limits& budget) { budget.states_max = 5; },
      [](Limits& budget) { budget.memory_bytes_max = 5; },
      [](Limits& budget) { budget.time_max = std::chrono::milliseconds(5); }};
  for (const auto& set : budgets) {
    other = run;
    set(other.budget);
    CHECK(keys.insert(record_key("a", other, {})).second);
  }
  // Names and expectations are no part of it.
  other = run;
  other.name = "another";
  other.expectation.distinct = 5;
  CHECK_FALSE(keys.insert(record_key("a", other, {})).second);
}

TEST_CASE("suite: only what ended by itself is kept, and what is kept is not searched") {
  std::vector<std::string> kept;
  SuiteOptions options;
  options.keep = [&](const SuiteRun& run, const auto&, const auto&) { kept.push_back(run.name); };
  options.threads = 1;
  const auto report = mixed_report(options);
  CHECK(kept == std::vector<std::string>{"raft", "must fail", "bug <&\"'>", "wrong count"});
  kept.clear();
  options.recall = [&](const SuiteRun& run, const ReductionPlan& plan) {
    return std::optional(run.protocol->check(run.settings, run.properties, {}, plan.in_force));
  };
  const auto again = report_on({run_of("raft")}, options);
  CHECK(kept.empty());
  CHECK(again.results[0].is_cached);
  CHECK(again.results[0].status == RunStatus::passed);
  CHECK_FALSE(report.results[0].is_cached);
}

}  // namespace scrutineer::test
