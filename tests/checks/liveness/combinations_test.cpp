// The proof over all combinations of the states of nodes, against searches and plain enumeration.
#include <doctest/doctest.h>

#include <fmt/format.h>

#include "checks/liveness/judges.h"
#include "checks/protocols/kit_subject.h"
#include "cli/files/protocols.h"
#include "model/kit/bounds.h"
#include "model/reduction/relative_terms.h"
#include "tests/checks/liveness/plain_graph.h"
#include "tests/paths.h"
#include "tests/run_program.h"

namespace scrutineer::test {
namespace {

const LivenessQuestion way_to_leader{LivenessKind::possible, "leader_followed"};

// A candidate needs one answer. `odd_input` may make a node odd; `odd_rule` says what it does then.
LivenessResult foreseen_of_odd(const std::string& odd_input, const std::string& odd_rule) {
  static const TemporaryFolder folder;
  static int count = 0;
  constexpr const char* rules = R"(
protocol("odd", "some nodes look alike to the goal, and are not")
persistent {{ term = term }}
volatile {{ role = one_of("follower", "candidate", "leader"), odd = flag("even", "odd") }}
message "Ask" {{ term = term }}
message "Yes" {{ term = term }}
function input.Timeout(me)
  needs(me.role ~= "leader")
  me.term = me.term + 1
  me.role = "candidate"
  broadcast(Ask {{ term = me.term }})
end
function input.Turn(me) {} end
function receive.Ask(me, m)
  if m.term <= me.term then return end
  me.term = m.term
  me.role = "follower"
  if not (me.odd and "{}" == "is mute") then send(m.from, Yes {{ term = m.term }}) end
end
function receive.Yes(me, m)
  if me.term == term_0 then me.odd = true end  -- it has not asked, so that never happens
  needs(not (me.odd and "{}" == "takes no answer"))
  if me.odd and "{}" == "does not lead" then return end
  if me.role == "candidate" and m.term == me.term then me.role = "leader" end
end
reachable("leader", "some node leads", function(a) return a.role == "leader" end)
)";
  const Subject& file = *cli::find_protocol(
      folder.write(std::to_string(++count) + ".lua",
                   fmt::format(fmt::runtime(rules), odd_input, odd_rule, odd_rule, odd_rule)));
  return foreseen(file, settings_with(file, {"servers=2", "max_lag=1"}),
                  {LivenessKind::possible, "leader"});
}

}  // namespace

TEST_CASE("combinations: no election without pre-vote has a trap, in any number of terms" *
          doctest::test_suite("unsanitized")) {
  const Subject& raft = *cli::find_protocol("raft");
  int acquitted = 0;
  for (const Variant& variant : raft.variants) {
    Settings settings = variant.settings;
    if (settings["max_entries"] > 0 || settings["pre_vote"] != 0) continue;
    if (variant.name == "remove-peers" || settings["max_transfers"] > 0) continue;
    CAPTURE(variant.name);
    const bool may_fall = variant.name == "forget-term" || variant.name == "obey-stale-heartbeats";
    for (const char* servers : {"2", "3", "4"}) {
      CAPTURE(servers);
      assign_text(settings, "servers", servers);
      for (const char* fault : {"max_crashes", "max_cuts"}) assign_text(settings, fault, "1");
      assign_text(settings, "max_lag", "2");
      if (may_fall) {
        CHECK_THROWS_AS((void)foreseen(raft, settings, way_to_leader), SettingError);
        continue;
      }
      const LivenessResult found = foreseen(raft, settings, way_to_leader);
      CHECK(found.verdict == Verdict::holds);
      CHECK(found.combinations > 0);
      CHECK(found.span == 3);
      ++acquitted;
    }
  }
  CHECK(acquitted == 17 * 3);
}

TEST_CASE("combinations: each is counted once, and has its way by the plain rules" *
          doctest::test_suite("unsanitized")) {
  const auto& raft = *cli::find_protocol("raft");
  for (const char* change : {"guards.wait_for_quorum=true", "guards.clear_votes=false",
                             "guards.recheck_before_leading=false", "pre_vote=true"}) {
    CAPTURE(change);
    const Settings values = settings_with(raft, {"servers=2", "max_lag=1", change});
    const LivenessResult found = foreseen(raft, values, way_to_leader);
    const served::Settings plain = raft.rulebook()->configured(found.settings);
    kit::Bounds bounds = plain.machine->bounds();
    bounds.has_relative_terms = true;
    const kit::Tables tables(kit::Machine(plain.rules, bounds));
    LivenessQuestion soon = way_to_leader;
    soon.steps_max = found.steps_at_most;
    std::uint64_t count = 0;
    kit::World state;
    for (const kit::Value first : tables.locals(1)) {
      for (const kit::Value second : tables.locals(2)) {
        state.node[1] = first;
        state.node[2] = second;
        const auto [least, greatest] =
            served::terms_of_nodes(*plain.rules, state, ServerSet::all());
        if (greatest > (least < 2 ? 2 : 3)) continue;
        ++count;
        CHECK(served::calm_future(plain, state, soon).way.has_value());
      }
    }
    CHECK(found.combinations == count);
    CHECK(found.situations < count);
  }
}

