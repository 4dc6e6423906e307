// The cached transitions of a node program, as a graph of local states.
//
// The spot checks take their histories from this graph. Each transition has a *kind*, such as "a
// candidate gets a refusal of its own term, and nothing changes". Transitions of one kind mostly
// run the same lines of the program, so a few represent thousands.
//
// The graph depends only on the set of transitions, and not on the order in which threads added
// them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "programs/cache/transitions.h"

namespace scrutineer::node {

struct TransitionGraph {
  static constexpr std::size_t nowhere = SIZE_MAX;

  struct Edge {
    const Transition* transition;
    std::size_t from, to;  // Indices into `locals`. After a panic, `to` is `nowhere`.
    std::size_t kind;

    [[nodiscard]] bool is_idle() const { return from == to; }
  };
  using Edges = std::vector<const Edge*>;

  struct Local {
    Edges idle = {}, changing = {};  // Both are sorted by request.
    Edges incoming = {};
    std::size_t depth = nowhere;  // The length of the state's shortest history.
  };

  /// The number of each kind, by its hash.
  using KindNumbers = std::map<std::uint64_t, std::size_t>;

  /// `transitions` must be ordered as by Program::transitions. New kinds are added to `numbers`.
  TransitionGraph(const std::vector<const Transition*>& transitions, KindNumbers& numbers);
  TransitionGraph(const TransitionGraph&) = delete;
  TransitionGraph& operator=(const TransitionGraph&) = delete;

  /// Returns the edge that repeats this edge's request in the next state, or null if there is none.
  [[nodiscard]] const Edge* repeated(const Edge& edge) const;

  std::vector<Edge> edges;
  std::vector<Local> locals;   // Element 0 is a node that is down, and its edges are the starts.
  std::vector<Edges> by_kind;  // Holds only the edges that are reachable from a start.
};

}  // namespace scrutineer::node
