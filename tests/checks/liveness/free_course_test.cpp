// Loops where messages take any time, against a plain graph: readable states, terms lowered by
// rules of its own, no reductions, a step for each delivery, and Tarjan's components.
#include <doctest/doctest.h>

#include <bitset>

#include <fmt/format.h>
#include <boost/graph/adjacency_list.hpp>
#include <boost/graph/strong_components.hpp>

#include "checks/protocols/kit_subject.h"
#include "checks/protocols/raft/subject.h"
#include "cli/files/protocols.h"
#include "tests/checks/liveness/plain_graph.h"
#include "tests/paths.h"
#include "tests/run_program.h"
#include "tests/sizes.h"

namespace scrutineer::test {
namespace {

// Of two servers, which are both needed for a majority, and at most a term apart.
class AnyOrder {
 public:
  explicit AnyOrder(const served::Settings& settings)
      : machine_(*settings.machine), rules_(*settings.rules) {
    number_of(machine_.initial());
    for (std::size_t k = 0; k < states_.size(); ++k) follow(k);
  }

  [[nodiscard]] std::size_t size() const { return states_.size(); }

  /// From how many states, and with how many chosen servers, a fair way has what is unwanted.
  [[nodiscard]] std::uint64_t failing(const LivenessQuestion& question,
                                      const Property<kit::Cluster>& goal) const {
    std::uint64_t count = 0;
    const bool is_alone = question.assumes(Assumption::alone);
    // Who is chosen has a term more than all had before.
    std::vector<Edge> back;
    for (const Edge& one : edges_) {
      if (one.to != beyond && (!is_alone || lag_in(states_[one.to]) <= 0))
        back.push_back({one.to, one.from, {}});
    }
    std::vector<bool> is_begin(size());
    is_begin[0] = true;
    spread(back, is_begin);
    std::vector<bool> has_goal;
    for (const kit::World& one : states_) has_goal.push_back(goal.holds(one));
    for (ServerId chosen = is_alone ? 1 : 0; chosen <= (is_alone ? 2 : 0); ++chosen) {
      const std::vector<Edge> calm = calm_edges(question, chosen);
      std::vector<bool> is_bad = on_fair_loops(calm, question, has_goal);
      spread(calm, is_bad);
      for (std::size_t k = 0; k < size(); ++k) count += is_bad[k] && is_begin[k] ? 1U : 0U;
    }
    return count;
  }

 private:
  static constexpr std::size_t beyond = SIZE_MAX;
  struct Edge {
    std::size_t from, to;
    std::optional<kit::Action> action;  // none: it stays
    bool is_shift = false, begins_term = false;
  };

  static int term_in(std::span<const kit::FieldPlace> fields, kit::Value value) {
    return static_cast<int>(
        std::ranges::find(fields, "term", &kit::FieldPlace::name)->number_in(value));
  }
  static kit::Value earlier(std::span<const kit::FieldPlace> fields, kit::Value value) {
    return value -
           (kit::Value{1} << std::ranges::find(fields, "term", &kit::FieldPlace::name)->shift);
  }
  [[nodiscard]] std::pair<int, int> terms_of(const kit::World& world) const {
    return std::minmax({term_in(rules_.node_fields(), world.node[1]),
                        term_in(rules_.node_fields(), world.node[2])});
  }

  [[nodiscard]] int lag_in(const kit::World& world) const {
    return terms_of(world).second - std::max(terms_of(world).first, 1);
  }

  std::size_t number_of(const kit::World& world) {
    const auto [place, is_new] = numbers_.emplace(world, states_.size());
    if (is_new) states_.push_back(world);
    return place->second;
  }