TEST_CASE("combinations: they keep the verdict of the search, with each guard off" *
          doctest::test_suite("unsanitized")) {
  std::map<Verdict, int> seen;
  int combined = 0;
  const auto compare = [&](const Subject& protocol, const std::string& goal,
                           const std::vector<std::string>& changes) {
    const Settings values = settings_with(protocol, changes);
    const LivenessResult reduced = foreseen(protocol, values, {LivenessKind::possible, goal});
    const LivenessResult plain =
        foreseen(protocol, values, {LivenessKind::possible, goal}, ReductionNames{});
    CHECK(plain.combinations == 0);
    CHECK(reduced.verdict == plain.verdict);
    CHECK(reduced.steps_at_most >= plain.steps_at_most);
    combined += reduced.combinations > 0 ? 1 : 0;
    ++seen[plain.verdict];
  };
  for (const std::string& guard : each_guard_off(*cli::find_protocol("raft"))) {
    CAPTURE(guard);
    if (guard == "guards.check_heartbeat_term=false") continue;  // a term may fall
    const char* const crashes =
        guard == "guards.persist_term=false" ? "max_crashes=0" : "max_crashes=1";
    compare(*cli::find_protocol("raft"), "leader_followed",
            {"servers=2", "max_lag=1", crashes, "max_cuts=1", guard});
  }
  for (const std::string name : {"pre-vote", "known-leader", "etcd-8243"}) {
    const Subject& file =
        *cli::find_protocol(test_paths::source() + "/examples/protocols/" + name + ".lua");
    for (const Setting& row : file.settings) {
      if (!row.key.starts_with("guards.")) continue;
      if (row.key == "guards.refuse_old_terms") continue;  // then terms cannot be relative
      CAPTURE(row.key);
      compare(file, "leader", {"servers=2", "max_lag=1", std::string(row.key) + "=false"});
    }
  }
  CHECK(combined >= 12);
  CHECK(seen[Verdict::violated] >= 1);
}

TEST_CASE("combinations: a way does not count for a node that cannot take its part in it") {
  CHECK(foreseen_of_odd("me.odd = true", "is as others").combinations > 0);
  for (const char* rule : {"is mute", "takes no answer", "does not lead"}) {
    CAPTURE(rule);
    const LivenessResult found = foreseen_of_odd("me.odd = true", rule);
    CHECK(found.verdict != Verdict::holds);
    CHECK(found.combinations == 0);
  }
}

TEST_CASE("combinations: one that has no way and is out of reach leaves it to the search") {
  const LivenessResult found = foreseen_of_odd("needs(false)", "is mute");
  CHECK(found.combinations == 0);
  CHECK(found.verdict == Verdict::holds);
}

TEST_CASE("progress: a goal that names a term is refused, wherever the tables end") {
  for (const Texts& question :
       std::vector<Texts>{{"possible"},
                          {"possible", "--set", "pre_vote=true"},
                          {"possible", "--no-reduction"},
                          {"settle"},
                          {"settle", "--again", "--fairness", "delivery"}}) {
    for (const std::string term : {"< max_term", "== max_term", "<= term_0 + 1 + 1 + 1 + 1"}) {
      CAPTURE(question.back());
      CAPTURE(term);
      const ProgramResult told =
          run_inside(with(question, {"raft", "--servers", "2", "--set", "max_lag=1", "--reaches",
                                     "a.role == 'leader' and a.term " + term}));
      CHECK_MESSAGE(told.err.find("the goal names a fixed term") != std::string::npos,
                    told.out << told.err);
    }
  }
}

TEST_CASE("progress: a rule that names the last term of the tables is refused") {
  const TemporaryFolder folder;
  const std::string file = folder.write("last.lua", R"(
protocol("last", "it wins in one term only")
persistent { term = term }
volatile { role = one_of("follower", "leader") }
function input.Timeout(me) me.term = me.term + 1; me.role = "follower" end
function input.Win(me) needs(me.term == max_term) me.role = "leader" end
reachable("leader", "some server leads", function(a) return a.role == "leader" end)
)");
  const ProgramResult told = run_inside({"possible", file, "--servers", "2", "--set", "max_lag=1"});
  CHECK_MESSAGE(told.err.find("Win at n1") != std::string::npos, told.out << told.err);
}

TEST_CASE("possible: what has no closure with the terms that it needs is searched" *
          doctest::test_suite("unsanitized")) {
  const ProgramResult told = run_inside({"possible", "skip-log-check", "--servers", "4", "--set",
                                         "max_lag=2", "--max-states", "100"});
  CHECK_MESSAGE(told.exit_status == 2, told.err);
}

}  // namespace scrutineer::test
