// The course of a cluster whose messages take any time.
//
// Idea: these are the states of an ordinary search, with relative terms, so that a loop which
// raises terms closes (`model/reduction/relative_terms.h`). Faults may end in any of them. Each
// message whose delivery changes the state is a task; one that changes nothing can arrive at any
// moment without anybody noticing, so it demands nothing.
//
// The first graph is up to symmetry. The second is not: fairness speaks of each server, and a loop
// that only exchanges two names is no loop.
#include "checks/liveness/course.h"
#include "checks/liveness/futures.h"
#include "checks/safety/kit_check.h"
#include "checks/safety/kit_properties.h"
#include "checks/safety/learner.h"
#include "checks/safety/packed_check.h"
#include "model/kit/orderly.h"
#include "model/reduction/relative_terms.h"

namespace scrutineer::served {
namespace {

// `real`: the machine of traces, which begins where the user wants it.
std::shared_ptr<const kit::Tables> relative_tables(const Settings& settings,
                                                   const kit::Machine& real, Learner& learner) {
  kit::require_copies(*settings.machine);
  kit::Bounds bounds = settings.machine->bounds();
  bounds.has_relative_terms = true;
  std::optional<State> start;
  try {
    const State lower = lowered(real.protocol(), real.initial(), ServerSet::all());
    if (real.initial() != real.first_state()) start = moved(real, lower, *settings.machine);
  } catch (const PackedOverflow&) {
    throw SettingError("max_lag",
                       "the terms at the start are further apart than max_lag; accepted: a higher "
                       "one, or fast messages");
  }
  auto tables = learner.tables_of(kit::Machine(settings.rules, bounds, start));
  if (tables->layout().bits.word_count() < kit::state_words_max) return tables;
  throw kit::TablesTooLarge("a state leaves no room to say who takes part");
}

// The way to a loop gets other names for its servers, so it needs a first state that has none.
kit::Reductions reductions_from_start(const Asked& asked, const Settings& settings,
                                      const std::shared_ptr<const kit::Tables>& tables) {
  const kit::Machine& real = *asked.settings.machine;
  const State first = real.initial();
  bool is_symmetric = true;
  for (ServerId i = 1; i < real.bounds().servers; ++i) {
    kit::NewNames names{0, 1, 2, 3, 4, 5, 6, 7};
    std::swap(names[at(i)], names[at(i + 1)]);
    is_symmetric = is_symmetric && renamed(real.protocol(), first, names) == kit::Cluster(first);
  }
  ReductionNames kept = asked.reductions;
  if (!is_symmetric && std::erase(kept, "symmetry") > 0) {
    asked.options.learner->switch_off({{"symmetry", "the first state tells servers apart"}});
  }
  return reductions_for({asked.settings, asked.question, asked.options, kept}, settings, tables);
}

// Whoever is chosen may be as far ahead as can be, and still has to stand for one term more.
int calm_span_of(const Asked& asked) {
  const bool has_room = kit::terms_for_span(asked.terms) < kit::terms_max;
  return asked.terms + (has_room && asked.question.assumes(Assumption::alone) ? 1 : 0);
}

// In a checkpoint: which words are not 0, and these. Few are.
struct PackedCode {
  static void write(const PackedSpace::State& state, const WordSink& put) {
    std::uint64_t used = 0;
    for (std::size_t w = 0; w < state.size(); ++w) used |= std::uint64_t{state[w] != 0} << w;
    put(used);
    for (const std::uint64_t word : state) {
      if (word != 0) put(word);
    }
  }
  static PackedSpace::State read(const WordSource& get) {
    const std::uint64_t used = get();
    PackedSpace::State state{};
    for (std::size_t w = 0; w < state.size(); ++w) state[w] = (used >> w & 1U) != 0 ? get() : 0;
    return state;
  }
};

class FreeCourse final : public Course {
 public:
  explicit FreeCourse(const Asked& asked)
      : real_(*asked.settings.machine),
        question_(asked.question),
        span_(asked.terms),
        calm_span_(calm_span_of(asked)),
        settings_(with_values(
            asked.settings,
            kit::with_last_term(asked.settings.values, kit::terms_for_span(calm_span_)))),
        tables_(relative_tables(settings_, real_, *asked.options.learner)),
        machine_(tables_->machine()),
        terms_(tables_),
        reduced_(reductions_from_start(asked, settings_, tables_)),
        space_(tables_),
        hearing_(machine_, asked.terms),
        demands_(machine_, question_),
        goal_(on_packed<kit::state_words_max>(tables_, reduced_.symmetry, {goal_of_heard()})
                  .front()) {
    if (question_.assumes(Assumption::restart) && tables_->may_stop_alone()) {
      throw SettingError("", "a node goes down by itself; accepted: assumptions without restart");
    }
  }

