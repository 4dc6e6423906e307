// Traps of any protocol of the kit: see `traces/future.h`.
//
// Idea: what can follow by calm steps is what a search finds where no crash and no cut is left. So
// a state without its messages and with all faults used up is a *situation*; there are few. The
// search that collects them is the ordinary one. Then the graph of all that follows from them is
// made once, and walked backwards from the goal. What is not met is a trap, and the shortest way
// into one is the witness of another search. Where the way may take so many steps only, a state
// from which it is longer counts as a trap.
//
// Reductions: symmetry keeps which states follow which, up to names. Sleep sets do not, and are
// off. A dead message can do nothing; but one whose effect the bound on terms withholds would do
// something without the bound, so it stays alive in the graph, and amounts to no other.
//
// Ranks share the two searches. Each makes the whole graph of what follows.
#include <algorithm>
#include <functional>
#include <map>
#include <tuple>
#include <unordered_map>
#include <unordered_set>

#include <fmt/format.h>
#include <oneapi/tbb/enumerable_thread_specific.h>
#include <boost/container_hash/hash.hpp>

#include "explorer/graph/step_graph.h"
#include "model/kit/renaming.h"
#include "model/kit/term_shift.h"
#include "traces/kit_properties.h"
#include "traces/kit_reductions.h"
#include "traces/packed/space.h"
#include "traces/progress/futures.h"
#include "traces/progress/term_bound.h"
#include "traces/protocol_check.h"
#include "traces/served/services.h"

namespace scrutineer::served {
namespace {

using Words = PackedSpace::State;
using Worlds = std::unordered_set<State, boost::hash<State>>;

constexpr std::size_t state_bytes = 600;  // in the graph, with its steps; on the wide side

// The state as it is after everything in flight is lost, and with no fault to come.
State calmed(const kit::Cluster& cluster, const kit::Bounds& bounds) {
  State world;
  static_cast<kit::Cluster&>(world) = cluster;
  world.messages.clear();
  world.crashes = static_cast<std::uint8_t>(bounds.max_crashes);
  world.cuts = static_cast<std::uint8_t>(bounds.max_cuts);
  return world;
}

// All that follows from some different states, in so many steps, as numbers; these are the first.
// `kinds`: null if what is down or cut off can come back; else that is left out.
class Following {
 public:
  template <class Condition>
  Following(const PackedSpace& space, const std::vector<Words>& begins, const Effort& effort,
            std::uint32_t steps_max, const kit::ActionKinds* kinds, const Condition& is_goal)
      : space_(space) {
    for (const Words& begin : begins) number_of(begin);
    std::uint32_t distance = 0;
    std::size_t level_end = states_.size();  // of those that are as many steps away
    for (StepGraph::Node k = 0; k < states_.size(); ++k) {
      if (k == level_end) {
        ++distance;
        level_end = states_.size();
      }
      if (k % 4096 == 0) stop_ = effort.reached(states_.size());
      if (stop_) return;
      const Words state = states_[k];
      std::vector<StepGraph::Step> steps;
      has_goal_.push_back(is_goal(state));
      if (has_goal_.back() || distance == steps_max) {  // what comes after it does not matter
        graph_.add({});
        continue;
      }
      auto note = [&](const kit::PackedAction& action, const Words& next) {
        if (kinds != nullptr && kinds->is_fault(action.kind)) return;
        steps.push_back({number_of(space_.representative(next))});
      };
      space_.for_each_successor(state, SuccessorSink<PackedSpace>(note));
      graph_.add(std::move(steps));
    }
  }

  /// Why it is not whole; nothing if it is.
  [[nodiscard]] std::optional<StopReason> stop() const { return stop_; }
  [[nodiscard]] const std::vector<Words>& states() const { return states_; }
  [[nodiscard]] const StepGraph& graph() const { return graph_; }
  [[nodiscard]] const std::vector<bool>& has_goal() const { return has_goal_; }

 private:
  std::uint32_t number_of(const Words& state) {
    const auto [place, is_new] =
        numbers_.emplace(state, static_cast<std::uint32_t>(states_.size()));
    if (is_new) states_.push_back(state);
    return place->second;
  }

