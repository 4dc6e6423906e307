// All states that follow from some others, numbered, with every step between them.
//
// Idea: a search that only asks what is reached forgets its steps; questions about what follows
// need them all. So some thousand states are expanded side by side, while nothing is numbered. Then
// one thread numbers what is new, in the order of these states. So the numbers are those of a
// breadth-first search, for any number of threads.
//
// Rejected: keeping the steps in `search.h`. Its states have no numbers, which makes them small.
#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "explorer/base/state_index.h"
#include "explorer/base/workers.h"
#include "explorer/checkpoint/checkpoint.h"
#include "explorer/graph/step_graph.h"
#include "explorer/verdict.h"

namespace scrutineer {

using WordSink = std::function<void(std::uint64_t)>;
using WordSource = std::function<std::uint64_t()>;

/// What is known of the states, without the states.
class FoundGraph {
 public:
  using Node = StepGraph::Node;

  [[nodiscard]] const StepGraph& graph() const { return graph_; }
  [[nodiscard]] std::size_t size() const { return from_.size(); }
  [[nodiscard]] const std::vector<bool>& has_goal() const { return has_goal_; }
  /// Whether a bound keeps it from a step.
  [[nodiscard]] const std::vector<bool>& is_at_bound() const { return is_at_bound_; }
  /// Whether a bound keeps any state from a step though it was not meant to.
  [[nodiscard]] bool is_held_back() const {
    return std::find(is_held_back_.begin(), is_held_back_.end(), true) != is_held_back_.end();
  }
  /// Steps from the nearest state that was added, and the states on that way.
  [[nodiscard]] std::uint32_t depth(Node k) const { return depth_[k]; }
  [[nodiscard]] std::vector<Node> way_to(Node to) const {
    std::vector<Node> way = {to};
    while (from_[way.back()] != way.back()) way.push_back(from_[way.back()]);
    std::reverse(way.begin(), way.end());
    return way;
  }

 protected:
  StepGraph graph_;
  std::vector<bool> has_goal_, is_at_bound_, is_held_back_;
  std::vector<Node> from_;
  std::vector<std::uint32_t> depth_;
};

/// One thread at a time; `follow` has its own.
template <class State>
class GrownGraph : public FoundGraph {
 public:
  /// What is found out about one state.
  class Expansion {
   public:
    bool has_goal = false;
    bool is_at_bound = false;
    bool is_held_back = false;
    std::vector<StepGraph::Ready> ready;

    /// `step.to` is set here.
    void step(const State& next, StepGraph::Step step = {}) {
      step.to = known_->find(next);
      if (step.to == StateIndex<State>::none) new_.push_back(next);
      steps_.push_back(step);
    }
    /// The same where nobody will ask for the step.
    void reach(const State& next) {
      if (!known_->contains(next)) reached_.push_back(next);
    }

   private:
    friend GrownGraph;
    // The lists keep their memory.
    void begin(const StateIndex<State>& known) {
      has_goal = is_at_bound = is_held_back = false;
      known_ = &known;
      ready.clear();
      steps_.clear();
      new_.clear();
      reached_.clear();
    }

    const StateIndex<State>* known_ = nullptr;
    std::vector<StepGraph::Step> steps_;
    std::vector<State> new_;  // where those lead that have no number yet
    std::vector<State> reached_;
  };

  /// A state to begin with. REQUIRES: nothing was followed yet.
  Node add(const State& state) { return number_of(state, static_cast<Node>(size()), 0); }
  [[nodiscard]] const State& state(Node k) const { return states_[k]; }
  /// REQUIRES: a state of the graph.
  [[nodiscard]] Node number(const State& state) const { return states_.find(state); }

