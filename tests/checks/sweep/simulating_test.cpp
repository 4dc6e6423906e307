// Tests how a sweep divides its time with a simulation, and how it lists causes. All is fake.
#include "checks/sweep/simulating.h"

#include <doctest/doctest.h>

#include "checks/sweep/recovering.h"
#include "tests/checks/sweep/fake_searches.h"

namespace scrutineer::test {
namespace {

// Each run takes 10 ms and has 100 events, so the least patience lasts 75 runs.
struct SimulatedSweep {
  static constexpr double seconds_of_sweep = 100;

  struct FakeSimulator final : simulation::Simulator {
    explicit FakeSimulator(SimulatedSweep& its_owner) : owner(its_owner) {}

    std::optional<simulation::Found> go_on(const simulation::Effort& effort) override {
      simulation::Tally& sum = owner.tally;
      if (owner.has_endless_run) owner.fake.clock += effort.deadline.left(owner.fake.now()).count();
      while (owner.has_time_for_runs && effort.goes_on(sum) &&
             effort.deadline.left(owner.fake.now()) > sweep::Seconds()) {
        owner.fake.clock += owner.seconds_of_run;
        if (owner.fake.clock > seconds_of_sweep) break;
        sum.events += 100;
        sum.leader_changes = sum.recovered = ++sum.runs;
        if (!owner.causes.contains(sum.runs)) continue;
        sum.events_at_last_cause = sum.events;
        simulation::Found found{{}, owner.causes.at(sum.runs)};
        found.property.name = found.cause.property;
        found.property.verdict = PropertyVerdict::violated;
        found.property.trace.emplace();
        return found;
      }
      return std::nullopt;
    }
    std::optional<simulation::Found> follow(const std::string&) override { return std::nullopt; }
    [[nodiscard]] const simulation::Tally& tally() const override { return owner.tally; }
    [[nodiscard]] std::shared_ptr<const Coverage> coverage() const override { return nullptr; }

    SimulatedSweep& owner;
  };

  sweep::SweepResult run() {
    fake.change_plan = [this](sweep::BoundsPlan& plan) {
      plan.simulations.emplace_back();
      plan.has_margins = is_lease;
      fake.clock += seconds_of_start;
    };
    fake.new_simulator = [this] {
      ++simulators;
      first_run_at = fake.clock;
      return std::make_unique<FakeSimulator>(*this);
    };
    sweep::Strategies strategies = sweep::Offer().strategies();
    strategies.push_back(sweep::simulating(1, true));
    if (has_walks) strategies.push_back(sweep::recovering(1));
    return fake.sweep(options, {{}}, strategies);
  }

  void plant(std::uint64_t run_number, const char* property, Harm harm, std::size_t line) {
    causes[run_number] = {property, harm, Site{{"node.go", line}}};
  }

