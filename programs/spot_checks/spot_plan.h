// Which histories the spot checks try, within a budget.
//
// A member that `state` forgets is written by one step and read by a later one. Neither is known,
// so the plan spreads its budget over these histories:
//
//   walks       each kind of row after each other kind (`row_graph.h`), both right after it and
//               later. A walk heads for the nearest pair that no history has had, and ends where
//               there is none
//   series      one step again and again, for counters, and then a walk
//   neighbours  each row after another way into its local state, and after the idle rows there
//   aimed       each row after each value that a member under `leave_out` was seen to have
//
// A plan depends on the rows, the ledger and the seed alone.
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

/// A history from a start on. The answers from `replayed` on are compared with their rows.
struct SpotTrial {
  TransitionGraph::Edges edges;
  std::size_t replayed = 0;

  [[nodiscard]] std::size_t compared() const { return edges.size() - replayed; }
  /// In answers. A replayed request gets no answer, and takes about a third of the time.
  [[nodiscard]] std::uint64_t cost() const { return compared() + (replayed + 2) / 3; }
};

/// What the plans for one program have had so far. A later plan spends its budget on the rest.
struct PlanLedger {
  /// A set of kinds: bit 2k for a row of kind k, and the next bit for a series of such rows.
  using Kinds = boost::dynamic_bitset<>;

  TransitionGraph::KindNumbers kinds;
  /// By kind: what has come before such a row at any distance, and in the same local state.
  std::vector<Kinds> far, near;
  std::map<std::pair<std::size_t, std::size_t>, std::size_t> series;  // by kind and length
  std::unordered_set<std::uint64_t> done;  // hashes of histories, and of rows with their purpose
};

class SpotPlan {
 public:
  /// The histories keep to the budgets of inputs in `bounds`. The plan enters them in `ledger`.
  SpotPlan(const std::vector<const Transition*>& transitions, const kit::Bounds& bounds,
           PlanLedger& ledger, std::uint64_t seed);

  struct Effort {
    std::uint64_t budget;              // in answers; the last history may overdraw it
    std::uint64_t extra_walks_budget;  // the part that walks may use once they have had all pairs
    std::size_t series_max;            // of one kind
  };
  [[nodiscard]] std::vector<SpotTrial> trials(const Effort& effort);

  /// `whole_states`: by trial and compared answer, the hash of the state with all its members.
  [[nodiscard]] std::vector<SpotTrial> aimed(
      const std::vector<SpotTrial>& tried,
      const std::vector<std::vector<std::uint64_t>>& whole_states, std::uint64_t budget);

 private:
  using Edge = TransitionGraph::Edge;
  using Edges = TransitionGraph::Edges;
  using Kinds = PlanLedger::Kinds;

  // A trial in the making.
  struct Walk {
    SpotTrial trial;
    Kinds seen, recent;  // its kinds; `recent` from the last change of state on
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
  std::mt19937_64 random_;  // its sequence is the same everywhere, unlike a distribution's
  std::map<std::uint64_t, std::ptrdiff_t> input_budgets_;  // by the datum of an input's name
  std::map<std::size_t, Edges> beginnings_;                // of series, by kind
  std::vector<SpotTrial> trials_;
  std::uint64_t cost_ = 0;
};

}  // namespace scrutineer::node
