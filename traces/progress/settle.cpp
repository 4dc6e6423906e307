// Whether elections come to an end: see `traces/future.h`.
//
// Idea: two graphs of plain states with fast messages (`model/kit/orderly.h`). The first has all
// that can be reached while nodes and links fail; from each of its states in which nothing is in
// flight, or something for ever, the second goes on without faults and repairs. There a state has
// settled if it is followed by no state without the goal and by no new term. Walks backwards from
// these tell which states may still settle. The others never do; what repeats among them is a cycle
// of the graph, which is replayed with real terms. For what has to come about again and again only,
// a state with the goal counts as settled.
//
// So it is where chance decides whose timer fires. Where they fire in any order, a loop may go on
// for ever though a way leads out of it; then each one in which no timer waits for ever counts too
// (`explorer/graph/fair_loops.h`).
//
// All of it runs on readable states and on the judge's rules: with fast messages there are few.
#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "explorer/graph/fair_loops.h"
#include "explorer/graph/step_graph.h"
#include "model/kit/orderly.h"
#include "traces/progress/futures.h"
#include "traces/progress/plain_states.h"
#include "traces/served/services.h"

namespace scrutineer::served {
namespace {

using kit::Weather;
using Node = StepGraph::Node;

constexpr std::size_t plain_state_bytes = 1000;  // with its steps; on the wide side
constexpr int terms_max = 7;
constexpr int lag_max = terms_max - 2;  // leaves room to see what later terms change

// Some of the states that follow from `begin`, from each of which all of them follow: what is never
// left again.
std::vector<bool> end_of(const StepGraph& graph, Node begin) {
  const auto following = [&](Node from) {
    std::vector<bool> reached(graph.size());
    std::vector<Node> rest = {from};
    reached[from] = true;
    while (!rest.empty()) {
      const Node k = rest.back();
      rest.pop_back();
      for (const StepGraph::Step& step : graph.steps(k)) {
        if (reached[step.to]) continue;
        reached[step.to] = true;
        rest.push_back(step.to);
      }
    }
    return reached;
  };
  while (true) {
    std::vector<bool> reached = following(begin);
    std::vector<bool> here(graph.size());
    here[begin] = true;
    const std::vector<bool> back = graph.leading_to(here);
    Node k = 0;
    while (k < graph.size() && (!reached[k] || back[k])) ++k;
    if (k == graph.size()) return reached;
    begin = k;
  }
}

class Settling {
 public:
  Settling(const Settings& settings, Property<kit::Cluster> goal, int terms,
           const FutureQuestion& question, const CheckOptions& options)
      : settings_(settings),
        rules_(*settings.machine, terms),
        goal_(std::move(goal)),
        is_recurring_(question.kind == FutureKind::recurs),
        fairness_(question.fairness),
        effort_(options.search, plain_state_bytes),
        troubled_(rules_, Weather::troubled),
        calm_(rules_, Weather::calm) {}

  Future run() {
    Future found;
    found.settings = settings_.values;
    found.has_higher_terms = rules_.terms() < lag_max;
    if (const auto stop = find_states(found)) {
      found.stop = *stop;
      return found;
    }
    require_comparisons_only();
    judge();
    found.is_cut = troubled_.is_any_at_bound() || calm_.is_any_at_bound();
    std::optional<std::pair<Node, Node>> worst;
    for (const auto& [begin, calm] : begins_) {
      if (!has_majority(*settings_.machine, calm_.state(calm))) {
        ++found.without_majority;
      } else if (leads_to_unrest_[calm]) {
        ++found.failing;
        if (!worst) worst = {begin, calm};
      } else if (leads_to_bound_[calm]) {
        ++found.at_bound;
      }
    }
    if (found.at_bound > 0) found.untaken = untaken_at_bound();
    if (worst) {
      found.verdict = Verdict::violated;
      tell_worst(worst->first, worst->second, found);
    } else if (found.at_bound > 0) {
      found.stop = StopReason::max_term;
    } else {
      found.is_vacuous =
          is_recurring_ && std::find(has_goal_.begin(), has_goal_.end(), false) == has_goal_.end();
      found.verdict = found.is_vacuous ? Verdict::expectation_not_met : Verdict::holds;
    }
    return found;
  }

