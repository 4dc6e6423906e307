// The rows that a node program has answered, as a graph of its local states. The spot checks take
// their histories from it.
//
// Each row has a kind, such as "a candidate gets a refusal of its own term, and nothing changes".
// Rows of one kind mostly run the same lines of the program, so a few stand for thousands.
//
// The graph depends on the set of rows alone, and not on which thread has asked a row first.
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
    std::size_t from, to;  // places in `locals`; after a panic, `to` is nowhere
    std::size_t kind;

    [[nodiscard]] bool is_idle() const { return from == to; }
  };
  using Edges = std::vector<const Edge*>;

  struct Local {
    Edges idle = {}, changing = {};  // by request
    Edges incoming = {};
    std::size_t depth = nowhere;  // the length of its shortest history
  };

  /// The number of each kind, by its hash.
  using KindNumbers = std::map<std::uint64_t, std::size_t>;

  /// `rows` are in the order of `Program::rows`. New kinds get the next numbers in `numbers`.
  TransitionGraph(const std::vector<const Transition*>& transitions, KindNumbers& numbers);
  TransitionGraph(const TransitionGraph&) = delete;
  TransitionGraph& operator=(const TransitionGraph&) = delete;

  /// The edge that repeats the request of this one in the state after it; null if there is none.
  [[nodiscard]] const Edge* repeated(const Edge& edge) const;

  std::vector<Edge> edges;
  std::vector<Local> locals;   // the first is a node that is down, and its rows are the starts
  std::vector<Edges> by_kind;  // only the edges that a history reaches
};

}  // namespace scrutineer::node
