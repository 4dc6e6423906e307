// Traps, against a plain search on whole states: no tables, no reductions, no graph.
#include <doctest/doctest.h>

#include <map>
#include <optional>
#include <span>
#include <sstream>

#include "checks/protocols/kit_subject.h"
#include "cli/files/protocols.h"
#include "tests/checks/liveness/plain_graph.h"
#include "tests/paths.h"
#include "tests/run_program.h"

namespace scrutineer::test {
namespace {

using kit::Machine;
using kit::World;

// What it is with no fault to come: as it is, without what is on one link, and without anything.
std::vector<World> after_loss(World world, const Machine& machine, bool may_lose) {
  world.crashes = static_cast<std::uint8_t>(machine.bounds().max_crashes);
  world.cuts = static_cast<std::uint8_t>(machine.bounds().max_cuts);
  std::vector<World> all = {world};
  if (!may_lose) return all;
  for (const auto& link : kit::all_links(machine.bounds().servers)) {
    std::erase_if(all.emplace_back(world).messages, [&](kit::Value message) {
      const kit::Envelope envelope = machine.protocol().envelope(message);
      return std::pair(envelope.from, envelope.to) == link;
    });
  }
  all.emplace_back(world).messages.clear();
  return all;
}

// Every state that can follow, with its distance.
std::map<World, std::size_t> future_of(const Machine& machine, const World& begin) {
  std::map<World, std::size_t> known = {{begin, 0}};
  std::vector<World> rest = {begin};
  for (std::size_t k = 0; k < rest.size(); ++k) {
    const World world = rest[k];
    const std::size_t length = known.at(world) + 1;
    machine.for_each_step(world, [&](const kit::Action&, const World& next) {
      if (known.emplace(next, length).second) rest.push_back(next);
    });
  }
  return known;
}

struct Nearest {
  std::size_t traps = 0;
  std::size_t length = 0;  // to the nearest trap
};

// `steps_max`: of the way out. `is_each_loss`: else only the last of `after_loss` is tried.
Nearest traps_in(const Machine& machine, const Property<kit::Cluster>& goal,
                 std::size_t steps_max = SIZE_MAX, bool may_lose = true,
                 bool is_each_loss = false) {
  Nearest found;
  std::optional<std::size_t> nearest;
  std::map<World, bool> is_trap;
  for (const auto& [world, length] : future_of(machine, machine.initial())) {
    const std::vector<World> all = after_loss(world, machine, may_lose);
    for (const World& calm : std::span(all).last(is_each_loss ? all.size() : 1)) {
      const auto [place, is_new] = is_trap.emplace(calm, true);
      if (is_new) {
        for (const auto& [next, distance] : future_of(machine, calm)) {
          if (distance <= steps_max && goal.holds(next)) place->second = false;
        }
        if (place->second) ++found.traps;
      }
      if (place->second) nearest = std::min(nearest.value_or(length), length);
    }
  }
  found.length = nearest.value_or(0);
  return found;
}

const std::string protocol_files = test_paths::source() + "/examples/protocols/";

// The file's own settings, with those of "servers=2 max_cuts=1" on top.
Settings settings_in(const Subject& file, const std::string& text) {
  Settings settings(file.settings);
  std::istringstream words(text);
  for (std::string word; words >> word;) {
    assign_text(settings, word.substr(0, word.find('=')), word.substr(word.find('=') + 1));
  }
  return settings;
}

// A protocol file under some settings, and what it has to reach.
struct GoalOfFile {
  GoalOfFile(const std::string& file, const std::string& settings)
      : services(*cli::find_protocol(protocol_files + file)),
        values(settings_in(services, settings)),
        configured(services.rulebook()->configured(values)) {
    for (auto& one : services.rulebook()->properties(configured)) {
      if (one.kind == PropertyKind::reachable && goal.name.empty()) goal = one;
    }
    REQUIRE(!goal.name.empty());
  }