  void follow(std::size_t k) {
    const kit::World world = states_[k];
    edges_.push_back({k, k, std::nullopt});
    machine_.for_each_step(world, [&](const kit::Action& action, kit::World next) {
      Edge edge{k, beyond, action, false, terms_of(next).second > terms_of(world).second};
      next.records = {};
      for (; terms_of(next).first > 2; edge.is_shift = true) {
        for (const std::size_t i : {1U, 2U})
          next.node[i] = earlier(rules_.node_fields(), next.node[i]);
        std::set<kit::Value> older;
        for (const kit::Value one : next.messages) {
          older.insert(is_young(one) ? earlier(rules_.message_fields(), one) : one);
        }
        next.messages.assign(older.begin(), older.end());
      }
      if (lag_in(next) <= 1) edge.to = number_of(next);
      edges_.push_back(edge);
    });
  }
  [[nodiscard]] bool is_young(kit::Value message) const {
    return term_in(rules_.message_fields(), message) > 1;
  }
  [[nodiscard]] bool is_delivery(const Edge& edge) const {
    return edge.action && machine_.kinds().is_delivery(edge.action->kind);
  }
  [[nodiscard]] bool is_called(const Edge& edge, std::string_view name) const {
    return edge.action && machine_.kinds().names[edge.action->kind] == name;
  }

  [[nodiscard]] std::vector<Edge> calm_edges(const LivenessQuestion& question,
                                             ServerId chosen) const {
    std::vector<bool> is_busy(size());
    for (const Edge& one : edges_) {
      if (is_delivery(one) && one.to != one.from) is_busy[one.from] = true;
    }
    std::vector<Edge> all = edges_;
    std::erase_if(all, [&](const Edge& one) {
      const kit::World& world = states_[one.from];
      if (!world.cut.is_empty() || !rules_.is_up(world.node[1]) || !rules_.is_up(world.node[2]))
        return true;
      if (one.action && machine_.kinds().is_fault(one.action->kind)) return true;
      if (chosen == no_server || !is_called(one, "Timeout")) return false;
      return one.action->server != chosen ||
             (question.assumes(Assumption::quiet) && is_busy[one.from]);
    });
    return all;
  }

  // To all from which these are reached.
  static void spread(const std::vector<Edge>& edges, std::vector<bool>& some) {
    std::vector<std::size_t> last(some.size(), beyond);  // the edges to a state, as a chain
    std::vector<std::size_t> before(edges.size());
    for (std::size_t e = 0; e < edges.size(); ++e) {
      if (edges[e].to != beyond) before[e] = std::exchange(last[edges[e].to], e);
    }
    std::vector<std::size_t> rest;
    for (std::size_t k = 0; k < some.size(); ++k) {
      if (some[k]) rest.push_back(k);
    }
    for (std::size_t k = 0; k < rest.size(); ++k) {
      for (std::size_t e = last[rest[k]]; e != beyond; e = before[e]) {
        if (!some[edges[e].from]) some[rest.emplace_back(edges[e].from)] = true;
      }
    }
  }

  // Of each state, whether it is on a fair loop with what is unwanted.
  [[nodiscard]] std::vector<bool> on_fair_loops(const std::vector<Edge>& calm,
                                                const LivenessQuestion& question,
                                                const std::vector<bool>& has_goal) const {
    using Demands = std::bitset<128>;  // the first one is for what is unwanted
    std::map<kit::Action, std::size_t> numbers;
    std::vector<Demands> ready(size());
    Demands aging;
    boost::adjacency_list<> inside(size());
    const auto is_inside = [&](const Edge& one) {
      return one.to != beyond && (question.kind == LivenessKind::settles || !has_goal[one.from]);
    };
    for (const Edge& one : calm) {
      if (is_inside(one) && one.to != one.from) boost::add_edge(one.from, one.to, inside);
      const bool is_chosen = question.assumes(Assumption::alone) && is_called(one, "Timeout");
      const Assumption by = is_delivery(one)                   ? Assumption::delivery
                            : is_called(one, "SendHeartbeats") ? Assumption::heartbeats
                                                               : Assumption::timers;
      if (!one.action || (!is_chosen && !question.assumes(by))) continue;
      const std::size_t number = numbers.try_emplace(*one.action, numbers.size() + 1).first->second;
      ready[one.from].set(number);
      if (is_delivery(one) && is_young(one.action->message)) aging.set(number);
    }
    std::vector<std::size_t> component(size());
    boost::strong_components(inside, component.data());
    std::vector<Demands> met(size());
    for (const Edge& one : calm) {
      if (!is_inside(one) || component[one.from] != component[one.to]) continue;
      Demands own = ~ready[one.from] | (one.is_shift ? aging : Demands());
      own[0] = one.begins_term || !has_goal[one.from];
      if (one.action && numbers.contains(*one.action)) own.set(numbers.at(*one.action));
      met[component[one.from]] |= own;
    }
    std::vector<bool> found;
    for (const std::size_t one : component) found.push_back(met[one].all());
    return found;
  }