  std::optional<StopReason> find(Workers& workers, const Limit& limit,
                                 GraphCheckpoint& saved) override {
    troubled_.add(reduced_.represented(space_.initial_states().front()));
    saved.take_up<PackedCode>(troubled_);
    const auto in_trouble = [&](Node k, Graph::Expansion& found) { expand_troubled(k, found); };
    if (const auto stop = troubled_.follow(workers, in_trouble, limit)) return stop;
    ShiftedGoal(settings_, question_).require_same(troubled_.size(), [&](std::size_t k) {
      return space_.unpack(troubled_.state(static_cast<Node>(k)));
    });
    const std::size_t held = troubled_.size() * (sizeof(Packed) + 40);
    for (Node k = 0; k < troubled_.size(); ++k) {
      if (const auto stop = k % 4096 == 0 ? limit(troubled_.size(), held) : std::nullopt)
        return stop;
      add_begins(k);
    }
    saved.take_up<PackedCode>(calm_);
    return calm_.follow(
        workers, [&](Node k, Graph::Expansion& found) { expand_calm(k, found); },
        [&](std::size_t count, std::size_t bytes) { return limit(count, bytes + held); });
  }

  [[nodiscard]] const FoundGraph& troubled() const override { return troubled_; }
  [[nodiscard]] const FoundGraph& calm() const override { return calm_; }
  [[nodiscard]] bool ages(StepGraph::Task task) const override {
    const std::size_t message = task - std::size_t{first_delivery_task};
    return task >= first_delivery_task && tables_->lowered(message) != message;
  }

  // The way is that of a representative, so its servers get the names that they have there.
  bool go_to(const Begin& begin, Path<Model>& path) const override {
    const std::vector<Node> way = troubled_.way_to(begin.troubled);
    const bool is_there = std::all_of(way.begin() + 1, way.end(), [&](Node to) {
      return take_where(path, [&](const Action&, const State& next) {
        return reduced_.represented(packed(next, ServerSet::all(), real_)) == troubled_.state(to);
      });
    });
    for (std::size_t k = 0; is_there && reduced_.symmetry && k < reduced_.symmetry->count(); ++k) {
      Path<Model> other{{path.initial, {}}};
      for (const auto& step : path.steps) {
        const Action action = renamed(real_, step.first, reduced_.symmetry->names(k));
        other.steps.emplace_back(action, real_.after(end_of(other), action).value());
      }
      if (calmed(end_of(other), begin.chosen) != calm_.state(begin.calm)) continue;
      path = std::move(other);
      break;
    }
    return is_there;
  }

  bool take(const StepGraph::Step& step, Path<Model>& path) const override {
    const Packed& to = calm_.state(step.to);
    const auto leads_there = [&](const Action& action, const State& next) {
      const bool is_input = real_.kinds().is_input(action.kind);
      if (!real_.kinds().is_calm(action.kind) || (is_input && task_of(action) != step.task)) {
        return false;
      }
      if (!is_input && (step.task < first_delivery_task || !is_on_link(action, step.task))) {
        return false;
      }
      return calmed(next, chosen_in(to)) == to;
    };
    return take_where(path, leads_there);
  }

 private:
  // In calm states the last word says who takes part, and whose timer alone fires.
  using Packed = PackedSpace::State;
  using Graph = GrownGraph<Packed>;
  static constexpr unsigned chosen_shift = 8;

  [[nodiscard]] static ServerSet parts_in(const Packed& state) {
    return ServerSet::from_mask(state.back() % (1U << chosen_shift));
  }
  [[nodiscard]] static ServerId chosen_in(const Packed& state) {
    return static_cast<ServerId>(state.back() >> chosen_shift);
  }

  // Notes it in `found` too.
  [[nodiscard]] bool is_beyond(const Packed& state, ServerSet parts, int span,
                               Graph::Expansion& found) const {
    if (!terms_.is_beyond(state, parts, span)) return false;
    found.is_at_bound = true;
    found.is_held_back |=
        lags_less(machine_.protocol(), kit::unpack_cluster(*tables_, state), parts, span);
    return true;
  }

  // The names of servers in a representative follow the numbers of local states, which nobody may
  // see. So steps are taken, and faults end, under those names that make its values least.
  [[nodiscard]] Packed troubled_state(Node k) const {
    const auto nodes_of = [&](const Packed& state) {
      std::array<kit::Value, servers_max + 1> nodes{};
      for (ServerId i = 1; i <= machine_.bounds().servers; ++i) {
        nodes[at(i)] = tables_->locals(i)[tables_->layout().node[at(i)].read(state)];
      }
      return nodes;
    };
    Packed least = troubled_.state(k);
    for (std::size_t r = 1; reduced_.symmetry && r < reduced_.symmetry->count(); ++r) {
      Packed other{};
      reduced_.symmetry->rename(r, troubled_.state(k), other);
      if (nodes_of(least) < nodes_of(other)) continue;
      other = reduced_.simplified(other);
      if (other != least && space_.unpack(other) < space_.unpack(least)) least = other;
    }
    return least;
  }