  const PackedSpace& space_;
  std::optional<StopReason> stop_;
  std::vector<Words> states_;
  std::unordered_map<Words, std::uint32_t, boost::hash<Words>> numbers_;
  std::vector<bool> has_goal_;
  StepGraph graph_;
};

// Every way to name the servers: place i has the new name of i.
std::vector<kit::NewNames> all_names(int servers) {
  kit::NewNames names{};
  for (std::size_t i = 0; i < names.size(); ++i) names[i] = static_cast<std::uint8_t>(i);
  std::vector<kit::NewNames> all;
  do {
    all.push_back(names);
  } while (std::next_permutation(names.begin() + 1, names.begin() + 1 + servers));
  return all;
}

struct JudgedFuture {
  std::uint64_t states = 0;
  std::optional<State> end;  // the nearest from which nothing follows
};

// Judged on plain states: what can follow from a trap, in as many steps as are asked for. No more
// than the first ones if there are many; throws if the goal is among them.
JudgedFuture judged_future(const kit::Machine& machine, const State& trap,
                           const TrapQuestion& question) {
  JudgedFuture future;
  constexpr std::size_t judged_max = 200'000;
  Worlds known = {trap};
  std::vector<State> level = {trap};
  for (std::uint32_t steps = 0; !level.empty() && known.size() < judged_max; ++steps) {
    std::vector<State> next_level;
    for (const State& world : level) {
      if (question.goal.holds(world)) {
        throw TraceRejected("what was taken for a trap has a way to the goal");
      }
      if (question.steps_max > 0 && steps == question.steps_max) continue;
      bool is_end = true;
      machine.for_each_step(world, [&](const Action& action, const State& next) {
        if (!question.has_repairs && machine.kinds().is_fault(action.kind)) return;
        is_end = is_end && next == world;
        if (known.insert(next).second) next_level.push_back(next);
      });
      if (is_end && !future.end) future.end = world;
    }
    level = std::move(next_level);
  }
  future.states = known.size();
  return future;
}

// One question with all that it takes to answer it.
class TrapSearch {
 public:
  TrapSearch(const Settings& settings, const TrapQuestion& question, const CheckOptions& options)
      : settings_(settings),
        question_(question),
        searched_(kit::Machine(*settings.machine)),
        bounds_(settings.machine->bounds()),
        options_(options),
        effort_(options.search, state_bytes),
        reductions_(
            plan_reductions(*settings.machine, {question.goal}, all_reductions(*settings.services))
                .in_force),
        term_bound_(*settings.machine),
        tables_(kit::tables_of(*settings.machine)),
        reduced_(find_reductions(tables_, reductions_,
                                 [this](ServerId to, kit::Value node, kit::Value message) {
                                   return term_bound_.stops(to, node, message);
                                 })),
        space_(tables_, reduced_) {}

  Future run() {
    Future found;
    found.settings = settings_.values;
    found.stop = collect_situations();
    if (!question_.has_repairs) {
      found.without_majority = std::erase_if(situations_, [&](const Words& situation) {
        return !has_majority(*settings_.machine, kit::unpack(*tables_, situation));
      });
    }
    found.situations = situations_.size() + found.without_majority;
    if (found.stop != StopReason::exhausted) return found;
    if (const auto stop = options_.search.ranks->any(judge_situations(found))) {
      found.stop = *stop;
      return found;
    }
    if (!traps_.empty()) {
      found.verdict = Verdict::violated;
      go_into_trap(found);
    } else if (found.at_bound == 0 && found.without_majority < found.situations) {
      found.verdict = Verdict::holds;
    } else {
      found.stop = StopReason::max_term;
    }
    return found;
  }

 private:
  // `within`: is asked of each cluster that is reached, at least once.
  [[nodiscard]] Outcome<kit::ReadableModel> search(
      const std::vector<Property<kit::Cluster>>& properties,
      std::function<bool(const kit::Cluster&)> within) const {
    Property<kit::Cluster> constraint;
    constraint.name = "within";
    constraint.is_symmetric = true;
    constraint.holds = std::move(within);
    return scrutineer::check(searched_, properties, options_, reductions_, {constraint});
  }
  StopReason collect_situations() {
    tbb::enumerable_thread_specific<Worlds> seen;
    const auto add = [&](const kit::Cluster& cluster) {
      if (!is_asked(cluster)) return false;
      seen.local().insert(situation_of(cluster));
      return true;
    };
    const StopReason stop = question_.visit ? question_.visit(options_, add) : search({}, add).stop;
    for (const Worlds& some : seen) {
      for (const State& world : some) {
        Words words{};
        kit::pack(*tables_, world, words);
        situations_.push_back(space_.representative(words));
      }
    }
    situations_ = options_.search.ranks->joined(std::move(situations_));
    std::sort(situations_.begin(), situations_.end());
    situations_.erase(std::unique(situations_.begin(), situations_.end()), situations_.end());
    return stop == StopReason::constraint ? StopReason::exhausted : stop;
  }
  [[nodiscard]] State situation_of(const kit::Cluster& cluster) const {
    State situation = calmed(cluster, bounds_);
    if (question_.visit) situation.records = {};  // those of earlier terms are not visited
    return situation;
  }
  // The states of one more term are there for the way to the goal only.
  [[nodiscard]] bool is_asked(const kit::Cluster& cluster) const {
    kit::TermRange terms{0, 0};
    for (ServerId i = 1; i <= bounds_.servers; ++i) {
      terms = terms_in(settings_.rules->node_fields(), cluster.node[at(i)], terms);
    }
    return terms.greatest <= question_.terms;
  }

