// Traps of any protocol of the kit: see `checks/subject/liveness.h`.
//
// Idea: all that matters of the reachable states are a few situations (`situations.h`). From most
// of them a short way leads to the goal (`short_ways.h`). Of the others, the graph of all that
// follows is made once, with every step, and walked backwards from the goal. What is not met is a
// trap, unless it leads to where a bound withholds a step. The shortest way into one is the witness
// of another search. Where the way may take so many steps only, a state from which it is longer
// counts as a trap. What a bound leaves open is asked again of later terms (`later_terms.h`).
//
// Ranks share the two searches. Each makes the whole graph of what follows.
#include <algorithm>

#include "checks/liveness/futures.h"
#include "checks/liveness/judges.h"
#include "checks/liveness/later_terms.h"
#include "checks/liveness/short_ways.h"
#include "checks/liveness/situations.h"
#include "checks/safety/kit_properties.h"
#include "checks/safety/learner.h"
#include "explorer/graph/grown_graph.h"
#include "model/kit/condition.h"
#include "traces/judge.h"

namespace scrutineer::served {
namespace {

// One question with all that it takes to answer it.
class TrapSearch {
 public:
  TrapSearch(const Asked& asked, Settings settings, const Visit& visit, const Effort& effort)
      : settings_(std::move(settings)),
        asked_{settings_, asked.question, asked.options, asked.reductions, asked.terms},
        machine_(*settings_.machine),
        steps_max_(asked.question.steps_max),
        has_repairs_(asked.question.kind == LivenessKind::possible),
        is_relative_(machine_.bounds().has_relative_terms || visit != nullptr),
        effort_(effort),
        workers_(asked.options.search.threads),
        situations_(asked_, visit),
        goal_(on_packed<kit::state_words_max>(situations_.tables(),
                                              situations_.reductions().symmetry,
                                              {goal_of(settings_, asked.question)})
                  .front()) {}

  // `narrower`: null for the first. Returns nothing if `widen` has found settings that tell more.
  std::optional<LivenessResult> run(const TrapSearch* narrower,
                                    const std::function<bool()>& widen) {
    LivenessResult found;
    found.settings = settings_.values;
    found.stop =
        narrower == nullptr ? situations_.collect() : situations_.take_over(narrower->situations_);
    found.situations = situations_.all().size();
    if (found.stop != StopReason::exhausted) return found;
    if (asked_.options.search.ranks->any(asked_.options.learner->is_outgrown())) return found;
    if (is_relative_) {
      ShiftedGoal(settings_, asked_.question).require_same(found.situations, [&](std::size_t k) {
        return situations_.space().unpack(situations_.all()[k]);
      });
    }
    auto stop = asked_.options.search.ranks->any(judge_situations(found, widen));
    if (stop == StopReason::max_term) return std::nullopt;
    if (!stop && !open_.empty()) {
      if (traps_.empty() && widen()) return std::nullopt;
      stop = asked_.options.search.ranks->any(look_beyond_bounds(found));
    }
    if (stop) {
      found.stop = *stop;
    } else if (!traps_.empty()) {
      go_into_trap(found);
    } else if (!open_.empty()) {
      go_to_bound(found);
    } else if (asked_.options.search.ranks->any(situations_.is_held_back())) {
      found.stop = StopReason::max_term;
      found.open_reason = held_back_text;
    } else {
      found.is_vacuous = found.without_majority == found.situations;
      found.verdict = found.is_vacuous ? Verdict::expectation_not_met : Verdict::holds;
    }
    return found;
  }

 private:
  using Packed = PackedSpace::State;
  using Graph = GrownGraph<Packed>;

  void for_each_step(const Packed& state, const ShortWays::Wanted& is_wanted,
                     const ShortWays::Sink& sink) const {
    auto note = [&](const kit::PackedAction& action, const Packed& next) {
      if (!may_help(machine_.kinds(), action.kind, asked_.question) || !is_wanted(action)) return;
      const Packed simple = situations_.simplified(next);
      if (machine_.bounds().has_relative_terms && goal_.holds(simple) != goal_.holds(next)) {
        refuse_named_term();
      }
      sink(action, simple);
    };
    situations_.space().for_each_successor(state, note);
  }