  void expand_troubled(Node k, Graph::Expansion& found) const {
    const Packed state = troubled_state(k);
    auto note = [&](const kit::PackedAction&, Packed next) {
      terms_.forget_history(next);
      if (next == state) return;
      terms_.lower(next, ServerSet::all());
      if (is_beyond(next, ServerSet::all(), span_, found)) return;
      next = reduced_.simplified(next);
      if (next == state) return;
      reduced_.rename(next);
      found.reach(next);
    };
    space_.for_each_successor(state, note);
  }

  void add_begins(Node k) {
    const State state = space_.unpack(troubled_state(k));
    if (!demands_.may_stay_calm(state)) return;
    const std::size_t before = begins_.size();
    const auto add = [&](ServerId chosen) {
      begins_.push_back({k, calm_.add(calmed(state, chosen, hearing_)), chosen});
    };
    if (!question_.assumes(Assumption::alone)) {
      if (has_majority(machine_, state)) add(no_server);
    } else {
      for (ServerId i = 1; i <= machine_.bounds().servers; ++i) {
        if (demands_.could_be_elected(state, i)) add(i);
      }
    }
    if (begins_.size() == before) ++without_majority_;
  }

  // ---- from readable states, whose terms may be higher than the tables', to packed ones

  // Who takes no part is as it began, but down if it is.
  [[nodiscard]] Packed packed(State state, ServerSet parts, const kit::Machine& from) const {
    const kit::Protocol& rules = from.protocol();
    ServerSet down;
    for (ServerId i = 1; i <= rules.servers(); ++i) {
      if (parts.contains(i)) continue;
      if (!rules.is_up(state.node[at(i)])) down.insert(i);
      state.node[at(i)] = rules.initial(i);
    }
    state = lowered(rules, std::move(state), parts);
    Packed words = space_.pack(moved(from, std::move(state), machine_));
    for (ServerId i = 1; i <= rules.servers(); ++i) {
      const kit::Effect& crash = tables_->of_crash(i)[0];
      if (down.contains(i) && crash.is_marked()) tables_->meet(crash, {});
      if (down.contains(i) && crash.is_possible())
        tables_->layout().node[at(i)].write(words, crash.next);
    }
    return words;
  }

  [[nodiscard]] Packed calmed(const State& troubled, ServerId chosen,
                              const kit::Orderly& hearing) const {
    const kit::Machine& from = hearing.machine();
    const ServerSet parts = hearing.heard(troubled);
    State state = from.with_faults_spent(troubled);
    std::erase_if(state.messages, [&](kit::Value one) {
      return !may_arrive(from.protocol(), from.protocol().envelope(one), state.cut, parts);
    });
    Packed words = reduced_.simplified(packed(std::move(state), parts, from));
    words.back() = parts.mask() | std::uint64_t{at(chosen)} << chosen_shift;
    return words;
  }
  [[nodiscard]] Packed calmed(const State& state, ServerId chosen) const {
    return calmed(state, chosen, real_hearing_);
  }

  [[nodiscard]] static bool may_arrive(const kit::Protocol& rules, const kit::Envelope& envelope,
                                       const kit::LinkSet& cut, ServerSet parts) {
    return rules.service_of(envelope.type) >= 0 ||
           (parts.contains(envelope.to) && !cut.contains(envelope.from, envelope.to));
  }

  // ---- calm steps

  // All bits but those of messages that will never be delivered.
  [[nodiscard]] Packed kept_in(const State& state, ServerSet parts) const {
    const kit::Layout& layout = tables_->layout();
    Packed kept;
    kept.fill(~std::uint64_t{0});
    if (parts.size() == machine_.bounds().servers && state.cut.is_empty()) return kept;
    for (std::size_t m = 0; m < tables_->messages().size(); ++m) {
      if (may_arrive(machine_.protocol(), tables_->messages()[m].envelope, state.cut, parts))
        continue;
      if (const std::size_t bit = layout.message_bit[m]; bit != kit::Layout::no_bit) {
        kept[bit / 64] &= ~(std::uint64_t{1} << bit % 64);
      } else {
        layout.queue[layout.place_in_queue[m].first].place.write(kept, 0);
      }
    }
    return kept;
  }

