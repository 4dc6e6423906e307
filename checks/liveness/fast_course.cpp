// The course of a cluster whose messages are faster than its timers (`model/kit/orderly.h`).
//
// It runs on readable states and on the judge's rules: with fast messages there are few. Faults may
// end in any state. Where chance decides, those are enough in which nothing is in flight, or
// something for ever.
//
// While anything fails, the lag has its bound: messages for a node that is down would pile up. The
// calm graph is first made within that bound too, which is enough for most questions.
#include <bit>
#include <deque>
#include <set>
#include <unordered_map>

#include "checks/liveness/course.h"
#include "checks/liveness/futures.h"
#include "checks/liveness/renamer.h"
#include "checks/liveness/term_classes.h"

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

// The classes and the graph of one weather.
struct Phase {
  Phase(Settings settings, const Asked& asked, kit::GapWidths widths)
      : classes(std::move(settings), asked.question, asked.terms, widths) {}

  TermClasses classes;
  TermClasses::Graph graph;
  Renamer renamer;
};

class FastCourse final : public Course {
 public:
  FastCourse(const Asked& asked, const Effort& effort, int width, bool renames_servers)
      : asked_(asked),
        effort_(effort),
        real_(*asked.settings.machine),
        width_(std::max(width, 1)),
        has_many_terms_(width > 0),
        troubled_(has_many_terms_ ? with_many_terms(asked.settings) : asked.settings, asked,
                  gap_widths(width_, false)),
        may_stay_(!asked.question.assumes(Assumption::chance)),
        renames_servers_(renames_servers) {
    calm_.emplace_back(has_many_terms_ ? with_many_terms(asked.settings) : asked.settings, asked,
                       gap_widths(width_, false));
  }

  std::optional<StopReason> find(Workers& workers, const Limit& limit,
                                 GraphCheckpoint& saved) override {
    const bool is_first = calm_.size() == 1;
    if (is_first) {
      troubled_.graph.add(troubled_.classes.class_of(real_, real_.initial(), Weather::troubled));
      saved.take_up<WorldCode>(troubled_.graph);
      if (const auto stop = follow(troubled_, Weather::troubled, workers, limit)) return stop;
    }
    add_begins();
    Graph& calm = calm_.back().graph;
    if (is_first) saved.take_up<WorldCode>(calm);
    for (Node k = 0; k < calm.graph().size(); ++k) number_messages(calm.state(k));
    Workers alone(1);  // messages get their numbers as they are met
    return follow(calm_.back(), Weather::calm, alone, limit);
  }

  bool let_terms_run_away() override {
    if (calm_.size() > 1) return false;
    calm_.emplace_back(with_many_terms(asked_.settings), asked_, gap_widths(width_, true));
    numbers_.clear();
    messages_.clear();
    return true;
  }
  [[nodiscard]] ForkedGraph forks() const override { return forks_.of(calm_.back().graph); }

  [[nodiscard]] const FoundGraph& troubled() const override { return troubled_.graph; }
  [[nodiscard]] const FoundGraph& calm() const override { return calm_.back().graph; }

  [[nodiscard]] bool renames_servers() const override { return renames_servers_; }
  [[nodiscard]] bool ages(StepGraph::Task task) const override {
    if (task < first_delivery_task) return false;
    const kit::Protocol& rules = calm_.back().classes.machine().protocol();
    const kit::Value message = messages_[task - first_delivery_task];
    return terms_in(rules.message_fields(), message, {}, rules.envelope(message).type).greatest > 0;
  }

  [[nodiscard]] std::vector<std::string> untaken() const override {
    const Graph& calm = calm_.back().graph;
    const kit::Protocol& protocol = calm_.back().classes.machine().protocol();
    std::set<std::string_view> types;
    for (Node k = 0; k < calm.size(); ++k) {
      if (!calm.is_at_bound()[k] || !is_at_rest(calm.graph(), k)) continue;
      for (const kit::Value message : calm.state(k).messages) {
        types.insert(protocol.types()[protocol.envelope(message).type]);
      }
    }
    return {types.begin(), types.end()};
  }

