// What elections rest on where chance does not decide whose timer fires: see
// `explorer/graph/step_graph.h`.
#include <doctest/doctest.h>

#include <functional>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "checks/liveness/futures.h"
#include "checks/protocols/kit_subject.h"
#include "checks/protocols/raft/subject.h"
#include "tests/checks/liveness/plain_graph.h"
#include "tests/run_program.h"
#include "tests/sizes.h"

namespace scrutineer::test {
namespace {

// The states from which a fair way without end has what is unwanted again and again, as a greatest
// fixed point (Emerson and Lei, 1985): a step stays as long as steps that stay lead from it to one
// that meets each demand.
std::set<std::size_t> unwanted(const PlainGraph& graph,
                               const std::function<bool(std::size_t)>& is_inside,
                               const std::function<bool(const PlainGraph::Step&)>& is_unwanted) {
  std::vector<std::function<bool(const PlainGraph::Step&)>> demands = {
      is_unwanted, [&](const PlainGraph::Step& one) { return bool(graph.is_quiet[one.from]); }};
  std::set<PlainGraph::Task> tasks;
  for (const auto& some : graph.ready) tasks.insert(some.begin(), some.end());
  for (const PlainGraph::Task& task : tasks) {
    demands.emplace_back([&graph, task](const PlainGraph::Step& one) {
      return one.task == task || graph.ready[one.from].count(task) == 0;
    });
  }
  std::vector<PlainGraph::Step> left;
  for (const PlainGraph::Step& one : graph.all_steps) {
    if (is_inside(one.from) && is_inside(one.to)) left.push_back(one);
  }
  for (std::size_t before = left.size() + 1; before != left.size();) {
    before = left.size();
    for (const auto& is_met : demands) {
      std::set<std::size_t> leading;  // to a step that meets it
      for (const PlainGraph::Step& one : left) {
        if (is_met(one)) leading.insert(one.from);
      }
      for (std::size_t size = 0; size != leading.size();) {
        size = leading.size();
        for (const PlainGraph::Step& one : left) {
          if (leading.count(one.to) == 1) leading.insert(one.from);
        }
      }
      std::erase_if(left, [&](const PlainGraph::Step& one) { return leading.count(one.to) == 0; });
    }
  }
  std::set<std::size_t> states;
  for (const PlainGraph::Step& one : left) states.insert(one.from);
  for (std::size_t k = 0; k < graph.states.size(); ++k) {  // or nothing happens any more
    const bool is_end = graph.steps[k].empty() && !graph.is_cut[k];
    if (is_end && is_inside(k) && is_unwanted({k, k, {}, false})) states.insert(k);
  }
  return states;
}

}  // namespace

TEST_CASE("fairness: small elections have as many bad beginnings as a fixed point finds" *
          doctest::test_suite("unsanitized")) {
  const Subject& raft = raft::subject();
  int with_bad_ones = 0;
  using Changes = std::vector<std::string>;
  for (const Changes& changes :
       std::vector<Changes>{{"max_crashes=1"},
                            {"max_cuts=2", "cut=links"},
                            {"max_cuts=2", "cut=links", "guards.step_down_on_higher_term=false"},
                            {"max_cuts=2", "cut=links", "check_quorum=true"},
                            {"max_cuts=2", "cut=links", "pre_vote=true"}}) {
    if (changes.back() != "guards.step_down_on_higher_term=false" && !runs_all()) continue;
    const std::string all = fmt::format("{}", fmt::join(changes, " "));
    CAPTURE(all);
    const Settings values = settings_with(raft, changes);
    const served::Settings configured =
        raft.rulebook()->configured(served::for_loops(values, {LivenessKind::settles, ""}));
    const kit::Orderly rules(*configured.machine, kit::max_term_of(values));
    PlainGraph troubled;
    troubled.add(rules.plain(configured.machine->initial(), kit::Weather::troubled));
    troubled.follow(rules, kit::Weather::troubled);
    PlainGraph calm;
    std::vector<std::size_t> begins;
    for (std::size_t k = 0; k < troubled.states.size(); ++k) {
      const kit::World begin = rules.plain(troubled.states[k], kit::Weather::calm);
      if (served::has_majority(*configured.machine, begin)) begins.push_back(calm.add(begin));
    }
    calm.follow(rules, kit::Weather::calm);
    for (const std::string goal : {"leader_followed", "n1_gives_way"}) {
      const auto has_goal = raft.rulebook()->property(configured, goal).holds;
      for (const LivenessKind kind : {LivenessKind::settles, LivenessKind::recurs}) {
        CAPTURE(goal);
        CAPTURE(kind);
        const auto bad = unwanted(
            calm,
            [&](std::size_t k) {
              return kind == LivenessKind::settles || !has_goal(calm.states[k]);
            },
            [&](const PlainGraph::Step& one) {
              return one.begins_term || !has_goal(calm.states[one.from]);
            });
        const auto expected = std::count_if(begins.begin(), begins.end(), [&](std::size_t begin) {
          const auto after = calm.following(begin);
          return std::any_of(after.begin(), after.end(),
                             [&](std::size_t k) { return bad.count(k) == 1; });
        });
        const LivenessResult found =
            foreseen(raft, values, {kind, goal, 0, Fairness::named("fast,timers,heartbeats")});
        CHECK(static_cast<long>(found.failing) == expected);
        CHECK((foreseen(raft, values, {kind, goal}).failing == 0 || found.failing > 0));
        with_bad_ones += expected > 0 ? 1 : 0;
      }
    }
  }
  CHECK(with_bad_ones > 0);
}

TEST_CASE("fairness: what chance brings about, timers in a bad order may prevent for ever") {
  const TemporaryFolder folder;
  const std::string file = folder.write("lamps.lua", R"(
protocol("lamps", "each node switches its own lamp")
volatile { lit = flag }
message "Word" {}
function input.Switch(me) me.lit = not me.lit end
function receive.Word(me, m) end
waits_for_silence("Switch", "leader")
function signal(me) return false end
function heeds(me) return all_nodes - me.id end
reachable("both", "both lamps are lit", function(a, b) return a.lit and b.lit end)
)");
  const auto asked = [&](std::vector<std::string> words) {
    words.insert(words.begin(), {"settle", file, "--servers", "2", "--again"});
    return run_inside(words);
  };
  const ProgramResult lucky = asked({});
  CHECK_MESSAGE(lucky.exit_status == 0, lucky.out << lucky.err);
  CHECK(unbroken(lucky.out).find("; chance decides whose timer fires next; ") != std::string::npos);
  const ProgramResult unlucky = asked({"--fairness", "fast,timers", "--json", "-"});
  CHECK_MESSAGE(unlucky.exit_status == 1, unlucky.out << unlucky.err);
  const auto json = nlohmann::json::parse(unlucky.out).at("properties").at(0);
  CHECK(json.at("name") == "again and again if fast and timers: both");
  CHECK(json.at("length") == 4);  // on and off, each
  CHECK(json.at("future").at("fairness") == "fast and timers");
  CHECK(json.at("future").at("sequel").at("loop_from") == 0);
  const ProgramResult unknown = asked({"--fairness", "timer"});
  CHECK(unknown.exit_status == 64);
  CHECK(unknown.err.find("did you mean 'timers'?; accepted: some of fast, chance") !=
        std::string::npos);
}

TEST_CASE("fairness: a suite names it with the question") {
  const TemporaryFolder folder;
  const std::string suite = folder.write("suite.toml", R"(
[defaults]
cut = "links"
max_cuts = 2
[[run]]
name = "short"
properties = ["leader_stays if fast and timers"]
expect = { "leader_stays if fast and timers" = "violated" }
[[run]]
name = "long"
properties = ["settles if timers are fair: leader_followed"]
expect = { verdict = "violated" }
)");
  for (int k = 0; k < 2; ++k) {  // from the cache the second time
    const ProgramResult told =
        run_inside({"suite", suite, "--strict", "--cache", folder.path() + "/cache"});
    CHECK_MESSAGE(told.exit_status == 0, told.out << told.err);
  }
  CHECK(run_inside({"check", "raft", "--property", "leader_possible if timers are fair"})
            .exit_status == 64);
}

}  // namespace scrutineer::test
