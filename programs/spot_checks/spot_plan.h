// Chooses the histories that the spot checks try, within a budget.
//
// If `state` forgets a member, one step writes it and a later step reads it. We know neither step,
// so the plan spreads its budget over four sorts of history.
//
// *Walks* try each kind of transition (`transition_graph.h`) after each other kind, both directly
// and later. A walk heads for the nearest untried pair, and ends if there is none.
//
// *Series* repeat one step many times to expose counters, and then continue as a walk.
//
// *Neighbours* try each transition after another path into its local state, and after the idle
// transitions there.
//
// *Aimed* histories try transitions after each observed value of a member under `leave_out`.
//
// A plan depends only on the transitions, the ledger and the seed.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <random>
#include <unordered_set>
#include <utility>
#include <vector>

#include <boost/dynamic_bitset.hpp>

#include "model/kit/bounds.h"
#include "programs/spot_checks/transition_graph.h"

namespace scrutineer::node {

/// A history to try. The answers from index `replayed` on are compared with the cache.
struct SpotTrial {
  TransitionGraph::Edges edges;
  std::size_t replayed = 0;

  [[nodiscard]] std::size_t compared() const { return edges.size() - replayed; }
  /// Returns the cost in answers. A replayed request gets no answer, and takes about a third of the
  /// time.
  [[nodiscard]] std::uint64_t cost() const { return compared() + (replayed + 2) / 3; }
};

/// Records what earlier plans for the program have tried, so that a later plan tries something
/// else.
struct PlanLedger {
  /// A set of kinds. Bit 2k marks a transition of kind k, and bit 2k + 1 marks a series of them.
  using Kinds = boost::dynamic_bitset<>;

  TransitionGraph::KindNumbers kinds;
  /// For each kind, `far` has the kinds that have preceded it at any distance, and `near` has the
  /// kinds that have preceded it in the same local state.
  std::vector<Kinds> far, near;
  /// Counts the rounds of each series, by kind and length.
  std::map<std::pair<std::size_t, std::size_t>, std::size_t> series;
  /// Hashes of the tried histories, and of each transition with the variant that tried it.
  std::unordered_set<std::uint64_t> done;
};

class SpotPlan {
 public:
  /// The histories keep to the budgets of inputs in `bounds`. The plan enters them in `ledger`.
  SpotPlan(const std::vector<const Transition*>& transitions, const kit::Bounds& bounds,
           PlanLedger& ledger, std::uint64_t seed);

  struct Effort {
    std::uint64_t budget;  // It counts answers. The last history may exceed it.
    /// Walks may use this much of the budget after they have tried all pairs.
    std::uint64_t extra_walks_budget;
    std::size_t series_max;  // This limit applies to each kind.
  };
  [[nodiscard]] std::vector<SpotTrial> trials(const Effort& effort);

  /// Plans the aimed histories. `whole_states` has Answer::whole_state for each compared answer of
  /// each trial in `tried`.
  [[nodiscard]] std::vector<SpotTrial> aimed(
      const std::vector<SpotTrial>& tried,
      const std::vector<std::vector<std::uint64_t>>& whole_states, std::uint64_t budget);

 private:
  using Edge = TransitionGraph::Edge;
  using Edges = TransitionGraph::Edges;
  using Kinds = PlanLedger::Kinds;

  // A trial under construction.
  struct Walk {
    SpotTrial trial;
    /// `seen` has all kinds in the trial, and `recent` the kinds since the last change of state.
    Kinds seen, recent;
    bool has_new_pair = false;
  };

  [[nodiscard]] std::size_t below(std::size_t count) { return random_() % count; }
  template <class T>
  [[nodiscard]] std::vector<T> shuffled(std::vector<T> all);
  [[nodiscard]] std::vector<std::size_t> shuffled_kinds();

  [[nodiscard]] Walk replay_to(std::size_t local);
  [[nodiscard]] bool may_append(const Walk& walk, const Edge& edge) const;
  bool append(Walk& walk, const Edge& edge, bool is_compared = true);
  bool keep(Walk walk);

  [[nodiscard]] bool makes_new_pair(const Walk& walk, std::size_t kind, bool is_near) const;
  void take_idle_steps(Walk& walk);
  [[nodiscard]] Edges path_to_new_pair(const Walk& walk);
  void walk_on(Walk& walk);
  bool add_walk(std::size_t kind);
  bool add_walks(std::uint64_t until);

  [[nodiscard]] Edges beginnings_of_series(std::size_t kind);
  void add_series(const Edges& beginnings, std::size_t round);
  void add_all_series(std::size_t first_round, std::size_t end_round, std::uint64_t until);

  bool add_neighbour(std::size_t local, unsigned variant);
  void add_neighbours(std::uint64_t until);

  PlanLedger& ledger_;
  TransitionGraph graph_;
  /// We use the engine directly, because distributions differ between standard libraries.
  std::mt19937_64 random_;
  /// The key is the datum of an input's name.
  std::map<std::uint64_t, std::ptrdiff_t> input_budgets_;
  std::map<std::size_t, Edges> beginnings_;  // Caches `beginnings_of_series` by kind.
  std::vector<SpotTrial> trials_;
  std::uint64_t cost_ = 0;
};

}  // namespace scrutineer::node