  bool go_to(const Begin& begin, Path<Model>& path) const override {
    const std::vector<Node> way = troubled_.graph.way_to(begin.troubled);
    return std::all_of(way.begin() + 1, way.end(), [&](Node to) {
      return extend(real_, path, [&](const Action&, const State& next) {
        return troubled_.classes.class_of(real_, next, Weather::troubled) ==
               troubled_.graph.state(to);
      });
    });
  }

  // A real gap may be wider than that of the plain state, so after a fork only the order is known.
  bool take(const StepGraph::Step& step, Path<Model>& path) const override {
    const TermClasses& classes = calm_.back().classes;
    const State& to = calm_.back().graph.state(step.to);
    const kit::Orderly order(classes.machine(), asked_.terms, {1, 1});
    const auto seen = [&](const State& plain) {
      return classes.may_run_away() ? order.plain(plain, Weather::calm) : plain;
    };
    return extend(real_, path, [&](const Action& action, const State& next) {
      if (!real_.kinds().is_calm(action.kind)) return false;
      const bool is_input = real_.kinds().is_input(action.kind);
      if (is_input ? task_of(action) != step.task : step.task < first_delivery_task) return false;
      return seen(classes.class_of(real_, next, Weather::calm)) == seen(to);
    });
  }

 private:
  using Graph = TermClasses::Graph;

  std::optional<StopReason> follow(Phase& phase, Weather weather, Workers& workers,
                                   const Limit& limit) {
    const auto own = [&](Node k, Graph::Expansion& found) { expand(phase, k, weather, found); };
    if (const auto stop = phase.graph.follow(workers, own, limit)) return stop;
    const bool may_have_room = !has_many_terms_ && !phase.classes.may_run_away() &&
                               phase.graph.is_held_back() &&
                               extent_of(with_many_terms(asked_.settings)).terms > kit::terms_max;
    if (may_have_room) throw NarrowGaps(std::string(held_back_text), true);
    return phase.classes.require_alike(phase.graph, weather, &effort_);
  }

  void add_begins() {
    begins_.clear();
    without_majority_ = 0;
    const Graph& troubled = troubled_.graph;
    const TermClasses& classes = calm_.back().classes;
    const Demands demands(troubled_.classes.machine(), asked_.question);
    const std::vector<bool> may_end = may_become_quiet();
    for (Node k = 0; k < troubled.size(); ++k) {
      if (!may_stay_ && !is_at_rest(troubled.graph(), k) && may_end[k]) continue;
      if (!demands.may_stay_calm(troubled.state(k))) continue;
      State plain = classes.class_of(troubled_.classes.machine(), troubled.state(k), Weather::calm);
      if (renames_servers_) calm_.back().renamer.rename(classes.machine(), plain, Weather::calm);
      if (has_majority(classes.machine(), plain)) {
        begins_.push_back({k, calm_.back().graph.add(plain)});
      } else {
        ++without_majority_;
      }
    }
  }

  void number_messages(const State& state) {
    for (const kit::Value message : state.messages) {
      if (numbers_.contains(message)) continue;
      numbers_.emplace(message, delivery_task(messages_.size()));
      messages_.push_back(message);
    }
  }

  // In trouble, all deliveries are one task.
  [[nodiscard]] StepGraph::Task number_of(const Action& action, Weather weather) const {
    if (real_.kinds().is_fault(action.kind)) return StepGraph::no_task;
    if (real_.kinds().is_input(action.kind)) return task_of(action);
    return weather == Weather::troubled ? first_delivery_task : numbers_.at(action.message);
  }