  const sweep::Target target = fake_target();
  FakeSearches fake{target, seconds_of_sweep};
  double seconds_of_run = 0.01, seconds_of_start = 0, first_run_at = 0;
  bool has_walks = false, is_lease = false, has_time_for_runs = true, has_endless_run = false;
  int simulators = 0;
  sweep::SweepOptions options;
  simulation::Tally tally;
  std::map<std::uint64_t, Cause> causes;
};

}  // namespace

TEST_CASE_FIXTURE(SimulatedSweep, "simulating: a small program that holds ends in seconds") {
  CHECK(run().verdict == Verdict::holds);
  CHECK(tally.runs == 3 * 75);
  CHECK(fake.clock < 4);
}

TEST_CASE_FIXTURE(SimulatedSweep, "simulating: it comes first, and then a hunt shortens its run") {
  causes[3] = {"election_safety"};
  fake.cost_of_short_hunt = 1;
  fake.bug = [](const Settings&, Method) { return "election_safety"; };
  double named_at = -1;
  options.on_violation = [&](auto&) { named_at = named_at < 0 ? fake.clock : named_at; };
  const sweep::SweepResult result = run();
  CHECK(named_at == doctest::Approx(3 * seconds_of_run));
  REQUIRE(result.findings.size() == 1);
  CHECK(result.findings[0].attempt.check.method == Method::hunt);
}

TEST_CASE_FIXTURE(SimulatedSweep, "simulating: a violation outlasts a restart and a signal") {
  plant(3, "election_safety", Harm::two_leaders, 1);
  SUBCASE("restart") {
    fake.asks = [](const Settings& one) {
      return one["max_cuts"] == 0 ? sweep::Assignments{{"max_cuts", "1"}} : sweep::Assignments();
    };
  }
  SUBCASE("signal") {
    options.on_violation = [&](auto&) { fake.signal = true; };
  }
  CHECK(run().verdict == Verdict::violated);
}

TEST_CASE_FIXTURE(SimulatedSweep, "simulating: proofs that the verdict can spare leave it time") {
  fake.cost_of_proof = [](const Settings& one) { return one["max_term"] > 2 ? 1e6 : 0.01; };
  CHECK(run().verdict == Verdict::holds);
  CHECK(static_cast<double>(tally.runs) * seconds_of_run > 25);
}

TEST_CASE_FIXTURE(SimulatedSweep, "simulating: a slow first run leaves the hunts their turn") {
  seconds_of_start = 0.4 * seconds_of_sweep;
  has_endless_run = true;
  fake.bug = [](const Settings&, Method) { return "election_safety"; };
  CHECK(run().verdict == Verdict::violated);
  // The later phases keep their shares, which add up to 54 %.
  CHECK(fake.calls.at(0).begin == doctest::Approx(46));
}

TEST_CASE_FIXTURE(SimulatedSweep, "simulating: hopeless proofs give it most of the time") {
  fake.cost_of_proof = [](const Settings&) { return 1e6; };
  SUBCASE("a sample passes") { CHECK(run().verdict == Verdict::sampled); }
  SUBCASE("unless the user wants a proof") {
    options.wants_proof = true;
    CHECK(run().verdict == Verdict::incomplete);
  }
  CHECK(static_cast<double>(tally.runs) * seconds_of_run > 50);
}

TEST_CASE_FIXTURE(SimulatedSweep, "simulating: proofs leave slow code the runs of a pass") {
  fake.cost_of_proof = [](const Settings& one) { return one["max_term"] == 1 ? 1 : 1e6; };
  seconds_of_run = 0.3;
  CHECK(run().verdict == Verdict::sampled);
}

TEST_CASE_FIXTURE(SimulatedSweep, "simulating: a sample without evidence does not pass") {
  fake.cost_of_proof = [](const Settings&) { return 1e6; };
  std::string reason;
  SUBCASE("few runs") { std::tie(seconds_of_run, reason) = std::pair(1.0, "that a pass needs"); }
  SUBCASE("a missing fault") { tally.missing_faults = {reason = "crashes"}; }
  SUBCASE("an untested property") { tally.untested = {reason = "handover"}; }
  const sweep::SweepResult result = run();
  CHECK(result.verdict == Verdict::incomplete);
  CHECK(result.reason.ends_with(reason));
}

TEST_CASE_FIXTURE(SimulatedSweep, "simulating: a statement that always fails spoils any sample") {
  fake.cost_of_proof = [](const Settings&) { return 1e6; };
  tally.remarks = {{"sql", "it fails each time", true}};
  const sweep::SweepResult result = run();
  CHECK(result.verdict == Verdict::expectation_not_met);
  CHECK(result.reason == "it fails each time");
}

TEST_CASE_FIXTURE(SimulatedSweep, "simulating: a run that outlasts the sweep gets a warning") {
  seconds_of_run = 2 * seconds_of_sweep;
  const sweep::SweepResult result = run();
  CHECK(result.verdict == Verdict::incomplete);
  CHECK(std::ranges::any_of(result.tables.at(0).sections, [](const auto& one) {
    return one->text().find("no run has ended in time") != std::string::npos;
  }));
}

TEST_CASE_FIXTURE(SimulatedSweep, "simulating: proofs without a simulated run do not hold") {
  has_time_for_runs = false;
  const sweep::SweepResult result = run();
  CHECK(!result.tables.at(0).validated_results().empty());
  CHECK(result.verdict == Verdict::incomplete);
  CHECK(result.reason == "no simulated run came to its end in time");
}

TEST_CASE_FIXTURE(SimulatedSweep, "simulating: a slow start does not take the first run's turn") {
  seconds_of_start = 0.5 * seconds_of_sweep;
  fake.cost_of_proof = [](const Settings&) { return 1e6; };
  (void)run();
  CHECK(tally.runs > 0);
  CHECK(first_run_at < seconds_of_start + 1);
}

TEST_CASE_FIXTURE(SimulatedSweep, "simulating: a long proof that can end keeps its time") {
  fake.cost_of_proof = [](const Settings& values) { return values["max_term"] == 1 ? 2 : 45; };
  CHECK(run().verdict == Verdict::holds);
}

TEST_CASE_FIXTURE(SimulatedSweep, "simulating: simulated code gets no walks of recovery") {
  has_walks = true;
  tally.blocks = 1000;
  fake.cost_of_proof = [](const Settings&) { return 1e6; };
  CHECK(run().verdict == Verdict::sampled);
  CHECK(fake.samples.empty());
  CHECK(static_cast<double>(tally.runs) * seconds_of_run > 50);
}

TEST_CASE_FIXTURE(SimulatedSweep, "simulating: it goes on while causes come, and sorts them") {
  plant(10, "vote_once", Harm::broken_rule, 1);
  plant(80, "election_safety", Harm::two_leaders, 2);
  plant(150, "election_safety", Harm::two_leaders, 2);
  plant(220, "election_safety", Harm::two_leaders, 3);
  plant(290, "committed_stays", Harm::lost_data, 4);
  plant(400, "no_panic", Harm::panic, 5);
  const sweep::SweepResult result = run();
  REQUIRE(result.findings.size() == 1);
  std::vector<std::size_t> lines = {result.findings[0].cause.value().line.value().line};
  for (const sweep::Finding& one : result.others)
    lines.push_back(one.cause.value().line.value().line);
  CHECK(lines == std::vector<std::size_t>{4, 2, 3, 1});
  CHECK(tally.runs == 290 + 75);
}

TEST_CASE_FIXTURE(SimulatedSweep, "simulating: an early bug of a slow lease hides no later one") {
  is_lease = true;
  seconds_of_run = 0.3;
  plant(2, "no_panic", Harm::panic, 1);
  plant(190, "single_leader", Harm::two_leaders, 2);
  CHECK(run().others.size() == 1);
  CHECK(tally.runs == simulation::runs_of_pass);
}

TEST_CASE_FIXTURE(SimulatedSweep, "simulating: panics at one line differ by their words") {
  std::uint64_t number = 0;
  for (const char* text : {"n1 has lost 'a7'", "n2 has lost 'be'", "raft is shut down"}) {
    plant(++number, "no_panic", Harm::panic, 1);
    causes[number].panic = text;
  }
  const sweep::SweepResult result = run();
  REQUIRE(result.others.size() == 1);
  CHECK(result.others[0].cause.value().panic == "raft is shut down");
}

TEST_CASE_FIXTURE(SimulatedSweep, "simulating: a lease keeps its runs when the sweep restarts") {
  is_lease = true;
  bool has_asked = false;
  fake.asks = [&](const Settings&) {
    const bool asks = tally.runs > 0 && !std::exchange(has_asked, true);
    return asks ? sweep::Assignments{{"max_cuts", "1"}} : sweep::Assignments();
  };
  const sweep::SweepResult result = run();
  CHECK(has_asked);
  CHECK(simulators == 1);
  CHECK(result.tables.at(0).simulations.size() == 1);
}

TEST_CASE_FIXTURE(SimulatedSweep, "simulating: a violation that does not repeat is not green") {
  tally.unconfirmed.add("run 3 has violated vote_once");
  const sweep::SweepResult result = run();
  CHECK(result.verdict == Verdict::incomplete);
  CHECK(result.reason == "run 3 has violated vote_once");
}

}  // namespace scrutineer::test
