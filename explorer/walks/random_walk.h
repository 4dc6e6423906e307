// A random walk through a model: where a search would be too large.
//
// Idea: from a random initial state, take at random one of the steps that change the state, again
// and again. Were every step as likely as the next, all walks would look alike: what is enabled
// most often happens most often, and a bug that needs many deliveries and few timeouts is met once
// in many thousand walks. So each walk first draws a weight for each kind of action (1, 4, 16 or
// 64), and prefers some kinds all its way: "swarm testing" (Groce, Zhang, Eide, Chen, Regehr,
// ISSTA 2012, who leave features out at random; Holzmann's swarm verification is of the same mind).
// No kind is ever left out, so that every behaviour remains possible in every walk.
//
// Measured on a broken election with 5 servers, 4 terms, a crash and a cut, in walks of at most 400
// steps to the first violation (geometric mean of 11 seeds): 690 with weights drawn; 8,200 with
// every kind alike (one seed had none after 20,000), 6,200 with every step alike (five had none).
// Where a bug is met within 50 walks, the three differ little.
// Also rejected: to leave out states that were visited before (a set of them is what there is no
// room for); walks guided by coverage (only as good as their measure, which each model would have
// to bring).
#pragma once

#include <cstddef>
#include <cstdint>
#include <stdexcept>
#include <utility>
#include <vector>

#include "explorer/base/state_hash.h"
#include "model/servers.h"
#include "model/transition_system.h"

namespace scrutineer {

// -------------------------------------------------------------------------------------------------
// Random numbers for walks: SplitMix64, one generator a walk.
//
// Idea: walk k of seed S has a generator of its own, whose start is a mix of the two. So a walk
// does not depend on which walks came before it or on which thread it runs, and it can be walked
// again alone (Steele, Lea, Flood: "Fast splittable pseudorandom number generators", OOPSLA 2014).
// All starts lie on one cycle of 2^64 numbers; that two of a million walks of a thousand steps
// share a part of it has a chance of one in ten thousand, and would only waste a walk.
// Rejected: one generator for all walks (its state would tie them to an order); std::mt19937_64
// (2.5 KB to set up for each walk) and the distributions of the standard library (their numbers
// differ between libraries, so that a seed would not be worth printing).

class RandomSource {
 public:
  /// The generator of walk `index` of `seed`.
  RandomSource(std::uint64_t seed, std::uint64_t index)
      : state_(scrambled(scrambled(seed) + step * (index + 1))) {}

  /// 64 random bits.
  std::uint64_t bits() {
    state_ += step;
    return scrambled(state_);
  }

  /// 0 to count - 1. REQUIRES: count > 0, and far below 2^64: some numbers are more likely than
  /// others by a part of count / 2^64.
  std::uint64_t below(std::uint64_t count) {
    return static_cast<std::uint64_t>((static_cast<detail::Wide>(bits()) * count) >> 64);
  }

 private:
  static constexpr std::uint64_t step = 0x9e3779b97f4a7c15;

  std::uint64_t state_;
};

/// Walks one after the other, with the same buffers. One thread at a time.
template <TransitionSystem Model>
class RandomWalk {
 public:
  using State = typename Model::State;
  using Action = typename Model::Action;

  /// `model` must outlive it. Throws std::invalid_argument if it has no initial state.
  RandomWalk(const Model& model, std::uint64_t seed)
      : model_(model),
        seed_(seed),
        initial_(model.initial_states()),
        random_(seed, 0),
        weights_(model.action_kinds().size()),
        enabled_(weights_.size()),
        taken_(weights_.size()) {
    if (initial_.empty()) throw std::invalid_argument("the model has no initial state");
    state_ = initial_.front();
  }

  /// Begins walk `index` of the seed, in an initial state.
  void begin(std::uint64_t index) {
    random_ = RandomSource(seed_, index);
    for (std::uint64_t& weight : weights_) {
      weight = std::uint64_t{1} << (weight_bits * random_.below(weight_classes));
    }
    state_ = initial_[random_.below(initial_.size())];
  }

  /// Takes a step that changes the state; false if there is none.
  bool advance() {
    std::size_t count = 0;
    std::uint64_t total = 0;
    visit_successors(model_, state_, [&](const Action& action, const State& next) {
      const std::size_t kind = model_.kind(action);
      ++enabled_[kind];
      if (&next == &state_ || is_same_state(next, state_)) return;
      total += weights_[kind];
      if (count == steps_.size()) steps_.emplace_back(action, next);
      steps_[count].first = action;
      steps_[count++].second = next;  // an assignment reuses the state's memory
    });
    if (count == 0) return false;
    std::uint64_t place = random_.below(total);
    auto chosen = steps_.begin();
    for (; place >= weight_of(*chosen); ++chosen) place -= weight_of(*chosen);
    ++taken_[model_.kind(chosen->first)];
    before_ = state_;
    state_ = chosen->second;
    action_ = chosen->first;
    return true;
  }

  [[nodiscard]] const State& state() const { return state_; }
  /// The step taken last. REQUIRES: one was.
  [[nodiscard]] const State& before() const { return before_; }
  [[nodiscard]] const Action& action() const { return action_; }

  /// Over all walks: how often an action of each kind was enabled where a step was chosen, and how
  /// often one was taken.
  [[nodiscard]] const std::vector<std::uint64_t>& enabled() const { return enabled_; }
  [[nodiscard]] const std::vector<std::uint64_t>& taken() const { return taken_; }

 private:
  using Step = std::pair<Action, State>;
  static constexpr std::uint64_t weight_classes = 4;
  static constexpr std::uint64_t weight_bits = 2;  // from one class to the next

  [[nodiscard]] std::uint64_t weight_of(const Step& step) const {
    return weights_[model_.kind(step.first)];
  }

  const Model& model_;
  std::uint64_t seed_;
  std::vector<State> initial_;
  RandomSource random_;
  std::vector<std::uint64_t> weights_;  // by kind, of this walk
  std::vector<Step> steps_;             // the first ones can be chosen
  State state_{};
  State before_{};
  Action action_{};
  std::vector<std::uint64_t> enabled_;
  std::vector<std::uint64_t> taken_;
};

}  // namespace scrutineer