  /// Calls expand(k, Expansion&), from any thread, for each state that is reached, and closes the
  /// graph. In between it asks limit(states, bytes) whether to end. Returns why it did not come to
  /// its end; nothing if it did. Throws what `expand` throws, and UnusableStates if `expand`
  /// contradicts what `read` took.
  template <class Expand, class Limit>
  std::optional<StopReason> follow(Workers& workers, const Expand& expand, const Limit& limit) {
    constexpr std::size_t at_once = 4096;
    constexpr std::size_t a_piece = 32;
    // The first states of a checkpoint are all expanded again, and ever fewer of the later ones.
    for (Node k = 0; k < graph_.size(); k += 1 + k / 512) {
      Expansion again;
      again.begin(states_);
      expand(k, again);
      if (!is_as_stored(k, again)) throw UnusableStates("this program finds other steps");
    }
    while (graph_.size() < size()) {
      constexpr std::size_t state_bytes = 2 * sizeof(State) + 64;  // with what analyses need
      if (const auto stop = limit(size(), graph_.bytes() + size() * state_bytes)) return stop;
      const std::size_t first = graph_.size();
      const std::size_t count = std::min(at_once, size() - first);
      // One thread numbers at once what it finds, and so copies no state that it meets again.
      const bool is_alone = workers.threads() == 1;
      std::vector<Expansion> all(is_alone ? 1 : count);
      workers.for_each_index(
          (count + a_piece - 1) / a_piece, !is_alone && count > 256, [&](auto p) {
            for (std::size_t k = p * a_piece; k < std::min(count, (p + 1) * a_piece); ++k) {
              Expansion& found = all[is_alone ? 0 : k];
              found.begin(states_);
              expand(static_cast<Node>(first + k), found);
              if (is_alone) take(found);
            }
          });
      for (std::size_t k = 0; k < count && !is_alone; ++k) take(all[k]);
    }
    graph_.close();
    return std::nullopt;
  }

  /// What was found out about the states from number `first` on, as far as they are expanded.
  /// Code::write(state, put) and Code::read(get) make words of a state, and a state of them.
  template <class Code>
  void write(std::size_t first, const WordSink& put) const {
    Node next = 0;  // the first state that is not written, and none that it began with
    while (next < size() && (depth_[next] == 0 || from_[next] < first)) ++next;
    for (auto k = static_cast<Node>(first); k < graph_.size(); ++k) {
      Node end = next;
      while (end < size() && from_[end] == k) ++end;
      const auto steps = graph_.steps(k);
      const auto ready = graph_.ready(k);
      put(std::uint64_t{steps.size()} << 32U | (end - next));
      put(std::uint64_t{ready.size()} << 32U | (has_goal_[k] ? 1U : 0U) |
          (is_at_bound_[k] ? 2U : 0U) | (is_held_back_[k] ? 4U : 0U));
      for (; next < end; ++next) Code::write(states_[next], put);
      for (const StepGraph::Step& step : steps) put(std::bit_cast<std::uint64_t>(step));
      for (const auto& one : ready)
        put(std::uint64_t{one.task} << 1U | (one.is_withheld ? 1U : 0U));
    }
  }
  /// Takes the same of one state, in the place of its expansion. REQUIRES: `write` of an equal
  /// graph made these words of the first state that is not expanded here.
  template <class Code>
  void read(const WordSource& get) {
    const std::uint64_t sizes = get();
    const std::uint64_t flags = get();
    Expansion found;
    found.has_goal = (flags & 1U) != 0;
    found.is_at_bound = (flags & 2U) != 0;
    found.is_held_back = (flags & 4U) != 0;
    while (found.reached_.size() < static_cast<Node>(sizes))
      found.reached_.push_back(Code::read(get));
    while (found.steps_.size() < sizes >> 32U) {
      found.steps_.push_back(std::bit_cast<StepGraph::Step>(get()));
    }
    while (found.ready.size() < flags >> 32U) {
      const std::uint64_t word = get();
      found.ready.push_back({static_cast<StepGraph::Task>(word >> 1U), (word & 1U) != 0});
    }
    take(found);
  }

 private:
  [[nodiscard]] bool is_as_stored(Node k, const Expansion& found) const {
    StepGraph one;
    one.add(found.steps_, found.ready);
    return found.reached_.empty() && std::ranges::equal(one.steps(0), graph_.steps(k)) &&
           std::ranges::equal(one.ready(0), graph_.ready(k)) && found.has_goal == has_goal_[k] &&
           found.is_at_bound == is_at_bound_[k] && found.is_held_back == is_held_back_[k];
  }
  Node number_of(State state, Node from, std::uint32_t depth) {
    const auto [number, is_new] = states_.insert(std::move(state));
    if (is_new) {
      from_.push_back(from);
      depth_.push_back(depth);
    }
    return number;
  }
  void take(Expansion& found) {
    const auto from = static_cast<Node>(graph_.size());
    auto next = found.new_.begin();
    for (StepGraph::Step& step : found.steps_) {
      if (step.to == StateIndex<State>::none)
        step.to = number_of(std::move(*next++), from, depth_[from] + 1);
    }
    for (const State& one : found.reached_) number_of(one, from, depth_[from] + 1);
    has_goal_.push_back(found.has_goal);
    is_at_bound_.push_back(found.is_at_bound);
    is_held_back_.push_back(found.is_held_back);
    graph_.add(found.steps_, found.ready);
  }

  StateIndex<State> states_;
};

}  // namespace scrutineer