  [[nodiscard]] Following following(std::uint32_t steps_max) const {
    return Following(space_, situations_, effort_, steps_max,
                     question_.has_repairs ? nullptr : &settings_.machine->kinds(),
                     [&](const Words& state) {
                       return question_.goal.holds(kit::unpack_cluster(*tables_, state));
                     });
  }

  // Most ways are short. Where all are, nothing else has to be followed.
  bool has_short_ways(Future& found) const {
    constexpr std::uint32_t short_steps = 6;
    if (question_.steps_max != 0) return false;
    const Following near = following(short_steps);
    if (near.stop()) return false;
    const std::vector<std::uint32_t> steps = near.graph().steps_to(near.has_goal());
    std::uint32_t most = 0;
    for (StepGraph::Node k = 0; k < situations_.size(); ++k) most = std::max(most, steps[k]);
    if (most > short_steps) return false;
    found.steps_at_most = most;
    return true;
  }

  // Returns why it did not come to its end; nothing if it did.
  std::optional<StopReason> judge_situations(Future& found) {
    if (has_short_ways(found)) return std::nullopt;
    const std::uint32_t steps_max =
        question_.steps_max > 0 ? question_.steps_max : StepGraph::never - 1;
    const Following future = following(steps_max);
    if (future.stop()) return future.stop();
    std::vector<bool> is_open = future.has_goal();
    for (std::size_t k = 0; k < is_open.size(); ++k) {
      if (!is_open[k])
        is_open[k] = term_bound_.stops_any(kit::unpack(*tables_, future.states()[k]));
    }
    const std::vector<std::uint32_t> steps_to_goal = future.graph().steps_to(future.has_goal());
    // Where the bound on terms is met, the way goes on for a step at least.
    const std::vector<std::uint32_t> steps_to_open = future.graph().steps_to(is_open);
    for (StepGraph::Node k = 0; k < situations_.size(); ++k) {
      if (steps_to_goal[k] <= steps_max) {
        found.steps_at_most = std::max(found.steps_at_most, steps_to_goal[k]);
      } else if (steps_to_open[k] < steps_max) {
        ++found.at_bound;
      } else {
        ++found.failing;
        add_trap(kit::unpack(*tables_, situations_[k]));
      }
    }
    return std::nullopt;
  }

  void add_trap(const State& situation) {
    for (const kit::NewNames& to : all_names(reduced_.symmetry ? bounds_.servers : 1)) {
      traps_.insert(calmed(renamed(*settings_.rules, situation, to), bounds_));
    }
  }

  void go_into_trap(Future& found) {
    Property<kit::Cluster> trapped;
    trapped.name = "trap";
    trapped.kind = PropertyKind::reachable;
    trapped.is_symmetric = true;
    trapped.holds = [&](const kit::Cluster& cluster) {
      return traps_.count(situation_of(cluster)) == 1;
    };
    auto searched =
        search({trapped}, [&](const kit::Cluster& cluster) { return is_asked(cluster); });
    const auto way = of_model(std::move(searched.properties));
    if (!way.front().trace) {  // a limit, or a signal, came first
      found.verdict = Verdict::incomplete;
      found.stop = question_.visit ? StopReason::max_term : searched.stop;
      return;
    }
    const Path<Model>& path = *way.front().trace;
    const State trap = calmed(state_after(path, path.steps.size()), bounds_);
    const JudgedFuture future = judged_future(*settings_.machine, trap, question_);
    found.states_after = future.states;
    // What keeps everybody from acting now may pass; what does so in the end does not.
    if (question_.steps_max == 0) {
      const bool goes_on = future.end && *future.end != trap;
      found.refusals =
          refusals_at(settings_, future.end.value_or(trap), goes_on ? ", in the end" : "");
    }
    found.trace = std::make_shared<TraceOf<Model>>(Model(settings_), path);
  }

  const Settings& settings_;
  const TrapQuestion& question_;
  kit::ReadableModel searched_;
  const kit::Bounds& bounds_;
  const CheckOptions& options_;
  Effort effort_;
  ReductionNames reductions_;
  TermBound term_bound_;
  std::shared_ptr<const kit::Tables> tables_;
  kit::Reductions reduced_;  // of what can follow
  PackedSpace space_;
  std::vector<Words> situations_;  // one for all that differ in the names of servers
  Worlds traps_;                   // under all names
};

}  // namespace

Future find_traps(const Settings& settings, const TrapQuestion& question,
                  const CheckOptions& options) {
  if (settings.machine->bounds().are_messages_lost_in_crash()) {
    throw SettingError("",
                       "what is in flight is lost first, which the networks rpc and fifo do not "
                       "do; set network to duplicating or at-most-once");
  }
  return TrapSearch(settings, question, options).run();
}

}  // namespace scrutineer::served
