// Search by novelty: a breadth-first search that keeps a state only if it shows something new.
//
// Idea: the caller lists the features of each step, such as a pair of two variables' values. The
// search keeps a successor only if one of its features is new (Lipovetzky and Geffner, "Width and
// serialization of classical planning problems", ECAI 2012). There are far fewer features than
// states, so the search gets deep quickly. It omits states, so it proves nothing.
//
// Workers expand a batch of the frontier, and drop the successors that show nothing new. They only
// read the set of features. Then one thread inserts the rest in order. So the result is that of a
// sequential search, for any number of threads and any size of a batch.
//
// A feature is a hash of 64 bits. A collision omits one more state, which this search may do.
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <deque>
#include <exception>
#include <functional>
#include <span>
#include <utility>
#include <vector>

#include "explorer/base/state_hash.h"
#include "explorer/base/workers.h"
#include "explorer/path.h"
#include "explorer/work_clock.h"
#include "model/transition_system.h"

namespace scrutineer {

using Features = std::vector<std::uint64_t>;

/// A set of hashes. It grows in many small parts, so that no insertion takes long.
class FeatureSet {
 public:
  [[nodiscard]] bool contains(std::uint64_t feature) const {
    const Features& slots = parts_[feature % parts_.size()].slots;
    return slots[place_of(slots, feature)] != 0;
  }
  /// Returns whether the feature is new.
  bool insert(std::uint64_t feature) {
    if (contains(feature)) return false;
    Part& part = parts_[feature % parts_.size()];
    if (++part.size * 2 > part.slots.size()) {
      bytes_ += part.slots.size() * sizeof feature;
      for (const std::uint64_t old : std::exchange(part.slots, Features(part.slots.size() * 2))) {
        if (old != 0) part.slots[place_of(part.slots, old)] = old;
      }
    }
    part.slots[place_of(part.slots, feature)] = feature | 1U;
    return true;
  }
  [[nodiscard]] std::uint64_t bytes() const { return bytes_; }

 private:
  struct Part {
    Features slots = Features(8);  // 0 is an empty slot, so the lowest bit of a feature is set
    std::size_t size = 0;
  };

  [[nodiscard]] static std::size_t place_of(const Features& slots, std::uint64_t feature) {
    const std::size_t mask = slots.size() - 1;
    std::size_t place = (feature >> 8U) & mask;
    while (slots[place] != 0 && slots[place] != (feature | 1U)) place = (place + 1) & mask;
    return place;
  }

  std::array<Part, 256> parts_;
  std::uint64_t bytes_ = 0;
};

template <TransitionSystem Model>
class NoveltySearch {
 public:
  using State = typename Model::State;
  using Action = typename Model::Action;

  /// Appends the features of the step from `before` to `state`. `before` and `action` are null for
  /// a seed. It may omit the features that `before` had. Workers call it.
  using Lister =
      std::function<void(const State* before, const Action* action, const State& state, Features&)>;
  /// Is told each state that the search keeps, in order. False ends the search for good.
  using See = FunctionRef<bool(const State* before, const State& state)>;
  /// Is told what the expansion of the state with this number has thrown. The search goes on
  /// without the later successors of that state, unless this function throws.
  using Fail = FunctionRef<void(std::uint64_t number, const std::exception_ptr&)>;

  /// The model, the seeds and the workers must outlive the search.
  NoveltySearch(const Model& model, std::span<const State> seeds, Lister list, Workers& workers)
      : model_(model), seeds_(seeds), list_(std::move(list)), workers_(workers) {}

  /// For a model that learns from what it is asked.
  struct Courtesy {
    std::function<void(const std::deque<State>& frontier, std::size_t count)> announce;  // a batch
    std::function<void()> poll;  // workers call it before each state; it may throw
  };
  /// From now on the clock and the threads have no say in the size of a batch. So the model is
  /// asked the same in every run, also about the states after the last one that counts.
  void set_courtesy(Courtesy courtesy) { courtesy_ = std::move(courtesy); }

  /// Keeps some more seeds, or expands some more states, but at most `most`. A call takes some
  /// hundredths of a second. Returns false if `see` has ended the search.
  bool advance(std::uint64_t most, See see, Fail fail) {
    if (kept() < seeds_.size()) return keep_seeds(see);
    const auto begin = WorkClock::now();
    if (courtesy_.announce) batch_ = std::clamp<std::size_t>(expanded_ / 8, 2, 512);
    const std::size_t count = std::min({most, batch_, frontier_.size()});
    if (courtesy_.announce) courtesy_.announce(frontier_, count);
    slabs_.resize(std::min<std::size_t>(count, std::size_t{8} * workers_.threads()));
    workers_.for_each_index(slabs_.size(), true, [&](std::size_t k) {
      expand(count * k / slabs_.size(), count * (k + 1) / slabs_.size(), slabs_[k]);
    });
    for (Slab& slab : slabs_) {
      if (!merge(slab, see, fail)) return false;
    }
    frontier_.erase(frontier_.begin(), frontier_.begin() + static_cast<std::ptrdiff_t>(count));
    expanded_ += count;
    WorkClock::charge(WorkClock::round, count);
    const bool is_quick = WorkClock::now() - begin < std::chrono::milliseconds(20);
    batch_ = std::clamp<std::size_t>(is_quick ? batch_ * 2 : batch_ / 2, workers_.threads(),
                                     std::size_t{256} * workers_.threads());
    return true;
  }