 private:
  std::optional<StopReason> find_states(Future& found) {
    troubled_.add(settings_.machine->initial());
    if (const auto stop = troubled_.follow_all(effort_)) return stop;
    const std::vector<bool> may_end = may_become_quiet();
    for (Node k = 0; k < troubled_.size(); ++k) {
      if (!troubled_.is_quiet(k) && may_end[k]) continue;
      begins_.emplace_back(k, calm_.add(troubled_.state(k)));
    }
    found.situations = begins_.size();
    return calm_.follow_all(effort_);
  }

  // Of each state, whether all that is in flight may be delivered without anything new.
  [[nodiscard]] std::vector<bool> may_become_quiet() const {
    StepGraph deliveries;
    std::vector<bool> is_quiet;
    for (Node k = 0; k < troubled_.size(); ++k) {
      const auto steps = troubled_.graph().steps(k);
      std::vector<StepGraph::Step> own(steps.begin(), steps.end());
      std::erase_if(own, [](const StepGraph::Step& step) { return step.is_marked; });
      is_quiet.push_back(troubled_.is_quiet(k));
      deliveries.add(is_quiet.back() ? std::vector<StepGraph::Step>{} : std::move(own));
    }
    return deliveries.leading_to(is_quiet);
  }

  // One term is as good as another if rules and goal only compare them. (The first states have
  // all sorts of them.)
  void require_comparisons_only() const {
    constexpr Node states_looked_at = 500;
    const auto next_of = [&](const State& state) {
      std::vector<State> next;
      rules_.for_each_step(state, Weather::troubled, [&](const Action&, const State& one) {
        next.push_back(rules_.plain(one, Weather::troubled));
      });
      std::sort(next.begin(), next.end());
      return next;
    };
    for (Node k = 0; k < troubled_.size() && k < states_looked_at; ++k) {
      const State& state = troubled_.state(k);
      const auto later = rules_.one_term_later(state, Weather::troubled);
      if (!later) continue;
      if (goal_.holds(state) == goal_.holds(*later) && next_of(state) == next_of(*later)) continue;
      throw SettingError("",
                         "the question is about any number of terms, and a rule or the goal names "
                         "one; accepted: terms that are compared with each other");
    }
  }

  // Of each calm state, what may become of it. Chance takes every way that stays open for ever, so
  // that there is one way into unrest is enough.
  void judge() {
    const StepGraph& graph = calm_.graph();
    const std::size_t size = calm_.size();
    std::vector<bool> is_restless(size);
    std::vector<bool> is_at_bound(size);
    for (Node k = 0; k < size; ++k) {
      has_goal_.push_back(goal_.holds(calm_.state(k)));
      const auto steps = graph.steps(k);
      is_restless[k] = !has_goal_[k] || std::any_of(steps.begin(), steps.end(),
                                                    [](const auto& s) { return s.is_marked; });
      is_at_bound[k] = calm_.is_at_bound(k);
    }
    const std::vector<bool> may_pass_bound = graph.leading_to(is_at_bound);
    std::vector<bool> is_settled = is_recurring_ ? has_goal_ : graph.leading_to(is_restless);
    for (Node k = 0; k < size && !is_recurring_; ++k) {
      is_settled[k] = !is_settled[k] && !may_pass_bound[k];
    }
    const std::vector<bool> may_settle = graph.leading_to(is_settled);
    std::vector<bool> is_undecided(size);
    for (Node k = 0; k < size; ++k) {
      is_lost_.push_back(!may_settle[k] && !may_pass_bound[k]);
      is_undecided[k] = !may_settle[k] && may_pass_bound[k];
    }
    if (fairness_ == Fairness::timers) add_loops(is_undecided);
    leads_to_unrest_ = graph.leading_to(is_lost_);
    leads_to_bound_ = graph.leading_to(is_undecided);
  }