  // Of a state that is beyond the bound. That a message or a service lags is as if a node did.
  [[nodiscard]] bool is_kept_back(const TermClasses& classes, const State& plain,
                                  Weather weather) const {
    const kit::Orderly& rules = classes.rules();
    State nodes = plain;
    nodes.messages.clear();
    const ServerSet parts = rules.parts(plain, weather);
    const kit::TermSet live = rules.gaps().terms_of(nodes, parts).live;
    const int lag =
        static_cast<int>(std::bit_width(live)) - 1 - std::max(std::countr_zero(live), 1);
    return lag < asked_.terms && rules.is_beyond(rules.plain(nodes, weather), weather);
  }

  // In trouble, the steps that are faults and repairs are marked.
  void expand(Phase& phase, Node k, Weather weather, Graph::Expansion& found) {
    const TermClasses& classes = phase.classes;
    const State& state = phase.graph.state(k);
    if (weather == Weather::calm) number_messages(state);
    const TermClasses::From from = classes.from(state, weather);
    std::vector<StepGraph::Task> withheld;
    TermClasses::Step step;
    const auto note = [&](const Action& action, const State& next) {
      const StepGraph::Task task = number_of(action, weather);
      classes.take(from, next, step);
      if (renames_servers_) phase.renamer.rename(classes.machine(), step.plain, weather);
      if (task >= first_delivery_task && task != StepGraph::no_task)
        found.ready.push_back({task, step.is_beyond});
      if (step.is_beyond) {
        found.is_held_back |= is_kept_back(classes, step.plain, weather);
        withheld.push_back(task);
      } else if (weather == Weather::calm) {
        forks_.add(k, step, {0, step.begins_term, step.is_shift, task}, found);
      } else {
        found.step(step.plain, {0, real_.kinds().is_fault(action.kind), step.is_shift, task});
      }
    };
    std::vector<kit::Orderly::Ready> ready;
    const bool is_quiet = classes.rules().for_each_step(
        state, weather, note, weather == Weather::calm ? &ready : nullptr);
    found.is_at_bound = !withheld.empty();
    if (weather == Weather::troubled) return;
    found.has_goal = classes.has_goal(state);
    if (is_quiet && may_stay_) found.step(state);
    const Demands demands(classes.machine(), asked_.question);
    for (const auto& [input, node] : ready) {
      if (!demands.is_demanded(input, state.node[at(input.server)], node)) continue;
      const StepGraph::Task task = task_of(input);
      found.ready.push_back({task, std::count(withheld.begin(), withheld.end(), task) > 0});
    }
  }

  // Of each state, whether all that is in flight may be delivered without anything new.
  [[nodiscard]] std::vector<bool> may_become_quiet() const {
    StepGraph deliveries;
    std::vector<bool> quiet;
    for (Node k = 0; k < troubled().size(); ++k) {
      const auto steps = troubled().graph().steps(k);
      std::vector<StepGraph::Step> own(steps.begin(), steps.end());
      std::erase_if(own, [](const StepGraph::Step& step) { return step.is_marked; });
      quiet.push_back(is_at_rest(troubled().graph(), k));
      deliveries.add(quiet.back() ? std::vector<StepGraph::Step>{} : std::move(own));
    }
    deliveries.close();
    return deliveries.leading_to(quiet);
  }

  const Asked& asked_;
  const Effort& effort_;
  const kit::Machine& real_;  // with the terms of traces
  int width_;
  bool has_many_terms_;
  Phase troubled_;
  std::deque<Phase> calm_;  // a checkpoint refers to the first one
  ForkList forks_;
  bool may_stay_, renames_servers_;
  std::unordered_map<kit::Value, StepGraph::Task> numbers_;  // of messages
  std::vector<kit::Value> messages_;
};

}  // namespace

std::unique_ptr<Course> fast_course(const Asked& asked, const Effort& effort, int width,
                                    bool renames_servers) {
  return std::make_unique<FastCourse>(asked, effort, width, renames_servers);
}

}  // namespace scrutineer::served
