// Tests the scheduler and the default strategy, on a fake clock with fake searches.
#include <cmath>
#include <random>

#include <doctest/doctest.h>

#include "checks/sweep/proved_runs.h"
#include "checks/sweep/report.h"
#include "checks/sweep/rising_bounds.h"
#include "tests/checks/sweep/fake_searches.h"

namespace scrutineer::test {
namespace {

using Call = FakeSearches::Call;
constexpr double endless = 1e6;

bool may_decide_verdict(const Settings& values) {
  return values["servers"] >= 3 && values["max_term"] >= 2;
}

std::vector<Call> calls_where(const FakeSearches& fake,
                              const std::function<bool(const Call&)>& is) {
  std::vector<Call> some;
  std::ranges::copy_if(fake.calls, std::back_inserter(some), is);
  return some;
}

bool is_proof(const Call& one) { return one.method != Method::hunt; }

// Notes when its one phase runs, and until when.
struct Stopwatch final : sweep::Strategy {
  std::vector<sweep::Phase> phases() override {
    return {{sweep::schedule::after_hunts,
             [this](sweep::Scheduler& scheduler, sweep::ResultTable&, const Deadline& deadline) {
               begun = sweep::Seconds(scheduler.searches.now().time_since_epoch()).count();
               granted = scheduler.left_until(deadline).count();
             }}};
  }
  double begun = -1, granted = -1;
};

}  // namespace

TEST_CASE("scheduler: quick proofs earn holds, and the sweep ends early") {
  const sweep::Target target = fake_target();
  FakeSearches fake(target, 100);
  const sweep::SweepResult result = fake.sweep();
  CHECK(result.verdict == Verdict::holds);
  CHECK(result.reason.empty());
  CHECK(fake.clock < 1);
  for (const sweep::BoundsResult& one : result.tables.at(0).results)
    CHECK(one.status == sweep::Status::proved);
  // One short hunt in each set of bounds comes before any proof.
  const auto first_proof = std::ranges::find_if(fake.calls, is_proof);
  CHECK(first_proof - fake.calls.begin() == std::ssize(result.tables[0].results));
}

TEST_CASE("scheduler: if nothing ends, each phase takes its share, and the verdict is incomplete") {
  const sweep::Target target = fake_target();
  FakeSearches fake(target, 100);
  fake.cost_of_proof = [](const Settings&) { return endless; };
  fake.cost_of_short_hunt = endless;
  const sweep::SweepResult result = fake.sweep();
  CHECK(result.verdict == Verdict::incomplete);
  CHECK(result.reason == "no proof of 3 servers with two elections came to its end in time");
  const std::vector<Call> proofs = calls_where(fake, is_proof);
  REQUIRE(!proofs.empty());
  CHECK(proofs.front().begin == doctest::Approx(15));
  CHECK(proofs.back().end <= 91.001);
  CHECK(fake.clock == doctest::Approx(99));
}

TEST_CASE("scheduler: the proof that the verdict needs gets most of the phase") {
  const sweep::Target target = fake_target();
  for (const double cost : {70.0, 75.0}) {
    FakeSearches fake(target, 100);
    fake.cost_of_proof = [&](const Settings& one) { return may_decide_verdict(one) ? cost : 0.01; };
    // The phase has 91 s, and that proof gets four fifths of it.
    CHECK(fake.sweep().verdict == (cost < 72 ? Verdict::holds : Verdict::incomplete));
  }
}

TEST_CASE("scheduler: a proof that has outlasted its slice gets three times as much") {
  const sweep::Target target = fake_target();
  FakeSearches fake(target, 100);
  const auto is_slow = [](const Settings& one) { return one["servers"] == 5; };
  fake.cost_of_proof = [&](const Settings& one) { return is_slow(one) ? endless : 0.01; };
  CHECK(fake.sweep().verdict == Verdict::holds);
  const auto tries =
      calls_where(fake, [&](auto& one) { return is_proof(one) && is_slow(one.settings); });
  REQUIRE(tries.size() >= 2);
  CHECK(tries[0].limit == doctest::Approx(9.1).epsilon(0.01));
  CHECK(tries[1].limit == doctest::Approx(3 * tries[0].limit));
  // Larger bounds are not tried, since they would only take longer.
  for (const Call& one : tries) CHECK(one.settings == tries[0].settings);
}

TEST_CASE("scheduler: a proof counts only if there is time to validate it") {
  const sweep::Target target = fake_target();
  FakeSearches fake(target, 100);
  fake.cost_of_validation = 101;
  const sweep::SweepResult result = fake.sweep();
  CHECK(result.verdict == Verdict::incomplete);
  CHECK(sweep::proved_runs(result).empty());
}

TEST_CASE("scheduler: proofs get the time that validation has not needed") {
  const sweep::Target target = fake_target();
  FakeSearches fake(target, 100);
  // Only the first validation is slow, as if later ones reused its spot checks.
  fake.cost_of_validation = 50;
  fake.remarks = [&](const Settings&) {
    fake.cost_of_validation = 0;
    return std::vector<Remark>();
  };
  const sweep::SweepResult result = fake.sweep();
  for (const sweep::BoundsResult& one : result.tables.at(0).results)
    CHECK(one.status == sweep::Status::proved);
}

TEST_CASE(
    "scheduler: after a finding it hunts briefly for the others; with continues, it proves them") {
  const sweep::Target target = fake_target();
  for (const bool continues : {false, true}) {
    FakeSearches fake(target, 100);
    fake.bug = [](const Settings& one, Method) {
      return one["max_crashes"] > 0 ? "vote_once" : "";
    };
    int reported = 0;
    const sweep::SweepResult result =
        fake.sweep({.continues = continues, .on_finding = [&](const auto&, bool) { ++reported; }});
    CHECK(result.verdict == Verdict::violated);
    CHECK(reported == 1);
    CHECK(result.findings.at(0).property().name == "vote_once");
    const auto has_crash = [](const Call& one) { return one.settings["max_crashes"] > 0; };
    const std::span later(std::ranges::find_if(fake.calls, has_crash) + 1, fake.calls.end());
    CHECK(!later.empty());
    CHECK(std::ranges::any_of(later, is_proof) == continues);
    for (const Call& one : later) CHECK(one.asked == std::vector<std::string>{"election_safety"});
  }
}

TEST_CASE("scheduler: it lists other violations right after a finding, and keeps to that time") {
  const sweep::Target target = fake_target();
  FakeSearches fake(target, 100);
  fake.cost_of_short_hunt = 3;
  fake.bug = [](const Settings& one, Method) {
    return one["servers"] == 2 ? "election_safety" : "vote_once";
  };
  const sweep::SweepResult result = fake.sweep();
  CHECK(result.findings.size() == 1);
  REQUIRE(result.others.size() == 1);
  CHECK(result.others[0].property().name == "election_safety");
  CHECK(fake.clock <= 3 + 10.001);
}

TEST_CASE("scheduler: three servers with two elections and a crash come before five") {
  const sweep::Target target = fake_target();
  FakeSearches fake(target, 100);
  (void)fake.sweep();
  const auto first = [&](int servers, int terms, int crashes) {
    return std::ranges::find_if(fake.calls, [&](const Call& one) {
      return one.settings["servers"] == servers && one.settings["max_term"] == terms &&
             one.settings["max_crashes"] == crashes;
    });
  };
  CHECK(first(3, 2, 0) < first(3, 2, 1));
  CHECK(first(3, 2, 1) < first(4, 1, 0));
  CHECK(first(4, 1, 0) < first(5, 1, 0));
}

TEST_CASE("scheduler: hunts on a node program go in rounds, until a round meets nothing new") {
  const sweep::Target target = fake_target();
  FakeSearches fake(target, 100);
  int with_news = 0;
  const auto is_crashing = [](const Settings& one) {
    return one["servers"] == 3 && one["max_term"] == 2 && one["max_crashes"] == 1;
  };
  fake.has_new_calls = [&](const Settings& one) { return is_crashing(one) && ++with_news <= 3; };
  (void)fake.sweep();
  CHECK(calls_where(fake, [&](auto& one) {
          return !is_proof(one) && is_crashing(one.settings);
        }).size() == 4);
}

TEST_CASE("scheduler: a refusal takes back what the plan has left out, and nothing else") {
  const sweep::Target target = fake_target();
  for (const bool has_guess : {true, false}) {
    FakeSearches fake(target, 100);
    fake.change_plan = [&](sweep::BoundsPlan& plan) {
      if (has_guess && plan.raised.empty()) plan.guessed = {{"pre_vote", "true"}};
    };
    fake.bug = [&](const Settings& one, Method) -> std::string {
      if (one["pre_vote"] != 0 || !has_guess) throw kit::Refusal("its state lacks something");
      return "";
    };
    if (has_guess) CHECK(fake.sweep().verdict == Verdict::holds);
    if (!has_guess) CHECK_THROWS_AS((void)fake.sweep(), kit::Refusal);
  }
}

TEST_CASE("scheduler: a violation after a restart without a disk waits for a plainer one") {
  const sweep::Target target = fake_target();
  for (const bool has_plainer : {false, true}) {
    FakeSearches fake(target, 100);
    fake.lacks_disk = true;
    fake.cost_of_proof = [](const Settings&) { return endless; };
    fake.bug = [&](const Settings& one, Method) {
      return one["max_crashes"] > 0 || (has_plainer && one["servers"] == 4) ? "election_safety"
                                                                            : "";
    };
    const sweep::SweepResult result = fake.sweep();
    REQUIRE(result.findings.size() == 1);
    CHECK(result.findings[0].attempt.check.settings["max_crashes"] == (has_plainer ? 0 : 1));
    CHECK(calls_where(fake, [](auto& one) { return one.settings["max_crashes"] > 0; }).size() == 1);
    if (!has_plainer) CHECK(fake.clock == doctest::Approx(89));  // refining gets the rest
  }
}

TEST_CASE("scheduler: after a signal no search begins, and nothing holds") {
  const sweep::Target target = fake_target();
  FakeSearches fake(target, 100);
  fake.bug = [&](const Settings&, Method) {
    fake.signal = fake.calls.size() == 2;
    return "";
  };
  const sweep::SweepResult result = fake.sweep();
  CHECK(fake.calls.size() == 3);
  CHECK(result.is_interrupted);
  CHECK(result.verdict == Verdict::incomplete);
}

TEST_CASE("scheduler: it begins again with the settings that are asked for, six times at most") {
  const sweep::Target target = fake_target();
  for (const int enough : {2, 100}) {
    FakeSearches fake(target, 100);
    fake.asks = [&](const Settings& one) -> sweep::Assignments {
      if (one["max_losses"] >= enough) return {};
      return {{"max_losses", std::to_string(one["max_losses"] + 1)}};
    };
    const sweep::SweepResult result = fake.sweep();
    REQUIRE(result.tables.size() == 1);
    const sweep::Assignments raised = {{"max_losses", enough == 2 ? "2" : "7"}};
    CHECK(result.tables[0].plan.raised == raised);
    for (const sweep::ProvedRun& one : sweep::proved_runs(result)) {
      CHECK(one.run.settings["max_losses"] == std::min(enough, 7));
    }
  }
}

TEST_CASE("scheduler: rules that fail for one size lose that size; for the usual size, the sweep") {
  const sweep::Target target = fake_target();
  const auto sweep_without = [&](int servers) {
    FakeSearches fake(target, 100);
    fake.bug = [&](const Settings& one, Method) {
      return one["servers"] == servers ? throw kit::RuleFault("no such size") : "";
    };
    return fake.sweep();
  };
  const sweep::SweepResult result = sweep_without(4);
  CHECK(result.verdict == Verdict::holds);
  const sweep::ResultTable& table = result.tables.at(0);
  for (const sweep::BoundsResult& one : table.results) {
    CHECK((one.status == sweep::Status::refused) == (table.plan.servers_of(one.bounds) == 4));
  }
  CHECK_THROWS_AS((void)sweep_without(3), kit::RuleFault);
}

TEST_CASE("scheduler: an untested property, a wrong view or an unseen election never holds") {
  const sweep::Target target = fake_target();
  const auto verdict_with = [&](const std::function<void(FakeSearches&)>& change) {
    FakeSearches fake(target, 100);
    change(fake);
    const sweep::SweepResult result = fake.sweep();
    return std::pair(result.verdict, result.reason);
  };
  const auto remarks_below = [](int terms) {
    return [terms](FakeSearches& fake) {
      fake.remarks = [terms](const Settings& one) {
        return std::vector<Remark>(one["max_term"] < terms ? 1 : 0, {"vote_once", "idle", true});
      };
    };
  };
  const auto unmet = [](std::string why) { return std::pair(Verdict::expectation_not_met, why); };
  CHECK(verdict_with(remarks_below(3)).first == Verdict::holds);
  CHECK(verdict_with(remarks_below(9)) == unmet("idle"));
  CHECK(verdict_with([](FakeSearches& fake) {
          fake.change_plan = [](sweep::BoundsPlan& one) { one.unobservable_reason = "blind"; };
        }) == unmet("blind"));
  CHECK(verdict_with([](FakeSearches& fake) {
          fake.change_plan = [](sweep::BoundsPlan& one) { one.needs_trial = true; };
          fake.remarks = [](const Settings&) {
            return std::vector<Remark>{{.subject = "view", .text = "slip", .is_final = true}};
          };
        }) == unmet("slip"));
}

TEST_CASE("scheduler: variations share each phase evenly, and all of them have to hold") {
  const sweep::Target target = fake_target();
  FakeSearches fake(target, 100);
  const auto is_slow = [](const Settings& one) { return one["pre_vote"] != 0; };
  fake.cost_of_proof = [&](const Settings& one) { return is_slow(one) ? endless : 0.01; };
  const sweep::SweepResult result =
      fake.sweep({}, {{{"pre_vote", "true"}}, {{"pre_vote", "false"}}});
  CHECK(result.verdict == Verdict::incomplete);
  CHECK(result.reason.starts_with("with pre_vote true, "));
  CHECK(earned_verdict(result.tables.at(1).evidence) == Verdict::holds);
  const auto slow =
      calls_where(fake, [&](auto& one) { return is_proof(one) && is_slow(one.settings); });
  CHECK(slow.back().end == doctest::Approx(45.5).epsilon(0.01));
}

TEST_CASE("scheduler: the phase of another strategy runs between the default ones, in its slot") {
  const sweep::Target target = fake_target();
  FakeSearches fake(target, 100);
  fake.cost_of_short_hunt = endless;
  const auto other = std::make_shared<Stopwatch>();
  CHECK(fake.sweep({}, {{}}, {sweep::rising_bounds(), other}).verdict == Verdict::holds);
  CHECK(other->begun == doctest::Approx(15));
  CHECK(other->granted == doctest::Approx(15));
  // A strategy that proves nothing cannot make the sweep hold.
  CHECK(FakeSearches(target, 100).sweep({}, {{}}, {other}).verdict == Verdict::incomplete);
}

TEST_CASE("scheduler: its table lists one caveat for each topic, whatever their words") {
  const sweep::Target target = fake_target();
  FakeSearches fake(target, 100);
  fake.remarks = [](const Settings& one) {
    std::vector<Remark> all;
    for (const char* topic : {"first", "second"}) {
      all.push_back({.subject = "bound",
                     .text = "cuts with " + std::to_string(one["servers"]),
                     .kind = Remark::Kind::caveat,
                     .topic = topic});
    }
    return all;
  };
  const std::string text = table_text(fake.sweep(), {});
  const std::size_t second = text.find("cuts with", text.find("cuts with") + 1);
  CHECK(second != std::string::npos);
  CHECK(second == text.rfind("cuts with"));
}

TEST_CASE("scheduler: its table gets short headings if it would be too wide") {
  const sweep::Target target = fake_target();
  sweep::SweepResult result = FakeSearches(target, 100).sweep();
  const auto headings = [&] {
    const std::string text = table_text(result, {});
    return text.substr(0, text.find('\n'));
  };
  CHECK(headings().find("  max_term  ") != std::string::npos);
  result.tables.at(0).plan.axes.back().keys = {"max_" + std::string(46, 'x')};
  CHECK(headings().find("  term  ") != std::string::npos);
  CHECK(headings().size() <= 100);
}

TEST_CASE("scheduler: proofs do not hold beside a violation that a limit has left unconfirmed") {
  for (const bool loses_finding : {false, true}) {
    const sweep::Target target = fake_target();
    FakeSearches fake(target, 100);
    fake.bug = [&](const Settings& one, Method method) -> std::string {
      if (method == Method::hunt || one["servers"] < 5) return "";
      throw WorkStopped{StopReason::time_limit, "too early", loses_finding};
    };
    CHECK(fake.sweep().verdict == (loses_finding ? Verdict::incomplete : Verdict::holds));
  }
}

TEST_CASE("scheduler: with random costs, it keeps its time, and holds only with a large proof") {
  const sweep::Target target = fake_target();
  std::set<Verdict> seen;
  for (std::uint64_t seed = 0; seed < 60; ++seed) {
    CAPTURE(seed);
    std::mt19937_64 random(seed);
    const auto factor = [&] { return 1 + static_cast<double>(random() % 400) / 20; };
    const double per_server = factor(), per_term = factor(), per_crash = factor();
    FakeSearches fake(target, 100);
    fake.cost_of_validation = factor() - 1;
    fake.cost_of_proof = [&](const Settings& one) {
      return 0.001 * std::pow(per_server, one["servers"]) * std::pow(per_term, one["max_term"]) *
             std::pow(per_crash, one["max_crashes"]);
    };
    const sweep::SweepResult result = fake.sweep();
    seen.insert(result.verdict);
    CHECK(fake.clock <= 100.001);
    const auto runs = sweep::proved_runs(result);
    const auto is_large = [](const sweep::ProvedRun& one) {
      return may_decide_verdict(one.run.settings);
    };
    CHECK((result.verdict == Verdict::holds) == std::ranges::any_of(runs, is_large));
    for (auto one = fake.calls.begin(); one != fake.calls.end(); ++one) {
      const auto has_proved_it = [&](const Call& earlier) {
        return earlier.is_exhaustive && earlier.settings == one->settings;
      };
      CHECK(one->limit > 0);
      CHECK(std::none_of(fake.calls.begin(), one, has_proved_it));
    }
  }
  CHECK(seen == std::set{Verdict::holds, Verdict::incomplete});
}

}  // namespace scrutineer::test
