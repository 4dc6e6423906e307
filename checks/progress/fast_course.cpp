// The course of a cluster whose messages are faster than its timers (`model/kit/orderly.h`).
//
// It runs on readable states and on the judge's rules: with fast messages there are few. Faults may
// end in any state. Where chance decides, those are enough in which nothing is in flight, or
// something for ever.
#include <bit>
#include <map>
#include <set>

#include "checks/progress/course.h"
#include "checks/progress/futures.h"
#include "model/kit/orderly.h"

namespace scrutineer::served {
namespace {

using kit::Weather;

// In a checkpoint: a word for each member, and the length of a list before it.
struct WorldCode {
  template <class World, class Visit>
  static void for_each_number(World& state, const Visit& visit) {
    for (auto& one : state.node) visit(one);
    for (auto& one : state.records) visit(one);
    for (auto& one : state.service) visit(one);
    for (auto& one : state.marks) visit(one);
    for (auto& one : state.messages) visit(one);
    for (auto* one : {&state.seen, &state.crashes, &state.cuts}) visit(*one);
  }
  static void write(const State& state, const WordSink& put) {
    put(state.marks.size());
    put(state.messages.size());
    put(std::bit_cast<std::uint64_t>(state.cut));
    for_each_number(state, put);
  }
  static State read(const WordSource& get) {
    State state;
    state.marks.resize(get());
    state.messages.resize(get());
    state.cut = std::bit_cast<kit::LinkSet>(get());
    for_each_number(state, [&]<class Number>(Number& one) { one = static_cast<Number>(get()); });
    return state;
  }
};

class FastCourse final : public Course {
 public:
  explicit FastCourse(const Asked& asked)
      : machine_(*asked.settings.machine),
        rules_(machine_, asked.terms),
        demands_(machine_, asked.question),
        goal_(goal_of(asked.settings, asked.question)),
        shifted_goal_(asked.settings, asked.question, 1),
        may_stay_(!asked.question.assumes(Assumption::chance)) {}

  std::optional<StopReason> find(Workers& workers, const Limit& limit,
                                 GraphCheckpoint& saved) override {
    const auto follow = [&](Graph& states, Weather weather, Workers& threads) {
      return states.follow(
          threads, [&](Node k, Graph::Expansion& found) { expand(states, k, weather, found); },
          limit);
    };
    troubled_.add(rules_.plain(machine_.initial(), Weather::troubled));
    saved.take_up<WorldCode>(troubled_);
    if (const auto stop = follow(troubled_, Weather::troubled, workers)) return stop;
    require_comparisons_only();
    shifted_goal_.require_same(
        troubled_.size(), [&](std::size_t k) { return troubled_.state(static_cast<Node>(k)); });
    const std::vector<bool> may_end = may_become_quiet();
    for (Node k = 0; k < troubled_.size(); ++k) {
      if (!may_stay_ && !is_at_rest(troubled_.graph(), k) && may_end[k]) continue;
      if (!demands_.may_stay_calm(troubled_.state(k))) continue;
      const State plain = rules_.plain(troubled_.state(k), Weather::calm);
      if (has_majority(machine_, plain)) {
        begins_.push_back({k, calm_.add(plain)});
      } else {
        ++without_majority_;
      }
    }
    saved.take_up<WorldCode>(calm_);
    for (Node k = 0; k < calm_.graph().size(); ++k) number_messages(calm_.state(k));
    Workers alone(1);  // messages get their numbers as they are met
    return follow(calm_, Weather::calm, alone);
  }

  [[nodiscard]] const FoundGraph& troubled() const override { return troubled_; }
  [[nodiscard]] const FoundGraph& calm() const override { return calm_; }

  [[nodiscard]] bool ages(StepGraph::Task task) const override {
    if (task < first_delivery_task) return false;
    const kit::Protocol& rules = machine_.protocol();
    const kit::Value message = messages_[task - first_delivery_task];
    return terms_in(rules.message_fields(), message, {}, rules.envelope(message).type).greatest > 0;
  }

  [[nodiscard]] std::vector<std::string> untaken() const override {
    const kit::Protocol& protocol = machine_.protocol();
    std::set<std::string_view> types;
    for (Node k = 0; k < calm_.size(); ++k) {
      if (!calm_.is_at_bound()[k] || !is_at_rest(calm_.graph(), k)) continue;
      for (const kit::Value message : calm_.state(k).messages) {
        types.insert(protocol.types()[protocol.envelope(message).type]);
      }
    }
    return {types.begin(), types.end()};
  }

  bool go_to(const Begin& begin, Path<Model>& path) const override {
    const std::vector<Node> way = troubled_.way_to(begin.troubled);
    return std::all_of(way.begin() + 1, way.end(), [&](Node to) {
      return take(troubled_.state(to), Weather::troubled, StepGraph::no_task, path);
    });
  }
  bool take(const StepGraph::Step& step, Path<Model>& path) const override {
    return take(calm_.state(step.to), Weather::calm, step.task, path);
  }