  // The situations that are asked, and from which no short way is found.
  std::vector<Packed> far_ones(LivenessResult& found) {
    struct Piece {
      std::vector<Packed> far;
      std::uint64_t without_majority = 0;
      std::uint32_t steps_at_most = 0;
    };
    const std::vector<Packed>& all = situations_.all();
    // Their number does not depend on that of the threads, so neither does the answer.
    std::vector<Piece> pieces(std::min<std::size_t>(all.size() / 5000 + 1, 8));
    workers_.for_each_index(pieces.size(), true, [&](std::size_t p) {
      ShortWays ways([&](const auto&... all_of_it) { for_each_step(all_of_it...); }, goal_.holds,
                     steps_max_);
      for (std::size_t k = p; k < all.size() && !effort_.is_over(); k += pieces.size()) {
        if (!has_repairs_ && !has_majority(machine_, situations_.space().unpack(all[k]))) {
          ++pieces[p].without_majority;
        } else if (!ways.has_way(all[k])) {
          pieces[p].far.push_back(all[k]);
        }
      }
      pieces[p].steps_at_most = ways.steps_at_most();
    });
    std::vector<Packed> far;
    for (const Piece& piece : pieces) {
      far.insert(far.end(), piece.far.begin(), piece.far.end());
      found.without_majority += piece.without_majority;
      found.steps_at_most = std::max(found.steps_at_most, piece.steps_at_most);
    }
    std::sort(far.begin(), far.end());
    return far;
  }

  void expand(const Graph& future, StepGraph::Node k, Graph::Expansion& found) const {
    found.has_goal = goal_.holds(future.state(k));
    if (found.has_goal || (steps_max_ > 0 && future.depth(k) == steps_max_)) return;
    for_each_step(
        future.state(k), [](const kit::PackedAction&) { return true; },
        [&](const kit::PackedAction&, Packed next) {
          situations_.rename(next);
          found.step(next);
        });
  }

  // Returns why it did not come to its end; nothing if it did. Where a term is missing, the graph
  // has all that comes of the others; so a large one is worth a try with a term more.
  std::optional<StopReason> judge_situations(LivenessResult& found,
                                             const std::function<bool()>& widen) {
    constexpr std::size_t large = 100'000;
    const std::vector<Packed> far = far_ones(found);
    if (const auto stop = effort_.is_over()) return stop;
    Graph future;
    for (const Packed& one : far) future.add(one);
    const auto own = [&](StepGraph::Node k, Graph::Expansion& one) { expand(future, k, one); };
    const auto limit = [&](std::size_t states, std::size_t bytes) {
      return states > large && widen() ? StopReason::max_term : effort_(future, bytes);
    };
    if (const auto stop = future.follow(workers_, own, limit)) return stop;
    const std::uint32_t steps_max = steps_max_ > 0 ? steps_max_ : StepGraph::never - 1;
    const std::vector<std::uint32_t> steps_to_goal = future.graph().steps_to(future.has_goal());
    TermBound bound(machine_);
    std::vector<bool> is_cut(future.size());
    for (StepGraph::Node k = 0; k < future.size(); ++k) {
      if (steps_max_ == 0 ? steps_to_goal[k] != StepGraph::never : future.has_goal()[k]) continue;
      const State state = situations_.space().unpack(future.state(k));
      is_cut[k] = bound.stops_any(state);
      if (!is_cut[k] && bound.fills_queue(state)) is_cut[k] = has_full_queue_ = true;
    }
    // Where a bound is met, the way goes on for a step at least.
    const std::vector<std::uint32_t> steps_to_cut = future.graph().steps_to(is_cut);
    for (StepGraph::Node k = 0; k < far.size(); ++k) {
      if (steps_to_goal[k] <= steps_max) {
        found.steps_at_most = std::max(found.steps_at_most, steps_to_goal[k]);
      } else {
        (steps_to_cut[k] < steps_max ? open_ : traps_).push_back(far[k]);
      }
    }
    found.at_bound = open_.size();
    found.failing = traps_.size();
    return std::nullopt;
  }

  [[nodiscard]] bool has_last_term() const { return machine_.protocol().abilities().has_last_term; }

  // The plain rules have room for terms that no tables have. Rules with a last term are asked for
  // one term more than the user's, and no further.
  [[nodiscard]] std::optional<Settings> with_later_terms() const {
    const int last = kit::max_term_of(settings_.values);
    if (!has_last_term()) return with_many_terms(settings_);
    if (last != asked_.terms || last == 0 || last == kit::terms_max) return std::nullopt;
    try {
      return with_values(settings_, kit::with_last_term(settings_.values, last + 1));
    } catch (const SettingError&) {
      return std::nullopt;
    }
  }