  [[nodiscard]] Property<kit::Cluster> goal_of_heard() const {
    Property<kit::Cluster> goal = goal_of(settings_, question_);
    goal.reads = {};  // who is heard depends on more
    goal.holds = [this, holds = goal.holds](const kit::Cluster& cluster) {
      return holds(hearing_.without_unheard({cluster}));
    };
    return goal;
  }

  struct Found {
    Action action;
    Packed next;
    StepGraph::Step step;
    bool is_demanded;
  };
  // But those that change nothing and demand nothing.
  [[nodiscard]] std::vector<Found> steps_from(const Packed& marked) const {
    const kit::ActionKinds& kinds = machine_.kinds();
    const ServerSet parts = parts_in(marked);
    Packed state = marked;
    state.back() = 0;
    const State cluster{kit::unpack_cluster(*tables_, state)};
    const Packed kept = kept_in(cluster, parts);
    std::vector<Found> all;
    auto note = [&](const kit::PackedAction& packed_action, Packed next) {
      if (!kinds.is_calm(packed_action.kind)) return;
      const Action action = space_.unpack(packed_action);
      const ServerId i = action.server;
      if (!demands_.allows(action, chosen_in(marked)) || (i != no_server && !parts.contains(i)))
        return;
      Found one{action, {}, {}, question_.assumes(Assumption::delivery)};
      const bool is_input = kinds.is_input(action.kind);
      one.step.task = is_input ? task_of(action) : delivery_task(packed_action.parameter);
      if (is_input) {
        const kit::Value after =
            i == no_server ? 0 : tables_->locals(i)[tables_->layout().node[at(i)].read(next)];
        one.is_demanded = demands_.is_demanded(action, cluster.node[at(i)], after);
      }
      for (std::size_t w = 0; w < next.size(); ++w) next[w] &= kept[w];
      terms_.forget_history(next);
      one.step.is_marked = terms_.latest_term(next, parts) > terms_.latest_term(state, parts);
      const Packed higher = next;
      one.step.is_shift = terms_.lower(next, parts);
      if (one.step.is_shift && goal_.holds(higher) != goal_.holds(next)) refuse_named_term();
      one.next = next == state ? next : reduced_.simplified(next);
      if (one.next == state && !one.step.is_shift && !(is_input && one.is_demanded)) return;
      one.next.back() = marked.back();
      all.push_back(one);
    };
    space_.for_each_successor(state, note);
    return all;
  }

  void expand_calm(Node k, Graph::Expansion& found) const {
    const Packed& state = calm_.state(k);
    const std::vector<Found> steps = steps_from(state);
    const bool has_to_wait = question_.assumes(Assumption::quiet) &&
                             std::any_of(steps.begin(), steps.end(), [&](const Found& one) {
                               if (!machine_.kinds().is_delivery(one.action.kind)) return false;
                               const auto way = machine_.protocol().envelope(one.action.message);
                               return way.from == chosen_in(state) || way.to == chosen_in(state);
                             });
    found.has_goal = goal_.holds(state);
    found.step(state);
    for (const Found& one : steps) {
      if (has_to_wait && demands_.is_timeout(one.action)) continue;
      const bool is_withheld = is_beyond(one.next, parts_in(state), calm_span_, found);
      if (!is_withheld) found.step(one.next, one.step);
      if (one.is_demanded) found.ready.push_back({one.step.task, is_withheld});
    }
  }

  // A message may stand for others of its link.
  [[nodiscard]] bool is_on_link(const Action& delivery, StepGraph::Task task) const {
    const kit::Envelope real = real_.protocol().envelope(delivery.message);
    const kit::Envelope& meant = tables_->messages()[task - first_delivery_task].envelope;
    return real.from == meant.from && real.to == meant.to;
  }

  bool take_where(Path<Model>& path, const StepCondition& is_right) const {
    return extend(real_, path, [&](const Action& action, const State& next) {
      try {
        return is_right(action, next);
      } catch (const PackedOverflow&) {
        return false;  // it is further than any state of the graph
      }
    });
  }

  const kit::Machine& real_;  // with the terms of traces
  const LivenessQuestion& question_;
  int span_, calm_span_;
  Settings settings_;
  std::shared_ptr<const kit::Tables> tables_;
  const kit::Machine& machine_;
  kit::RelativeTerms terms_;
  kit::Reductions reduced_;
  PackedSpace space_;
  kit::Orderly hearing_, real_hearing_{real_, kit::terms_max};
  Demands demands_;
  Property<Packed> goal_;
  Graph troubled_, calm_;
};

}  // namespace

std::unique_ptr<Course> free_course(const Asked& asked) {
  return std::make_unique<FreeCourse>(asked);
}

}  // namespace scrutineer::served
