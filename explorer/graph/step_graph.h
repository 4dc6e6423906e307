// States by number with the steps between them, and the question which of them lead where.
//
// Idea: "can it still come about?" is a walk backwards from the states where it has (CTL's EF). A
// state's steps are added together, so forwards they lie side by side; backwards they are counted
// into place once.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <limits>
#include <span>
#include <unordered_map>
#include <vector>

#include "explorer/base/workers.h"
#include "explorer/graph/reached_graph.h"

namespace scrutineer {

/// Filled by one thread and closed; then immutable.
class StepGraph {
 public:
  using Node = std::uint32_t;
  /// What fairness may demand, by number: see below.
  using Task = std::uint16_t;
  static constexpr Task no_task = std::numeric_limits<Task>::max();
  struct Step {
    Node to = 0;
    bool is_marked = false;  // whatever the owner means by it
    bool is_shift = false;   // some tasks have another number after it
    Task task = no_task;     // that it does
    auto operator<=>(const Step&) const = default;
  };
  /// A task that waits in a state. A bound may withhold the step that would do it.
  struct Ready {
    Task task = 0;
    bool is_withheld = false;
    auto operator<=>(const Ready&) const = default;
  };

  /// The steps of the next state, from number 0 on, and what waits in it.
  void add(std::vector<Step> steps, std::vector<Ready> ready = {});
  /// After the last state. REQUIRES: no step leads beyond it.
  void close();

  [[nodiscard]] std::size_t size() const { return steps_.size(); }
  [[nodiscard]] std::size_t step_count() const { return steps_.all.size(); }
  [[nodiscard]] std::size_t bytes() const;
  /// REQUIRES of these three: a state that was added; of the last one, that the graph is closed.
  [[nodiscard]] std::span<const Step> steps(Node from) const { return steps_.of(from); }
  /// Ascending, each task once; withheld only if no step does it.
  [[nodiscard]] std::span<const Ready> ready(Node in) const { return ready_.of(in); }
  /// The other states with a step to this one, as often as they have one.
  [[nodiscard]] std::span<const Node> sources(Node to) const { return sources_.of(to); }

  /// A shortest way to a state of which `is_end` is true, both included; empty if there is none.
  template <class Condition>
  [[nodiscard]] std::vector<Node> way(Node begin, const Condition& is_end) const {
    std::unordered_map<Node, Node> from = {{begin, begin}};
    std::vector<Node> order = {begin};
    for (std::size_t k = 0; k < order.size(); ++k) {
      if (is_end(order[k])) {
        std::vector<Node> way = {order[k]};
        while (way.back() != begin) way.push_back(from.at(way.back()));
        std::reverse(way.begin(), way.end());
        return way;
      }
      for (const Step& step : steps(order[k])) {
        if (from.emplace(step.to, order[k]).second) order.push_back(step.to);
      }
    }
    return {};
  }

  static constexpr std::uint32_t never = std::numeric_limits<std::uint32_t>::max();

  /// Of each state, how many steps it is away from the nearest marked one; `never` if no way leads
  /// there. REQUIRES: it is closed.
  [[nodiscard]] std::vector<std::uint32_t> steps_to(const std::vector<bool>& marked) const;
  /// The states from which one of the marked ones is reached, these included.
  [[nodiscard]] std::vector<bool> leading_to(const std::vector<bool>& marked) const;

 private:
  // A list for each state, side by side.
  template <class T>
  struct Lists {
    std::vector<T> all;
    std::vector<std::size_t> ends;

    [[nodiscard]] std::size_t size() const { return ends.size(); }
    [[nodiscard]] std::span<const T> of(Node k) const {
      const std::size_t begin = k == 0 ? 0 : ends[k - 1];
      return std::span(all).subspan(begin, ends[k] - begin);
    }
    void add(const std::vector<T>& list) {
      all.insert(all.end(), list.begin(), list.end());
      ends.push_back(all.size());
    }
  };

  Lists<Step> steps_;
  Lists<Ready> ready_;
  Lists<Node> sources_;
};

// -------------------------------------------------------------------------------------------------
// The states of a graph that all lead to each other: its strongly connected components.
//
// Idea: most states of a protocol are on no loop, or all on one. The first kind is *trimmed* away:
// what has no step from a state that is left, or none to one. For the second kind one state is
// picked; what it reaches both forwards and backwards is its component, and both walks go level by
// level on all threads (Fleischer, Hendrickson and Pinar, 2000; with trimming, McLendon and others,
// 2005). What remains is small and in many pieces. Boost.Graph has Tarjan's algorithm for that.
//
// Rejected: Tarjan's for all of it. It has one thread, and wants a second copy of every step.

/// Of each state, the least one of its component. Steps count only between states that are
/// `inside`; each other state is a component by itself. The same for any number of threads.
/// REQUIRES: a closed graph.
[[nodiscard]] std::vector<StepGraph::Node> strong_components(const StepGraph& graph,
                                                             const std::vector<bool>& inside,
                                                             Workers& workers);

struct GraphAnalysis {
  std::size_t strong_components = 0;
  std::size_t terminal_states = 0;  // no transition to another state
};

/// Of a graph that is small enough to be drawn. Any thread.
[[nodiscard]] GraphAnalysis analyse(const ReachedGraph& reached);

// -------------------------------------------------------------------------------------------------
// Loops of a graph in which nobody waits for ever.
//
// A step may do a *task*, and a task is ready in some states. A loop is fair (weakly) if each task
// is done in it, or is not ready in one of its states.
//
// Where states are taken up to a shift of terms, the number of a task may say how old a message is.
// Such a task *ages*: after a step that is a shift it has become another one, which is demanded in
// its place.
//
// Idea: the more a loop passes, the less is left to ask of it. So states that all lead to each
// other have a fair loop exactly if the loop through all of them is one, and nobody has to look at
// single loops (Emerson and Lei, 1985).

/// What loops are asked of. It refers to what it is made of.
struct LoopQuestion {
  const StepGraph& graph;
  const std::vector<StepGraph::Node>& components;  // see above; no loop leaves its own
  const std::vector<bool>& sought;                 // a loop passes one of these, or a marked step
  std::function<bool(StepGraph::Task)> ages = nullptr;
  StepGraph::Task first_demanded = 0;  // tasks before it may wait for ever
  bool demands_withheld = true;        // else a task that a bound withholds is not ready
};

/// Of each state, whether it is on a fair loop that passes what is sought.
[[nodiscard]] std::vector<bool> fair_loops(const LoopQuestion& asked);

struct FairRound {
  std::vector<StepGraph::Step> steps;  // the last one leads to where the first begins
  bool is_shortest = true;             // of those through that state
};
/// A way from a state back to it that meets all that any loop of its component can meet. It is the
/// shortest one if that is up to ten things, and else a short one. Empty if there is no loop.
[[nodiscard]] FairRound fair_round(const LoopQuestion& asked, StepGraph::Node begin);

}  // namespace scrutineer
