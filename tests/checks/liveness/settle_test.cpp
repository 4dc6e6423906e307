// Whether elections come to an end. The graph is of plain states; that these can do what whole
// states can is held against the machine here, step by step.
#include <doctest/doctest.h>

#include <map>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "checks/liveness/futures.h"
#include "checks/protocols/kit_subject.h"
#include "checks/protocols/raft/subject.h"
#include "cli/files/protocols.h"
#include "model/kit/orderly.h"
#include "model/kit/renaming.h"
#include "tests/checks/liveness/plain_graph.h"
#include "tests/paths.h"
#include "tests/run_program.h"
#include "tests/sizes.h"

namespace scrutineer::test {
namespace {

using kit::Orderly;
using kit::Weather;
using kit::World;

constexpr const char* goal = "leader_followed";

// What may come next, as far as it matters.
std::set<World> plain_steps(const Orderly& rules, const World& world, Weather weather) {
  std::set<World> all;
  rules.for_each_step(world, weather, [&](const kit::Action&, const World& next) {
    all.insert(rules.plain(next, weather));
  });
  all.erase(rules.plain(world, weather));
  return all;
}

// Follows whole states, with real terms, and asks at each whether its plain one can do the same.
std::size_t compared_states(const Orderly& rules, const World& begin, Weather weather,
                            int terms_max, std::size_t states_max) {
  std::set<World> known = {begin};
  std::vector<World> rest = {begin};
  for (std::size_t k = 0; k < rest.size() && k < states_max; ++k) {
    const World world = rest[k];
    const World plain = rules.plain(world, weather);
    CHECK(rules.plain(plain, weather) == plain);
    REQUIRE(plain_steps(rules, plain, weather) == plain_steps(rules, world, weather));
    rules.for_each_step(world, weather, [&](const kit::Action&, const World& next) {
      const bool is_near = rules.latest_term(next, Weather::troubled) <= terms_max;
      if (is_near && known.insert(next).second) rest.push_back(next);
    });
  }
  return std::min(rest.size(), states_max);
}

// The answer by its definition: walks from each state anew.
Verdict plain_answer(const served::Settings& settings, const Property<kit::Cluster>& asked,
                     int terms, bool is_recurring) {
  const Orderly rules(*settings.machine, terms);
  PlainGraph troubled;
  troubled.add(rules.plain(settings.machine->initial(), Weather::troubled));
  troubled.follow(rules, Weather::troubled);
  PlainGraph calm;
  std::set<std::size_t> begins;
  for (std::size_t k = 0; k < troubled.states.size(); ++k) {
    if (!troubled.is_quiet[k]) continue;
    const World begin = rules.plain(troubled.states[k], Weather::calm);
    if (served::has_majority(*settings.machine, begin)) begins.insert(calm.add(begin));
  }
  calm.follow(rules, Weather::calm);
  const auto any = [](const std::set<std::size_t>& some, const auto& condition) {
    return std::any_of(some.begin(), some.end(), condition);
  };
  std::vector<std::set<std::size_t>> following;
  std::vector<bool> is_good;
  for (std::size_t k = 0; k < calm.states.size(); ++k) {
    following.push_back(calm.following(k));
    is_good.push_back(
        is_recurring ? asked.holds(calm.states[k]) : !any(following[k], [&](std::size_t one) {
          return calm.is_cut[one] || calm.begins_term[one] || !asked.holds(calm.states[one]);
        }));
  }
  const bool is_always = std::all_of(calm.states.begin(), calm.states.end(), asked.holds);
  Verdict verdict = is_recurring && is_always ? Verdict::expectation_not_met : Verdict::holds;
  for (const std::size_t begin : begins) {
    for (const std::size_t k : following[begin]) {
      if (any(following[k], [&](std::size_t one) { return is_good[one]; })) continue;
      if (!any(following[k], [&](std::size_t one) { return calm.is_cut[one]; })) {
        return Verdict::violated;
      }
      verdict = Verdict::incomplete;
    }
  }
  return verdict;
}

}  // namespace

TEST_CASE("settle: both questions about the end have the answers of their definitions" *
          doctest::test_suite("unsanitized")) {
  const std::string alone =
      "reaches: a.role == 'leader' and count(others, function(b) return b.role == 'leader' end) == "
      "0";
  const Subject& raft = raft::subject().asking(std::vector<std::string>{alone});
  std::map<Verdict, int> seen;
  using Changes = std::vector<std::string>;
  for (const Changes& changes :
       std::vector<Changes>{{"max_crashes=1"},
                            {"max_cuts=2", "cut=links"},
                            {"max_cuts=2", "cut=links", "guards.step_down_on_higher_term=false"},
                            {"max_cuts=2", "cut=links", "pre_vote=true"},
                            {"max_cuts=1", "cut=links", "sticky_votes=true"}}) {
    const bool is_sampled =
        changes.size() == 1 || changes.back() == "guards.step_down_on_higher_term=false";
    if (!is_sampled && !runs_all()) continue;
    const Settings values = settings_with(raft, changes);
    const served::Settings configured =
        raft.rulebook()->configured(served::for_loops(values, {LivenessKind::settles, ""}));
    for (const std::string& name : {std::string(goal), alone, std::string("n1_gives_way")}) {
      for (const LivenessKind kind : {LivenessKind::settles, LivenessKind::recurs}) {
        const std::string all = fmt::format("{}: {}", fmt::join(changes, " "), name);
        CAPTURE(all);
        CAPTURE(kind);
        const Verdict expected =
            plain_answer(configured, raft.rulebook()->property(configured, name),
                         kit::max_term_of(values), kind == LivenessKind::recurs);
        // The definition is applied within the lag. Beyond it, a deaf server disturbs nobody.
        const bool runs_away =
            expected == Verdict::incomplete && changes.back() == "sticky_votes=true";
        CHECK(foreseen(raft, values, {kind, name}).verdict ==
              (runs_away ? Verdict::holds : expected));
        ++seen[expected];
      }
    }
  }
  CHECK(seen[Verdict::holds] >= sized(1, 3));
  CHECK(seen[Verdict::violated] >= sized(1, 3));
}

TEST_CASE("settle: n1 stands for every server that may be a stale leader") {
  const Subject& raft = raft::subject();
  for (const bool is_heeded : {true, false}) {
    const std::string guard = "guards.step_down_on_higher_term=";
    const Settings values =
        settings_with(raft, {"max_cuts=2", "cut=links", guard + (is_heeded ? "true" : "false")});
    const served::Settings configured =
        raft.rulebook()->configured(served::for_loops(values, {LivenessKind::settles, ""}));
    const Property<kit::Cluster> of_n1 = raft.rulebook()->property(configured, "n1_gives_way");
    for (std::uint8_t i = 1; i <= 3; ++i) {
      Property<kit::Cluster> of_i = of_n1;
      of_i.holds = [&](const kit::Cluster& cluster) {
        kit::NewNames names{0, 1, 2, 3};
        std::swap(names[1], names[i]);
        World world;
        static_cast<kit::Cluster&>(world) = cluster;
        return of_n1.holds(kit::renamed(*configured.rules, world, names));
      };
      CHECK(plain_answer(configured, of_i, kit::max_term_of(values), true) ==
            (is_heeded ? Verdict::holds : Verdict::violated));
    }
  }
}

TEST_CASE("settle: what is left out of a state does not matter for what follows") {
  const std::string files = test_paths::source() + "/examples/protocols/";
  const Subject& raft = raft::subject();
  const Subject& raft_file = *cli::find_protocol(files + "raft.lua");
  const Subject& bully = *cli::find_protocol(files + "bully.lua");
  using Changes = std::vector<std::string>;
  struct Row {
    const Subject* protocol;
    Changes changes;
  };
  for (const Row& row : std::vector<Row>{
           {&raft, {"max_crashes=1"}},
           {&raft, {"max_cuts=2", "cut=links", "pre_vote=true", "sticky_votes=true"}},
           {&raft, {"max_cuts=1", "max_crashes=1", "check_quorum=true", "max_entries=1"}},
           {&raft, {"max_cuts=2", "cut=links", "network=fifo", "max_transfers=1"}},
           {&raft_file, {"max_cuts=1", "max_crashes=1"}},
           {&bully, {"max_cuts=1", "max_crashes=1"}}}) {
    const Subject* const protocol = row.protocol;
    const Changes& changes = row.changes;
    CAPTURE(protocol->name);
    Changes all = {"timeouts=suspect", "max_term=7"};
    if (find_setting(protocol->settings, "max_term") == nullptr) all.pop_back();
    all.insert(all.end(), changes.begin(), changes.end());
    if (changes.back() != "network=fifo") all.emplace_back("network=at-most-once");
    const auto configured = protocol->rulebook()->configured(settings_with(*protocol, all));
    const Orderly rules(*configured.machine, 7);
    constexpr std::size_t states_max = 1500;
    CHECK(compared_states(rules, configured.machine->initial(), Weather::troubled, 3, states_max) >
          400);
    // Calm after some trouble.
    World begin = configured.machine->initial();
    for (int k = 0; k < 40; ++k) {
      std::vector<World> next;
      rules.for_each_step(begin, Weather::troubled,
                          [&](const kit::Action&, const World& one) { next.push_back(one); });
      begin = next[static_cast<std::size_t>(k) % next.size()];
      if (rules.latest_term(begin, Weather::troubled) >= 4) break;
      (void)compared_states(rules, begin, Weather::calm, 5, 100);
    }
  }
}

TEST_CASE("settle: what ends Raft's elections under a partial partition, and what does not") {
  const Subject& raft = *cli::find_protocol("raft");
  const auto verdict = [&](std::vector<std::string> changes, const char* assumed = "chance") {
    for (const char* own : {"cut=links", "max_cuts=2", "max_term=3"}) changes.emplace_back(own);
    return foreseen(raft, settings_with(raft, changes),
                    {LivenessKind::settles, goal, 0, Fairness::named(assumed)})
        .verdict;
  };
  CHECK(verdict({}, "chance,mutual") == Verdict::violated);
  CHECK(verdict({"check_quorum=true"}, "chance,mutual") == Verdict::violated);
  CHECK(verdict({"pre_vote=true"}, "chance,mutual") == Verdict::holds);
  CHECK(verdict({}) == Verdict::violated);
  CHECK(verdict({"pre_vote=true"}) == Verdict::violated);
  CHECK(verdict({"check_quorum=true"}) == Verdict::violated);
  CHECK(verdict({"pre_vote=true", "check_quorum=true"}) == Verdict::holds);
  CHECK(verdict({"pre_vote=true", "sticky_votes=true", "check_quorum=true"}) == Verdict::holds);
}

TEST_CASE("settle: the loop of a trace closes, some terms later, with nothing failing in it") {
  const Subject& raft = *cli::find_protocol("raft");
  const LivenessResult found =
      foreseen(raft, settings_with(raft, {"cut=links", "max_cuts=2"}),
               {LivenessKind::settles, goal, 0, Fairness::named("chance,mutual")});
  REQUIRE(found.trace.has_value());
  CHECK(found.sequel.terms_later > 0);
  REQUIRE(found.sequel.round > 0);
  const std::vector<std::string>& actions = actions_of(*found.trace);
  for (std::size_t k = found.sequel.calm_from; k < actions.size(); ++k) {
    CHECK(actions[k].find("Cut") == std::string::npos);
  }
  // Once more around, as the report claims: the same actions are possible again, in later terms.
  const auto& full = raft::subject();
  const auto configured = full.rulebook()->configured(found.settings);
  const Orderly rules(*configured.machine, 7);
  World world = configured.machine->initial();
  std::vector<World> states = {world};
  for (const std::string& text : actions) {
    std::optional<World> next;
    configured.machine->for_each_step(world, [&](const kit::Action& action, const World& one) {
      if (!next && describe(action, configured) == text) next = one;
    });
    REQUIRE(next);
    states.push_back(world = *next);
  }
  const World& begin = states[actions.size() - found.sequel.round];
  CHECK(begin != world);
  CHECK(rules.plain(begin, Weather::calm) == rules.plain(world, Weather::calm));
}

TEST_CASE("settle: the command tells the loop or the standstill, and what it rests on") {
  const ProgramResult good = run_inside({"settle", "raft"});
  CHECK(good.exit_status == 0);
  CHECK(good.out.find("HOLDS: once the faults stop, leader_followed comes and stays, ") !=
        std::string::npos);
  CHECK(good.out.find("any number of terms") != std::string::npos);
  const ProgramResult loop = run_inside({"settle", "raft", "--set", "cut=links", "--set",
                                         "max_cuts=2", "--fairness", "chance,mutual"});
  CHECK(loop.exit_status == 1);
  CHECK(loop.out.find(" repeat for ever, each time ") != std::string::npos);
  const ProgramResult deaf = run_inside({"settle", "raft", "--set", "sticky_votes=true", "--set",
                                         "cut=links", "--set", "max_cuts=1"});
  CHECK(deaf.exit_status == 0);  // whoever hears nobody goes ahead for ever, and nobody minds
  CHECK(unbroken(deaf.out).find(
            "while no server or message is more than max_lag behind until failures stop") !=
        std::string::npos);
  const std::string file = test_paths::source() + "/examples/protocols/ring.lua";
  CHECK(run_inside({"settle", file}).exit_status == 65);
}

TEST_CASE("settle: messages that answer each other for ever come to no end") {
  const TemporaryFolder folder;
  const std::string file = folder.write("ping-pong.lua", R"(
protocol("ping-pong", "each message is answered by another")
volatile { leads = flag }
message "Ping" {}
function input.Lead(me) broadcast(Ping {}) end
function receive.Ping(me, m) send(m.from, Ping {}) end
waits_for_silence("Lead", "leader")
function signal(me) return me.leads end
function heeds(me) return all_nodes - me.id end
reachable("leader", "some node leads", function(a) return a.leads end)
)");
  const ProgramResult told = run_inside({"settle", file, "--servers", "2"});
  CHECK_MESSAGE(told.exit_status == 1, told.out << told.err);
  CHECK(told.out.find(" repeat for ever.") != std::string::npos);
}

TEST_CASE("settle: an old entry does not keep a loop from closing") {
  const std::vector<std::string> asked = {"settle", "raft", "--set", "max_entries=1"};
  CHECK(run_inside(asked).exit_status == 0);
  // A leader's log is full all around this loop.
  const ProgramResult full = run_inside(
      {"settle", "raft", "--set", "max_entries=1", "--set", "cut=links", "--set", "max_cuts=2"});
  CHECK_MESSAGE(full.exit_status == 1, full.err);
  const TemporaryFolder folder;
  const std::string file = folder.write("for-ever.lua", R"(
protocol("for-ever", "a node writes one entry, and then goes on from term to term")
persistent { term = term, log = log }
message "Word" {}
function input.Timeout(me)
  me.term = me.term + 1
  if #me.log == 0 then me.log = me.log + entry(me.term, me.id) end
end
function receive.Word(me, m) end
waits_for_silence("Timeout", "leader")
function signal(me) return false end
function heeds(me) return all_nodes - me.id end
reachable("written", "there is an entry", function(a) return #a.log > 0 end)
)");
  const ProgramResult told = run_inside({"settle", file, "--servers", "1"});
  CHECK_MESSAGE(told.out.find("repeats for ever, each time 1 term later") != std::string::npos,
                told.out << told.err);
}

TEST_CASE("settle: a goal that names a term is refused") {
  const ProgramResult told =
      run_inside({"settle", "raft", "--reaches", "a.role == \"leader\" and a.term == term_0 + 1"});
  CHECK(told.exit_status == 65);
  CHECK(told.err.find("any number of terms") != std::string::npos);
}

}  // namespace scrutineer::test
