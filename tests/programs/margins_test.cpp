// The search for the margins of a lease, on a fake clock with fake searches.
#include "programs/sweep/margins.h"

#include <doctest/doctest.h>

#include "programs/rules/calls.h"
#include "programs/sweep/time_axes.h"
#include "tests/checks/sweep/fake_searches.h"

namespace scrutineer::test {
namespace {

const node::Environment store = {"store", "1s"};

// A lease that is safe while the ticks of a call and of the drift add up to at most `slack`.
class FakeLease final : public FakeSearches {
 public:
  FakeLease(const sweep::Target& its_target, int slack) : FakeSearches(its_target, 100) {
    bug = [slack](const Settings& one, Method) {
      const bool is_late = one["max_delay"] == no_bound || one["max_drift"] == no_bound ||
                           one["max_delay"] + one["max_drift"] > slack;
      return is_late ? "election_safety" : "";
    };
  }

  [[nodiscard]] sweep::BoundsPlan plan(const sweep::Assignments& varied,
                                       const sweep::Assignments& raised) override {
    sweep::PlanBuilder builder(target, varied, raised);
    const Check usual = builder.check_with({});
    builder.add({{"servers"}, {2, 3}});
    node::add_time_axes(builder, usual.settings);
    return builder.finish(usual);
  }

  [[nodiscard]] sweep::SweepResult margins() { return sweep({}, {{}}, {node::margins(store)}); }
};

sweep::Target lease_within(const sweep::Assignments& users) {
  sweep::Target target = fake_target(node::CallBounds::settings(store));
  for (const auto& [key, value] : users) target.fixed.insert(key);
  target.check_with = [users, plain = target.check_with](sweep::Assignments more) {
    more.insert(more.begin(), users.begin(), users.end());
    return plain(more);
  };
  return target;
}

}  // namespace

TEST_CASE("margins: each bound rises alone, and only the ones that hold together pass") {
  const sweep::Target target = lease_within({});
  const sweep::SweepResult result = FakeLease(target, 2).margins();
  CHECK(result.verdict == Verdict::violated);
  REQUIRE(result.findings.at(0).needs.size() == 1);
  CHECK(result.findings.at(0).needs[0].text == "a call that takes 3 s");
  CHECK(result.tables.at(0).sections.at(0)->text() ==
        "margin       slow calls: proved safe up to 2 s; at 3 s, election_safety is violated in "
        "0 steps\n"
        "margin       pauses between calls: proved safe for any duration\n"
        "margin       clock drift: proved safe up to 2 s; at 3 s, election_safety is violated "
        "in 0 steps\n"
        "margin       proved safe with three servers\n"
        "passes with  --set max_delay=2 --set max_pause=any --set max_drift=0\n");
}

TEST_CASE(
    "margins: a violation with calls of any length counts at the length of its slowest call") {
  const sweep::Target target = lease_within({{"max_delay", "0"}});
  FakeLease fake(target, 4);
  fake.least_bounds = {{kit::Fault::slow_call, 5}};
  fake.cost_of_proof = [](const Settings& one) { return one["max_delay"] > 1 ? 1000 : 0.01; };
  CHECK(fake.margins().tables.at(0).sections.at(0)->margin_texts().at(1) ==
        "slow calls: proved safe up to 1 s; undecided at 2 s; at 5 s, election_safety is "
        "violated in 0 steps");
}

TEST_CASE("margins: an unconfirmed violation beyond the user's bounds does not spoil their proof") {
  for (const int drift : {0, 1}) {
    const sweep::Target target = lease_within({{"max_delay", "0"}});
    FakeLease fake(target, 4);
    fake.bug = [&](const Settings& one, Method) -> std::string {
      if (one["max_drift"] < drift) return "";
      throw WorkStopped{StopReason::time_limit, "too early", true};
    };
    CHECK(fake.margins().verdict == (drift == 0 ? Verdict::incomplete : Verdict::holds));
  }
}

TEST_CASE("margins: within the user's bounds it holds only with a proof of them, in time") {
  const auto verdict_of = [](int delay, double cost) {
    const sweep::Target target = lease_within({{"max_delay", std::to_string(delay)}});
    FakeLease fake(target, 2);
    fake.cost_of_proof = [&](const Settings&) { return cost; };
    const Verdict verdict = fake.margins().verdict;
    CHECK(fake.clock <= 99.001);
    return verdict;
  };
  CHECK(verdict_of(2, 1) == Verdict::holds);
  CHECK(verdict_of(3, 1) == Verdict::violated);
  CHECK(verdict_of(2, 79) == Verdict::holds);  // the margins beyond them are undecided
  CHECK(verdict_of(2, 80) == Verdict::incomplete);
}

TEST_CASE("margins: a program that is not ready in time leaves the sweep incomplete") {
  const sweep::Target target = lease_within({});
  FakeLease fake(target, 2);
  fake.bug = [](const Settings&, Method) -> std::string {
    throw WorkStopped{StopReason::time_limit};
  };
  CHECK(fake.margins().verdict == Verdict::incomplete);
}

TEST_CASE("margins: the kind of a remark makes a proof inconclusive, not its words") {
  const sweep::Target target = lease_within({{"max_delay", "1"}});
  FakeLease fake(target, 2);
  fake.remarks = [](const Settings&) {
    Remark unreached = never_reached("handover");
    unreached.text = "nobody took over";
    return std::vector<Remark>{
        {"a", "idle", true}, {"b", "the store is always reached"}, unreached};
  };
  const sweep::SweepResult result = fake.margins();
  CHECK(result.verdict == Verdict::expectation_not_met);
  CHECK(result.reason == "idle; nobody took over");
}

}  // namespace scrutineer::test