  const kit::Machine& machine_;
  const kit::Protocol& rules_;

  std::map<kit::World, std::size_t> numbers_;
  std::vector<kit::World> states_;
  std::vector<Edge> edges_;
};

std::vector<LivenessQuestion> loop_questions(bool has_suspicion) {
  std::vector<LivenessQuestion> all;
  for (const char* assumed : {"nothing", "delivery,timers,heartbeats", "delivery,alone",
                              "delivery,quiet", "delivery,heartbeats,quiet", "timers,alone"}) {
    const LivenessKind kind = has_suspicion ? LivenessKind::settles : LivenessKind::recurs;
    all.push_back({kind, "leader_followed", 0, Fairness::named(assumed)});
  }
  for (const char* assumed : {"delivery", "delivery,heartbeats"}) {
    all.push_back({LivenessKind::recurs, "n1_gives_way", 0, Fairness::named(assumed)});
  }
  return all;
}

// Without reductions; but where dead messages make more states of a loop than `states_max`, without
// these. `unreduced` counts the others.
LivenessResult least_reduced(const Settings& values, const LivenessQuestion& question,
                             std::uint64_t states_max, int& unreduced) {
  CheckOptions options;
  if (question.is_of_end()) options.search.limits.states_max = states_max;
  LivenessResult plain = foreseen(raft::subject(), values, question, ReductionNames{}, options);
  if (plain.stop == StopReason::state_limit) {
    return foreseen(raft::subject(), values, question, ReductionNames{"dead-parts"});
  }
  ++unreduced;
  return plain;
}

// Returns how many questions were asked without any reduction.
int compare_reductions(const std::vector<std::string>& bounds, std::uint64_t states_max,
                       std::map<Verdict, int>& seen) {
  int unreduced = 0;
  const Subject& raft = raft::subject();
  Sample sample(5);
  for (const std::string& guard : each_guard_off(raft)) {
    if (sample.skips()) continue;
    std::vector<std::string> changes = bounds;
    changes.push_back(guard);
    const Settings values = settings_with(raft, changes);
    std::vector<LivenessQuestion> questions = loop_questions(values["timeouts"] == 1);
    questions.push_back({LivenessKind::possible, "leader_followed"});
    questions.push_back({LivenessKind::unrepaired, "leader_followed"});
    questions.push_back({LivenessKind::possible, "leader_followed", 2});
    const bool may_go_back = guard == "guards.check_heartbeat_term=false" ||
                             (guard == "guards.persist_term=false" && values["max_crashes"] > 0);
    for (const LivenessQuestion& question : questions) {
      CAPTURE(fmt::format("{} {}: {}", guard, bounds.back(), question.name()));
      // Who is chosen has a term more, and that many states.
      const Settings asked =
          question.assumes(Assumption::alone) ? kit::with_last_term(values, 1) : values;
      if (may_go_back && question.is_of_end()) continue;  // refused
      const LivenessResult reduced = foreseen(raft, asked, question);
      const LivenessResult plain = least_reduced(asked, question, states_max, unreduced);
      CHECK(reduced.verdict == plain.verdict);
      ++seen[plain.verdict];
      if (!question.is_of_end() && reduced.trace && plain.trace) {
        CHECK(reduced.trace->steps.size() == plain.trace->steps.size());
      }
    }
  }
  return unreduced;
}

}  // namespace

TEST_CASE("any order: small elections have as many bad beginnings as a plain graph" *
          doctest::test_suite("unsanitized")) {
  const auto& raft = raft::subject();
  std::map<bool, int> seen;
  using Changes = std::vector<std::string>;
  Sample sample(4);
  for (Changes changes :
       std::vector<Changes>{{},
                            {"timeouts=suspect"},
                            {"max_cuts=1", "guards.step_down_on_higher_term=false"},
                            {"check_quorum=true", "sticky_votes=true"}}) {
    if (sample.skips()) continue;
    CAPTURE(changes.empty() ? std::string() : changes.back());
    changes.emplace_back("servers=2");
    const Settings values = settings_with(raft, changes);
    const served::Settings plain = raft.rulebook()->configured(kit::with_last_term(values, 7));
    const AnyOrder graph(plain);
    CHECK(graph.size() > 500);
    Sample questions(3);
    for (const LivenessQuestion& question : loop_questions(values["timeouts"] == 1)) {
      if (questions.skips()) continue;
      CAPTURE(question.name());
      const std::uint64_t expected =
          graph.failing(question, raft.rulebook()->property(plain, question.goal));
      const Settings asked =
          kit::with_last_term(values, question.assumes(Assumption::alone) ? 1 : 2);
      CHECK(foreseen(raft, asked, question, ReductionNames{}).failing == expected);
      CHECK((foreseen(raft, asked, question).verdict == Verdict::violated) == (expected > 0));
      ++seen[expected > 0];
    }
  }
  CHECK(seen[false] >= sized(1, 10));
  CHECK(seen[true] >= sized(1, 10));
}

TEST_CASE("any order: reductions keep every verdict about progress, with each guard off" *
          doctest::test_suite("unsanitized")) {
  std::map<Verdict, int> seen;
  CHECK(compare_reductions({"servers=2"}, UINT32_MAX, seen) == sized(33, 135));
  (void)compare_reductions({"servers=2", "max_crashes=1", "max_cuts=1", "timeouts=suspect"}, 1,
                           seen);
  if (runs_all()) CHECK(compare_reductions({"max_term=1"}, 150'000, seen) == 107);
  CHECK(seen[Verdict::holds] >= sized(5, 50));
  CHECK(seen[Verdict::violated] >= sized(5, 50));
}

// Without facts and symmetry many broken guards make more states than any test has time for.
TEST_CASE("preservation: loops of three servers, where dead-parts alone makes them fit" *
          doctest::skip(!runs_all())) {
  const Subject& raft = raft::subject();
  CheckOptions options;
  options.search.limits.states_max = 200'000;
  int compared = 0;
  for (const std::string& guard : each_guard_off(raft)) {
    if (guard == "guards.check_heartbeat_term=false") continue;  // refused
    const Settings values = settings_with(raft, {"max_term=2", guard});
    for (const LivenessQuestion& question : loop_questions(false)) {
      CAPTURE(fmt::format("{}: {}", guard, question.name()));
      const LivenessResult plain =
          foreseen(raft, values, question, ReductionNames{"dead-parts"}, options);
      if (plain.stop == StopReason::state_limit) continue;
      CHECK(foreseen(raft, values, question).verdict == plain.verdict);
      ++compared;
    }
  }
  CHECK(compared == 24);  // of 96
}

TEST_CASE("any order: candidates duel unless one is left alone, and has the patience") {
  const Subject& raft = raft::subject();
  const auto answer = [&](const char* assumed, unsigned threads = 0) {
    CheckOptions options;
    options.search.threads = threads;
    return foreseen(raft, Settings(raft.settings),
                    {LivenessKind::recurs, "leader_followed", 0, Fairness::named(assumed)},
                    std::nullopt, options);
  };
  const auto round_of = [](const LivenessResult& found) {
    const auto& all = actions_of(*found.trace);
    return std::multiset(all.end() - static_cast<std::ptrdiff_t>(found.sequel.round), all.end());
  };
  const LivenessResult duel = answer("delivery,timers,heartbeats", 1);
  REQUIRE(duel.trace);
  CHECK(round_of(duel) == std::multiset<std::string>{"Timeout(n1)", "Timeout(n2)", "Timeout(n3)"});
  CHECK(duel.sequel.terms_later == 1);
  CHECK(actions_of(*answer("delivery,timers,heartbeats", 8).trace) == actions_of(*duel.trace));
  const LivenessResult hasty = answer("delivery,alone");
  REQUIRE(hasty.trace);
  CHECK(round_of(hasty).count(fmt::format("Timeout(n{})", hasty.sequel.chosen)) == 1);
  CHECK(hasty.sequel.terms_later == 1);
  CHECK(answer("delivery,quiet").verdict == Verdict::holds);
}

TEST_CASE("any order: a leader that ignores later terms stays, where its requests were lost") {
  const auto status = [](const char* target, const char* assumed) {
    return run_inside({"settle", target, "--property", "stale_leader_goes", "--set", "max_cuts=1",
                       "--fairness", assumed})
        .exit_status;
  };
  CHECK(status("ignore-higher-term", "delivery,heartbeats") == 1);
  CHECK(status("raft", "delivery,heartbeats") == 0);
  CHECK(status("raft", "delivery") == 1);  // if it sends nothing, nobody tells it
}

TEST_CASE("any order: what has no meaning is refused, with the row that shows it") {
  const auto refusal = [](std::vector<std::string> words) {
    words.insert(words.begin(), {"settle", "raft", "--fairness", "delivery,timers"});
    const ProgramResult told = run_inside(words);
    CHECK(told.exit_status == 65);
    return told.err;
  };
  const auto has = [](const std::string& text, const char* part) {
    return text.find(part) != text.npos;
  };
  CHECK(has(refusal({}), "timeouts is any"));
  CHECK(has(refusal({"--again", "--set", "network=rpc"}), "accepted: duplicating"));
  CHECK(has(refusal({"--again", "--set", "guards.check_heartbeat_term=false"}),
            "Heartbeat t1 n2>n1 at n1 "));
  CHECK(has(refusal({"--again", "--set", "guards.persist_term=false", "--set", "max_crashes=1"}),
            "Crash at n1 "));
  CHECK(has(refusal({"--again", "--reaches", "a.term == term_0 + 1 + 1"}),
            "the goal names a fixed term"));
  for (const char* assumed :
       {"chance,timers", "fast,quiet", "quiet", "delivery,", "delivery,quit"}) {
    CHECK(run_inside({"settle", "raft", "--fairness", assumed}).exit_status == 64);
  }
}

TEST_CASE("any order: a rule that treats one term unlike the others is refused") {
  const TemporaryFolder folder;
  std::string text = read_file(test_paths::source() + "/examples/protocols/etcd-8243.lua");
  const auto status = [&](const char* name) {
    return run_inside({"settle", folder.write(name, text), "--servers", "2", "--again",
                       "--fairness", "delivery,timers"});
  };
  CHECK(status("as-it-is.lua").exit_status == 1);
  const std::string rule = "function receive.No(me, m)\n";
  text.insert(text.find(rule) + rule.size(),
              "  if m.term == term_0 + 1 then become(me, \"follower\") end\n");
  const ProgramResult told = status("changed.lua");
  CHECK(told.exit_status == 65);
  CHECK_MESSAGE(told.err.find("No t2 n2>n1 at n1 t3 asking") != std::string::npos, told.err);
}

}  // namespace scrutineer::test