  // Decides what it can of the open situations. Ways are sought only while all might have one.
  // Returns why it did not come to its end; nothing if it did.
  std::optional<StopReason> look_beyond_bounds(LivenessResult& found) {
    const std::optional<Settings> wide = with_later_terms();
    if (!wide) return std::nullopt;
    LaterTerms later(settings_, asked_.question);
    std::vector<Packed> still_open;
    for (const Packed& one : open_) {
      if (const auto stop = effort_.is_over()) return stop;
      const State state = situations_.space().unpack(one);
      bool is_trap = false;
      if (traps_.empty() && still_open.empty()) {
        const CalmFuture future = later_future(settings_, *wide, state, asked_.question);
        if (future.way) {
          const auto steps = static_cast<std::uint32_t>(future.way->size());
          found.steps_at_most = std::max(found.steps_at_most, steps);
          continue;
        }
        is_trap = future.is_whole && !future.is_at_bound && !has_last_term();
      }
      (is_trap || later.rules_out_goal(state) ? traps_ : still_open).push_back(one);
    }
    std::sort(traps_.begin(), traps_.end());
    open_ = std::move(still_open);
    found.at_bound = open_.size();
    found.failing = traps_.size();
    return std::nullopt;
  }

  void go_to_bound(LivenessResult& found) const {
    if (const auto path = situations_.way_into(open_, found.stop)) {
      found.first_open = actions_of(trace_of(asked_.settings, *path));
    }
    // The way has been sought in all terms that a user could ask for, so a higher one is no advice.
    const bool has_budgets = !machine_.bounds().max_inputs.empty() || has_last_term();
    const Setting* const entries = find_setting(settings_.values.table(), "max_entries");
    const bool has_entries = entries != nullptr && settings_.values.get(*entries) > 0;
    found.open_reason =
        has_full_queue_ ? "the way may need a longer queue; a higher max_queue may decide it"
        : has_budgets   ? "the way may go beyond max_term, max_inputs or max_entries; higher ones "
                          "may decide it"
        : has_entries
            ? "the way may go beyond max_term or max_entries; later terms showed none, "
              "and did not rule one out"
            : "the way may go beyond max_term; later terms showed none, and did not rule one out";
  }

  // With the least loss that makes it one; judged on plain states.
  void go_into_trap(LivenessResult& found) const {
    StopReason stop = StopReason::exhausted;
    const std::optional<Path<Model>> path = situations_.way_into(traps_, stop);
    if (!path) {
      found.stop = stop;
      found.open_reason =
          "there is a trap, but the way into it has more terms than a trace can show";
      return;
    }
    const State& end = end_of(*path);
    const auto losses = all_losses(machine_, end, asked_.settings.values["max_losses"]);
    for (const bool is_sure : {false, true}) {
      for (const Sequel& loss : losses) {
        const State trap = after_losses(machine_, end, loss);
        if (is_sure && !situations_.is_one_of(trap, traps_)) continue;
        const CalmFuture future = calm_future(asked_.settings, trap, asked_.question,
                                              is_sure ? judged_states_max : tried_states_max);
        if (future.way || future.is_at_bound || (!is_sure && !future.is_whole)) continue;
        found.verdict = Verdict::violated;
        found.sequel = loss;
        found.trace = trace_of(asked_.settings, *path);
        return;
      }
    }
    throw TraceRejected("the supposed trap has a path to the goal");
  }

  Settings settings_;
  Asked asked_;
  const kit::Machine& machine_;
  std::uint32_t steps_max_;
  bool has_repairs_;
  bool is_relative_;
  const Effort& effort_;
  Workers workers_;
  Situations situations_;
  Property<Packed> goal_;
  std::vector<Packed> traps_, open_;  // ascending
  bool has_full_queue_ = false;
};

}  // namespace

LivenessResult find_traps(const Asked& asked, const Visit& visit, const Widened& widened) {
  const Effort effort(asked.options.search);
  std::unique_ptr<TrapSearch> narrower;
  for (Settings settings = asked.settings;;) {
    auto search = std::make_unique<TrapSearch>(asked, settings, visit, effort);
    std::optional<bool> has_wider;  // to find that out takes tables
    const auto widen = [&] {
      if (!has_wider) {
        std::optional<Settings> wider = widened(settings);
        has_wider = wider.has_value();
        if (wider) settings = *std::move(wider);
      }
      return *has_wider;
    };
    if (auto found = search->run(narrower.get(), widen)) return *std::move(found);
    narrower = std::move(search);
  }
}

}  // namespace scrutineer::served