  // Those that need not be left. Where the bound on terms withholds what somebody waits for, nobody
  // knows.
  void add_loops(std::vector<bool>& is_undecided) {
    std::vector<bool> inside(calm_.size(), true);
    if (is_recurring_) inside = without_goal();
    loops_ = fair_loops({calm_.graph(), calm_.ready(), inside, without_goal()});
    std::vector<TaskSet> ready = calm_.ready();
    for (Node k = 0; k < ready.size(); ++k) ready[k] &= ~calm_.withheld()[k];
    const std::vector<Node> perhaps = fair_loops({calm_.graph(), ready, inside, without_goal()});
    for (Node k = 0; k < calm_.size(); ++k) {
      is_lost_[k] = is_lost_[k] || loops_[k] != 0;
      is_undecided[k] = is_undecided[k] || perhaps[k] != 0;
    }
  }
  [[nodiscard]] std::vector<bool> without_goal() const {
    std::vector<bool> all = has_goal_;
    all.flip();
    return all;
  }

  // The types of messages that are refused where the bound on terms ends the way.
  [[nodiscard]] std::vector<std::string> untaken_at_bound() const {
    const kit::Protocol& protocol = settings_.machine->protocol();
    std::set<std::string_view> types;
    for (Node k = 0; k < calm_.size(); ++k) {
      if (!calm_.is_at_bound(k) || !calm_.is_quiet(k)) continue;
      for (const kit::Value message : calm_.state(k).messages) {
        types.insert(protocol.types()[protocol.envelope(message).type]);
      }
    }
    return {types.begin(), types.end()};
  }

  // The way into trouble, on into what is never left again, and once around there.
  void tell_worst(Node begin, Node calm, Future& found) const {
    const StepGraph& graph = calm_.graph();
    const Node lost = graph.way(calm, [&](Node k) { return is_lost_[k]; }).back();
    std::vector<bool> end;
    if (!loops_.empty() && loops_[lost] != 0) {
      for (const Node loop : loops_) end.push_back(loop == loops_[lost]);
    } else {
      end = end_of(graph, lost);
    }
    bool has_goal = false;
    bool has_later_terms = false;
    for (Node k = 0; k < graph.size(); ++k) {
      if (!end[k]) continue;
      has_goal = has_goal || has_goal_[k];
      for (const StepGraph::Step& step : graph.steps(k)) {
        has_later_terms = has_later_terms || (step.is_marked && end[step.to]);
      }
    }
    const auto way_to_end = [&](bool is_quiet) {
      return graph.way(calm, [&](Node k) {
        return end[k] && has_goal_[k] == has_goal && (!is_quiet || calm_.is_quiet(k));
      });
    };
    std::vector<Node> way = way_to_end(true);
    if (way.empty()) way = way_to_end(false);  // messages go on for ever
    const std::vector<StepGraph::Step> round =
        fair_round({graph, calm_.ready(), end, without_goal()}, way.back());
    found.round = round.size();
    found.is_in_flight =
        !round.empty() && std::none_of(round.begin(), round.end(), [&](const StepGraph::Step& one) {
          return calm_.is_quiet(one.to);
        });

    const Model model(settings_);
    Path<Model> path;
    path.initial = settings_.machine->initial();
    follow(troubled_, troubled_.way_to(begin), path);
    found.calm_from = path.steps.size();
    follow(calm_, way, path);
    const State trouble = state_after(path, path.steps.size());
    for (const StepGraph::Step& step : round) take(calm_, step.to, step.task, path);
    const State& last = state_after(path, path.steps.size());
    found.terms_later = rules_.latest_term(last, Weather::troubled) -
                        rules_.latest_term(trouble, Weather::troubled);
    if (!has_later_terms) found.refusals = refusals_at(settings_, last);
    const State plain = rules_.plain(last, Weather::calm);
    for (ServerId i = 1; i <= settings_.machine->bounds().servers; ++i) {
      if (rules_.is_left_out(plain, i, Weather::calm)) found.absent.push_back(i);
    }
    require_loop(path, found.round);
    found.trace = std::make_shared<TraceOf<Model>>(model, std::move(path));
  }