 private:
  using Graph = GrownGraph<State>;

  void number_messages(const State& state) {
    for (const kit::Value message : state.messages) {
      if (numbers_.contains(message)) continue;
      numbers_.emplace(message, delivery_task(messages_.size()));
      messages_.push_back(message);
    }
  }

  // In trouble, all deliveries are one task.
  [[nodiscard]] StepGraph::Task number_of(const Action& action, Weather weather) const {
    if (machine_.kinds().is_fault(action.kind)) return StepGraph::no_task;
    if (machine_.kinds().is_input(action.kind)) return task_of(action);
    return weather == Weather::troubled ? first_delivery_task : numbers_.at(action.message);
  }

  // Of a state that is beyond the bound. That a message lags is as if a node did.
  [[nodiscard]] bool is_kept_back(const State& plain, Weather weather) const {
    State nodes = plain;
    nodes.messages.clear();
    const ServerSet parts = weather == Weather::calm ? rules_.heard(plain) : ServerSet::all();
    return rules_.is_beyond(rules_.plain(nodes, weather), weather) &&
           lags_less(machine_.protocol(), plain, parts, rules_.terms());
  }

  // In trouble, the steps that are faults and repairs are marked.
  void expand(const Graph& states, Node k, Weather weather, Graph::Expansion& found) {
    const State& state = states.state(k);
    if (weather == Weather::calm) number_messages(state);
    const int term = rules_.latest_term(state, weather);
    std::vector<StepGraph::Task> withheld;
    const auto note = [&](const Action& action, const State& next) {
      const StepGraph::Task task = number_of(action, weather);
      const State plain = rules_.plain(next, weather);
      const bool is_withheld = rules_.is_beyond(plain, weather);
      if (task >= first_delivery_task && task != StepGraph::no_task)
        found.ready.push_back({task, is_withheld});
      if (is_withheld) {
        found.is_held_back |= is_kept_back(plain, weather);
        withheld.push_back(task);
        return;
      }
      const int next_term = rules_.latest_term(next, weather);
      const bool is_marked =
          weather == Weather::calm ? next_term > term : machine_.kinds().is_fault(action.kind);
      found.step(plain, {0, is_marked, rules_.latest_term(plain, weather) < next_term, task});
    };
    std::vector<kit::Orderly::Ready> ready;
    const bool is_quiet = rules_.for_each_step(state, weather, note, &ready);
    found.is_at_bound = !withheld.empty();
    if (weather == Weather::troubled) return;
    found.has_goal = goal_.holds(state);
    if (is_quiet && may_stay_) found.step(state);
    for (const auto& [input, node] : ready) {
      if (!demands_.is_demanded(input, state.node[at(input.server)], node)) continue;
      const StepGraph::Task task = task_of(input);
      found.ready.push_back({task, std::count(withheld.begin(), withheld.end(), task) > 0});
    }
  }

  // Of each state, whether all that is in flight may be delivered without anything new.
  [[nodiscard]] std::vector<bool> may_become_quiet() const {
    StepGraph deliveries;
    std::vector<bool> quiet;
    for (Node k = 0; k < troubled_.size(); ++k) {
      const auto steps = troubled_.graph().steps(k);
      std::vector<StepGraph::Step> own(steps.begin(), steps.end());
      std::erase_if(own, [](const StepGraph::Step& step) { return step.is_marked; });
      quiet.push_back(is_at_rest(troubled_.graph(), k));
      deliveries.add(quiet.back() ? std::vector<StepGraph::Step>{} : std::move(own));
    }
    deliveries.close();
    return deliveries.leading_to(quiet);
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
      if (goal_.holds(state) != goal_.holds(*later) || next_of(state) != next_of(*later)) {
        refuse_named_term();
      }
    }
  }

  bool take(const State& to, Weather weather, StepGraph::Task task, Path<Model>& path) const {
    return extend(machine_, path, [&](const Action& action, const State& next) {
      if (weather == Weather::calm && machine_.kinds().is_fault(action.kind)) return false;
      if (task < first_delivery_task && task_of(action) != task) return false;
      return rules_.plain(next, weather) == to;
    });
  }

  const kit::Machine& machine_;
  kit::Orderly rules_;
  Demands demands_;
  Property<kit::Cluster> goal_;
  ShiftedGoal shifted_goal_;
  bool may_stay_;
  Graph troubled_, calm_;
  std::map<kit::Value, StepGraph::Task> numbers_;  // of messages
  std::vector<kit::Value> messages_;
};

}  // namespace

std::unique_ptr<Course> fast_course(const Asked& asked) {
  return std::make_unique<FastCourse>(asked);
}

}  // namespace scrutineer::served
