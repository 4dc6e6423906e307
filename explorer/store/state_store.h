// The store: all states found so far, by level.
//
// Packed states are kept by the WordStore below, all others by `object_store.h`.
#pragma once

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "explorer/store/object_store.h"
#include "explorer/store/record_store.h"
#include "model/transition_system.h"

namespace scrutineer {

// -------------------------------------------------------------------------------------------------
// The store for packed states in a model's own types; `record_store.h` does the work.

/// What a model says of its packed states.
template <std::size_t Count>
struct WordForm {
  Words<Count> significant;              // the bits that may be set in a state
  Words<Count> sleep_bits = {};          // the same of what is asleep in it; none: that is not kept
  std::vector<Words<Count>> parts = {};  // see `folding.h`
};

template <std::size_t Count>
class WordStore : public RecordStore {
 public:
  using State = Words<Count>;
  using Candidates = RecordBatch;

  WordStore(const WordForm<Count>& form, const SearchOptions& options)
      : RecordStore(record_form(form), options),
        states_(form.significant),
        sleep_(form.sleep_bits) {}

  /// Puts a successor among the candidates of its slab. Throws std::logic_error for a state with a
  /// bit that is not significant.
  __attribute__((always_inline)) void push(Candidates& candidates, const State& state) const {
    states_.require_fit(state);
    states_.append(candidates.states, state);
  }
  /// With what is asleep in it; for all of a slab's successors or for none.
  __attribute__((always_inline)) void push(Candidates& candidates, const State& state,
                                           const State& asleep) const {
    push(candidates, state);
    sleep_.append(candidates.asleep, asleep);
  }

  /// As that of RecordStore; see(k, state, place in its level) gets each new state.
  template <class F>
  RoundEnd add(Workers& workers, const Round& round, std::span<Candidates* const> candidates,
               const F& see) {
    const auto see_all = [&](std::size_t k, Records records, std::uint64_t position) {
      std::uint64_t place = position - level_begin(level_count() - 1);
      for_each(records, [&](const State& state) { see(k, state, place++); });
    };
    return RecordStore::add(workers, round, candidates, see_all);
  }

  template <class F>
  void for_each(Records records, const F& f) const {
    for (; records.count > 0; --records.count, records.first += states_.bytes()) {
      f(states_.state_of(records.first));
    }
  }

  /// Calls f(state) for the places [from, to) of a level, in order, as far as this rank holds them.
  /// Places are the same in every run. REQUIRES: to <= level_size(level).
  template <class F>
  void for_each_of_level(std::size_t level, std::uint64_t from, std::uint64_t to,
                         const F& f) const {
    read(level_begin(level) + from, level_begin(level) + to, false,
         [&](Records records, const char*) { for_each(records, f); });
  }

  /// The same, f(state, asleep). Nothing is asleep unless keeps_sleep(). REQUIRES: states that are
  /// not retired.
  template <class F>
  void for_each_with_sleep(std::size_t level, std::uint64_t from, std::uint64_t to,
                           const F& f) const {
    const auto for_all = [&](Records records, const char* asleep) {
      for_each(records, [&](const State& state) {
        f(state, keeps_sleep() ? sleep_.state_of(std::exchange(asleep, asleep + sleep_.bytes()))
                               : State{});
      });
    };
    read(level_begin(level) + from, level_begin(level) + to, keeps_sleep(), for_all);
  }

  [[nodiscard]] const State& significant() const { return states_.significant(); }

 private:
  [[nodiscard]] static RecordForm record_form(const WordForm<Count>& words) {
    const RecordLayout<Count> layout(words.significant);
    RecordForm form{layout.bytes(), 0, layout.mask_of(words.significant)};
    if (words.sleep_bits != State{})
      form.sleep_bytes = RecordLayout<Count>(words.sleep_bits).bytes();
    for (const State& part : words.parts) form.parts.push_back(layout.mask_of(part));
    return form;
  }

  RecordLayout<Count> states_;
  RecordLayout<Count> sleep_;
};

template <class State>
struct StoreFor {
  using Type = ObjectStore<State>;
};
template <std::size_t Count>
struct StoreFor<Words<Count>> {
  using Type = WordStore<Count>;
};

template <class State>
using StateStore = typename StoreFor<State>::Type;

/// Whether the states of a level are in the order in which they were generated.
template <class State>
inline constexpr bool has_places = IsWords<State>::value;

/// A model whose packed states do not use all bits says which ones they may use.
template <class Model>
concept HasSignificantBits = requires(const Model& model) {
  { model.significant_bits() } -> std::same_as<typename Model::State>;
};

/// An empty store for the states of `model`. A model with wide states should name their parts:
/// `state_parts()` gives masks of bits that belong together (see `folding.h`).
template <class Model>
[[nodiscard]] auto store_for([[maybe_unused]] const Model& model,
                             [[maybe_unused]] const SearchOptions& options) {
  using State = typename Model::State;
  if constexpr (IsWords<State>::value) {
    WordForm<std::tuple_size_v<State>> form;
    form.significant.fill(~std::uint64_t{0});
    if constexpr (HasSignificantBits<Model>) form.significant = model.significant_bits();
    if constexpr (HasSleepSets<Model>) {
      if (options.uses_sleep_sets) form.sleep_bits = model.sleep_bits();
    }
    if constexpr (requires { model.state_parts(); }) form.parts = model.state_parts();
    return StateStore<State>(form, options);
  } else {
    return StateStore<State>();
  }
}

/// The slabs of a level that this rank holds, as places in the level.
template <class Store>
[[nodiscard]] std::vector<SlabRange> own_slabs(const Store& store, std::size_t level) {
  const std::uint64_t begin = store.level_begin(level);
  std::vector<SlabRange> own;
  for (const SlabRange& slab : store.placement().slabs(begin, begin + store.level_size(level))) {
    if (slab.rank == store.ranks().rank())
      own.push_back({slab.from - begin, slab.to - begin, slab.rank});
  }
  return own;
}

}  // namespace scrutineer