  // Judged on whole states: the last steps, as many, lead back to where they begin, but for what
  // does not matter; and who could act all the time does.
  void require_loop(const Path<Model>& path, std::size_t round) const {
    if (round == 0) return;
    const std::size_t begin = path.steps.size() - round;
    const auto plain = [&](std::size_t k) {
      return rules_.plain(state_after(path, k), Weather::calm);
    };
    using Task = std::pair<unsigned, ServerId>;
    std::set<Task> waiting;
    bool is_any_quiet = false;
    for (std::size_t k = begin; k < path.steps.size(); ++k) {
      std::vector<Action> ready;
      is_any_quiet |= rules_.for_each_step(
          plain(k), Weather::calm, [](const Action&, const State&) {}, &ready);
      std::set<Task> here;
      for (const Action& one : ready) here.emplace(one.kind, one.server);
      if (k == begin) waiting = here;
      std::erase_if(waiting, [&](const Task& one) { return here.count(one) == 0; });
    }
    for (std::size_t k = begin; k < path.steps.size(); ++k) {
      waiting.erase({path.steps[k].first.kind, path.steps[k].first.server});
    }
    // Where messages never end, no timer's turn ever comes.
    const bool is_fair = fairness_ == Fairness::chance || waiting.empty() || !is_any_quiet;
    if (plain(begin) == plain(path.steps.size()) && is_fair) return;
    throw TraceRejected("what was taken for a loop is none");
  }

  void follow(const PlainStates& states, const std::vector<Node>& way, Path<Model>& path) const {
    for (std::size_t k = 1; k < way.size(); ++k) take(states, way[k], StepGraph::no_task, path);
  }
  // With the real terms, and with what does not matter.
  void take(const PlainStates& states, Node to, std::uint8_t task, Path<Model>& path) const {
    const kit::ActionKinds& kinds = settings_.machine->kinds();
    const State before = state_after(path, path.steps.size());
    const std::size_t length = path.steps.size();
    settings_.machine->for_each_step(before, [&](const Action& action, State next) {
      const bool is_found = path.steps.size() > length;
      const bool is_calm = states.weather() == Weather::calm;
      if (is_found || (is_calm && kinds.is_fault(action.kind))) return;
      if (task != StepGraph::no_task && states.task_of(action) != task) return;
      if (rules_.plain(next, states.weather()) != states.state(to)) return;
      path.steps.emplace_back(action, std::move(next));
    });
    if (path.steps.size() == length) throw TraceRejected("a step of the future cannot be taken");
  }

  const Settings& settings_;
  kit::Orderly rules_;
  Property<kit::Cluster> goal_;
  bool is_recurring_;
  Fairness fairness_;
  Effort effort_;
  PlainStates troubled_, calm_;
  std::vector<std::pair<Node, Node>> begins_;  // where faults may end, and the calm state there
  std::vector<bool> has_goal_;
  std::vector<bool> is_lost_;  // never to settle again, or not for certain
  std::vector<Node> loops_;    // see add_loops
  std::vector<bool> leads_to_unrest_, leads_to_bound_;
};

}  // namespace

scrutineer::Settings with_fast_messages(scrutineer::Settings values) {
  const auto set = [&](std::string_view key, int value) {
    const Setting* row = find_setting(values.table(), key);
    if (row != nullptr) values.set(*row, value);
  };
  if (static_cast<kit::Network>(values["network"]) == kit::Network::duplicating) {
    set("network", static_cast<int>(kit::Network::at_most_once));
  }
  if (find_setting(values.table(), "timeouts") == nullptr) {
    throw SettingError(
        "",
        "nothing says which timers wait while somebody is heard; accepted: a protocol "
        "with waits_for_silence");
  }
  set("timeouts", 1);
  set("max_term", terms_max);
  return values;
}

Future find_unrest(const Settings& settings, const Property<kit::Cluster>& goal, int terms,
                   const FutureQuestion& question, const CheckOptions& options) {
  if (terms > lag_max) {
    throw SettingError("max_term",
                       fmt::format("whether elections settle is asked of any number of terms, and "
                                   "max_term says how far a node may lag behind; accepted: 1 to {}",
                                   lag_max));
  }
  return Settling(settings, goal, terms, question, options).run();
}

}  // namespace scrutineer::served