  [[nodiscard]] bool is_over() const { return kept() >= seeds_.size() && frontier_.empty(); }
  /// States have the numbers 0 to kept() - 1, in the order in which they were kept.
  [[nodiscard]] std::uint64_t kept() const { return origins_.size(); }
  [[nodiscard]] std::uint64_t expanded() const { return expanded_; }
  /// Counts the states of the frontier without the heap memory that they own.
  [[nodiscard]] std::uint64_t bytes() const {
    return seen_.bytes() + kept() * sizeof(Origin) + frontier_.size() * sizeof(State);
  }

  /// Takes the steps from a seed to this state again.
  [[nodiscard]] Path<Model> path_to(std::uint64_t number) const {
    std::vector<std::uint64_t> ordinals;
    for (; number >= seeds_.size(); number = origins_[number].parent) {
      ordinals.push_back(origins_[number].ordinal);
    }
    Path<Model> path{seeds_[number], {}};
    for (; !ordinals.empty(); ordinals.pop_back()) {
      const State from = state_after(path, path.steps.size());
      std::uint64_t ordinal = 0;
      (void)try_successors(from, [&](const Action& action, const State& next) {
        if (ordinal++ == ordinals.back()) path.steps.emplace_back(action, next);
      });
    }
    return path;
  }

 private:
  struct Origin {
    std::uint64_t parent;
    std::uint64_t ordinal;  // among the parent's steps
  };
  // A successor that may be new, or else a failure.
  struct Candidate {
    Origin origin;
    State state;
    std::size_t features_end;  // in its slab
    std::exception_ptr failure;
  };
  struct alignas(64) Slab {
    std::vector<Candidate> candidates;
    Features features;  // that were new when the batch began
  };

  [[nodiscard]] std::exception_ptr try_successors(const State& state,
                                                  SuccessorSink<State, Action> sink) const {
    try {
      model_.for_each_successor(state, sink);
    } catch (...) {
      return std::current_exception();
    }
    return nullptr;
  }

  bool keep_seeds(See see) {
    Features features;
    for (int k = 0; k < 1024 && kept() < seeds_.size(); ++k) {
      const State& seed = seeds_[kept()];
      features.clear();
      list_(nullptr, nullptr, seed, features);
      for (const std::uint64_t one : features) seen_.insert(one);
      origins_.push_back({});
      frontier_.push_back(seed);
      if (!see(nullptr, seed)) return false;
    }
    return true;
  }

  void expand(std::size_t begin, std::size_t end, Slab& slab) const {
    slab.candidates.clear();
    slab.features.clear();
    Features listed;
    for (std::size_t k = begin; k < end; ++k) {
      if (courtesy_.poll) courtesy_.poll();
      const State& state = frontier_[k];
      std::uint64_t steps = 0;
      const auto failure = try_successors(state, [&](const Action& action, const State& next) {
        const Origin origin{expanded_ + k, steps++};
        if (&next == &state) return;
        listed.clear();
        list_(&state, &action, next, listed);
        std::erase_if(listed, [&](std::uint64_t one) { return seen_.contains(one); });
        if (listed.empty()) return;
        slab.features.insert(slab.features.end(), listed.begin(), listed.end());
        slab.candidates.push_back({origin, next, slab.features.size(), nullptr});
      });
      if (failure) slab.candidates.push_back({{expanded_ + k, 0}, {}, 0, failure});
    }
  }

  bool merge(Slab& slab, See see, Fail fail) {
    std::size_t feature = 0;
    for (Candidate& one : slab.candidates) {
      if (one.failure) fail(one.origin.parent, one.failure);
      bool is_new = false;
      for (; feature < one.features_end; ++feature) is_new |= seen_.insert(slab.features[feature]);
      if (!is_new) continue;
      origins_.push_back(one.origin);
      frontier_.push_back(std::move(one.state));
      if (!see(&frontier_[one.origin.parent - expanded_], frontier_.back())) return false;
    }
    return true;
  }

  const Model& model_;
  std::span<const State> seeds_;
  Lister list_;
  Workers& workers_;
  Courtesy courtesy_;
  FeatureSet seen_;
  std::deque<Origin> origins_;  // by number
  std::deque<State> frontier_;  // from number `expanded_` on
  std::uint64_t expanded_ = 0;
  std::size_t batch_ = 1;
  std::vector<Slab> slabs_;
};

}  // namespace scrutineer