  const Subject& services;
  Settings values;
  served::Settings configured;
  Property<kit::Cluster> goal;
};

// Steps to the nearest state from which no leader can come about; 0 if there is none.
std::size_t nearest_trap(const std::string& name, const std::string& settings) {
  const Subject& file = *cli::find_protocol(protocol_files + name);
  const LivenessResult found =
      foreseen(file, settings_in(file, settings), {LivenessKind::possible, "leader"});
  REQUIRE(found.stop == StopReason::exhausted);
  return !found.trace ? 0 : found.trace->steps.size();
}

}  // namespace

TEST_CASE("possible: traps are those that a plain search finds, as near") {
  std::size_t with_traps = 0;
  for (const auto& [file, settings] : std::vector<std::pair<std::string, std::string>>{
           {"new.lua", ""},
           {"new.lua", "max_crashes=1"},
           {"new.lua", "servers=2 max_cuts=1 network=at-most-once"},
           {"new.lua", "guards.promise_once=false"},
           {"ring.lua", "max_crashes=1"},
           {"ring.lua", "servers=2 max_cuts=1"},
           {"lease-lock.lua", "servers=2 max_writes=2"}}) {
    const auto& file_here = file;  // clang 14 captures no structured binding
    CAPTURE(file_here);
    const GoalOfFile asked(file, settings);
    const Nearest expected = traps_in(*asked.configured.machine, asked.goal);
    const LivenessResult found =
        foreseen(asked.services, asked.values, {LivenessKind::possible, asked.goal.name});
    CHECK(found.verdict == (expected.traps > 0 ? Verdict::violated : Verdict::holds));
    CHECK((!found.trace ? 0 : found.trace->steps.size()) == expected.length);
    with_traps += expected.traps > 0 ? 1 : 0;
  }
  CHECK(with_traps >= 2);
  CHECK(with_traps < 7);
}

TEST_CASE("possible: each kind of loss, and none, has the traps that a plain search finds") {
  std::map<bool, int> with_traps;
  for (const std::string file : {"new.lua", "ring.lua"}) {
    for (const std::string network : {"duplicating", "at-most-once", "rpc", "fifo max_queue=3"}) {
      for (const std::string faults : {"", "max_crashes=1", "max_cuts=1"}) {
        for (const bool may_lose : {false, true}) {
          const std::string settings =
              "servers=2 network=" + network + " " + faults + (may_lose ? "" : " max_losses=0");
          CAPTURE(file);
          CAPTURE(settings);
          const GoalOfFile asked(file, settings);
          const Nearest expected =
              traps_in(*asked.configured.machine, asked.goal, SIZE_MAX, may_lose, true);
          const LivenessResult found =
              foreseen(asked.services, asked.values, {LivenessKind::possible, asked.goal.name});
          if (found.at_bound > 0) {  // a queue was full, which the plain search takes for a rule
            CHECK(network.starts_with("fifo"));
            continue;
          }
          CHECK(found.verdict == (expected.traps > 0 ? Verdict::violated : Verdict::holds));
          CHECK((!found.trace ? 0 : found.trace->steps.size()) == expected.length);
          CHECK(found.sequel.losses() <= (may_lose ? 1 : 0));
          with_traps[expected.traps > 0] += 1;
        }
      }
    }
  }
  CHECK(with_traps[false] >= 5);
  CHECK(with_traps[true] >= 5);
}

TEST_CASE(
    "possible: a server that never learns the term blocks two of three, until the third is back") {
  const Subject& file = *cli::find_protocol(protocol_files + "etcd-8243.lua");
  const auto answer = [&](LivenessKind kind, const std::string& guards) {
    return foreseen(file, settings_in(file, "max_crashes=1 " + guards), {kind, "leader"});
  };
  const std::string as_it_was = "guards.answer_in_asked_term=false guards.refuse_old_terms=false";
  CHECK(answer(LivenessKind::unrepaired, as_it_was).verdict == Verdict::violated);
  CHECK(answer(LivenessKind::possible, as_it_was).verdict == Verdict::holds);
  CHECK(answer(LivenessKind::unrepaired, "").verdict == Verdict::holds);
}

TEST_CASE("possible: who ignores later terms makes no trap, for whoever is furthest can stand") {
  const Subject& raft = *cli::find_protocol("raft");
  const Settings values = settings_in(raft, "guards.step_down_on_higher_term=false max_lag=2");
  const LivenessResult found = foreseen(raft, values, {LivenessKind::possible, "leader_followed"});
  CHECK(found.verdict == Verdict::holds);
  CHECK(found.steps_at_most == 3);  // a timeout, a request and a vote: no refusal has a part in it
}

TEST_CASE("possible: a check that is cut off goes on from its checkpoint, to the same answer") {
  const TemporaryFolder folder;
  const std::vector<std::string> asked = {"possible",
                                          protocol_files + "pre-vote.lua",
                                          "--set",
                                          "guards.ask_again=false",
                                          "--no-reduction",
                                          "--servers",
                                          "2"};
  const ProgramResult whole = run_inside(asked);
  REQUIRE(whole.exit_status == 1);
  for (const std::string states : {"20", "300"}) {
    std::vector<std::string> words = asked;
    const std::string saved = folder.path() + "/" + states;
    words.insert(words.end(), {"--checkpoint", saved, "--max-states", states});
    REQUIRE(run_inside(words).exit_status == 2);
    const ProgramResult resumed = run_inside({"resume", saved, "--max-states", "none"});
    CHECK(resumed.exit_status == 1);
    CHECK_MESSAGE(resumed.out.starts_with(without_next(whole.out)), resumed.out);
  }
}

TEST_CASE("possible: where the way may take so many steps, longer ones are found as near") {
  std::size_t too_long = 0;
  std::size_t short_enough = 0;
  for (const auto& [file, settings] :
       std::vector<std::pair<std::string, std::string>>{{"new.lua", ""},
                                                        {"new.lua", "guards.promise_once=false"},
                                                        {"ring.lua", "servers=2 max_cuts=1"},
                                                        {"ring.lua", "max_crashes=1"}}) {
    const auto& file_here = file;  // clang 14 captures no structured binding
    CAPTURE(file_here);
    const GoalOfFile asked(file, settings);
    for (const std::uint32_t steps_max : {1U, 2U, 3U, 4U, 5U, 7U, 9U}) {
      CAPTURE(steps_max);
      const Nearest expected = traps_in(*asked.configured.machine, asked.goal, steps_max);
      const LivenessResult found = foreseen(asked.services, asked.values,
                                            {LivenessKind::possible, asked.goal.name, steps_max});
      CHECK(found.verdict == (expected.traps > 0 ? Verdict::violated : Verdict::holds));
      CHECK((!found.trace ? 0 : found.trace->steps.size()) == expected.length);
      ++(expected.traps > 0 ? too_long : short_enough);
    }
  }
  CHECK(too_long >= 4);
  CHECK(short_enough >= 4);
}

TEST_CASE("possible: a bound on the steps has a name, and is told") {
  const auto question = liveness_question("possible without repairs within 12 steps: leader");
  REQUIRE(question);
  CHECK(question->kind == LivenessKind::unrepaired);
  CHECK(question->steps_max == 12);
  CHECK(question->goal == "leader");
  CHECK(question->name() == "possible without repairs within 12 steps: leader");
  CHECK(liveness_question("always possible within 1 step")->steps_max == 1);
  for (const char* wrong : {"always possible within 0 steps", "always possible within 5",
                            "settles "
                            "within 5 steps",
                            "always possible within 5 stepsies"}) {
    CAPTURE(wrong);
    CHECK_FALSE(liveness_question(wrong));
  }
  const std::vector<std::string> small = {"possible",   "raft", "--servers", "2",
                                          "--max-term", "1",    "--within"};
  const auto told = [&](const std::string& steps) {
    std::vector<std::string> words = small;
    words.push_back(steps);
    return run_inside(words);
  };
  const ProgramResult far = told("2");
  CHECK_MESSAGE(far.exit_status == 1, far.out << far.err);
  CHECK(far.out.find("always possible within 2 steps: leader_followed") != std::string::npos);
  CHECK(far.out.find("8 states can follow within 2") != std::string::npos);
  CHECK(told("9").exit_status == 0);
  CHECK(told("0").exit_status == 64);
}

TEST_CASE("possible: correct Raft has always a way to a leader, and so has each broken election") {
  const Subject& raft = *cli::find_protocol("raft");
  for (const Variant& variant : std::span(raft.variants).first(15)) {
    CAPTURE(variant.name);
    Settings settings = variant.settings;
    assign_text(settings, "servers", "2");
    const LivenessQuestion question{LivenessKind::possible, "leader_followed"};
    const LivenessResult found = foreseen(raft, settings, question);
    CHECK(found.verdict == Verdict::holds);
    CHECK(found.failing == 0);
    assign_text(settings, "terms", "relative");
    if (variant.name == "forget-term" || variant.name == "obey-stale-heartbeats") {
      CHECK_THROWS_AS((void)foreseen(raft, settings, question), SettingError);  // terms may fall
      continue;
    }
    CHECK(foreseen(raft, settings, question).verdict == Verdict::holds);
  }
}

TEST_CASE("possible: two halves refuse each other for ever where a refusal tells no term") {
  CHECK(nearest_trap("openraft-1796.lua", "servers=4 guards.tell_the_term=false") == 5);
}

TEST_CASE("possible: a former leader is refused for ever only where no timer forgets it") {
  const std::string file = "known-leader.lua";
  CHECK(nearest_trap(file, "") == 0);
  CHECK(nearest_trap(file, "guards.leader_may_ask=false max_crashes=1") == 0);
  CHECK(nearest_trap(file, "guards.timer_forgets_leader=false max_crashes=1") == 0);
  CHECK(nearest_trap(file, "guards.leader_may_ask=false guards.timer_forgets_leader=false") == 7);
}

TEST_CASE("possible: a trap names the message that is ignored") {
  const std::string report =
      run_inside({"possible", protocol_files + "known-leader.lua", "--set",
                  "guards.leader_may_ask=false", "--set", "guards.timer_forgets_leader=false"})
          .out;
  CHECK_MESSAGE(report.find("n2 ignores Ask t2 n1>n2, in the state t1 follower leader n1.") !=
                    std::string::npos,
                report);
  CHECK(report.find("Timeout(n3)", report.find("\nWhy\n")) == std::string::npos);
}

TEST_CASE("possible: the report says what keeps each server from anything, and the exit status") {
  const std::string file = protocol_files + "pre-vote.lua";
  CHECK(run_inside({"possible", file}).exit_status == 0);
  const ProgramResult trap = run_inside({"possible", file, "--set", "guards.ask_again=false"});
  CHECK(trap.exit_status == 1);
  for (const char* part :
       {"VIOLATED: always possible: leader in ", "and in 1 of 175 situations",
        "no other state can follow", "Timeout(n1) and 2 more of its kind, as not"}) {
    CHECK_MESSAGE(trap.out.find(part) != std::string::npos, part);
  }

  // No later term leads back.
  const ProgramResult left = run_inside({"possible", "raft", "--reaches", "a.term == term_0"});
  CHECK(left.exit_status == 1);
  // Each node alone can become a leader, so only a search of all terms could rule this out.
  const ProgramResult open =
      run_inside({"possible", "raft", "--servers", "2", "--reaches",
                  "a.role == 'leader' and b.role == 'leader' and a.term == b.term"});
  CHECK(open.exit_status == 2);
  CHECK(open.out.find("INCOMPLETE: no trap was found, ") != std::string::npos);
  CHECK(open.out.find("possible within") == std::string::npos);
  CHECK(open.out.find("higher") == std::string::npos);
  CHECK(run_inside({"possible", "raft", "--property", "election_safety"}).exit_status == 64);
}

}  // namespace scrutineer::test
