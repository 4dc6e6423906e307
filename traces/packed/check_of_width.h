// The definition of `run_of_width`, for the files that instantiate it.
#pragma once

#include <algorithm>
#include <atomic>
#include <optional>
#include <utility>
#include <vector>

#include "traces/check.h"
#include "traces/kit_properties.h"
#include "traces/packed/check.h"
#include "traces/tidiest_trace.h"

namespace scrutineer {

/// The properties as a search of packed states asks them; they must not outlive `check`.
template <std::size_t Count>
[[nodiscard]] std::vector<Property<Words<Count>>> asked_of_packed(const PackedCheck& check) {
  using State = Words<Count>;
  if (check.of_words.empty()) {
    return on_packed<Count>(check.tables, check.names ? check.names : check.reductions.symmetry,
                            check.of_clusters);
  }
  auto all = rebound<State>(check.of_words, [](const State& words) { return PackedState(words); });
  for (Property<State>& one : all) {
    if (!one.holds_on_step) continue;
    // Most steps are settled at a glance: they change nothing that the property reads.
    one.holds_on_step = [reading = kit::reading_of<Count>(*check.tables, one.reads),
                         holds = std::move(one.holds_on_step)](const State& before,
                                                               const State& after) {
      return reading.is_same(before, after) || holds(before, after);
    };
  }
  return all;
}

namespace detail {

// Tells what was found on packed states in readable terms.
template <std::size_t Count>
class Unpacked {
 public:
  Unpacked(const kit::RepresentedModel<Count>& packed, const PackedCheck& check)
      : packed_(packed), tidiest_(check) {}

  template <class T>
  auto operator()(const T& packed_thing) const {
    return kit::unpack(packed_.tables(), packed_thing);
  }
  [[nodiscard]] std::optional<Shortest<kit::ReadableModel>> tidiest(
      std::size_t property, const ShortestGraph<Words<Count>>& graph,
      const WalkLimits& limits) const {
    const auto contains = [&](std::size_t level, const PackedSpace::State& wide) {
      Words<Count> state;
      std::copy_n(wide.begin(), Count, state.begin());
      return graph.levels[level].contains(packed_.representative(state));
    };
    return tidiest_.of(property, graph.length, contains, limits);
  }

 private:
  const kit::RepresentedModel<Count>& packed_;
  TidiestTraces tidiest_;
};

// What was found is true; what was not found may be outside.
inline void admit_constraint(Outcome<kit::ReadableModel>& outcome) {
  if (outcome.stop != StopReason::exhausted) return;
  outcome.stop = StopReason::constraint;
  outcome.verdict = Verdict::incomplete;
  for (auto& one : outcome.properties) {
    if (!one.trace) one.verdict = PropertyVerdict::undecided;
    if (one.verdict == PropertyVerdict::violated) outcome.verdict = Verdict::violated;
  }
}

}  // namespace detail

template <std::size_t Count>
Outcome<kit::ReadableModel> run_of_width(const PackedCheck& check, const CheckOptions& options) {
  std::atomic<bool> is_any_outside{false};
  std::function<bool(const Words<Count>&)> is_expanded;
  const auto within = on_packed<Count>(check.tables, check.reductions.symmetry, check.within);
  if (!within.empty()) {
    is_expanded = [&](const Words<Count>& state) {
      const bool is_inside = holds_all(within, state);
      if (!is_inside) is_any_outside = true;
      return is_inside;
    };
  }
  CheckOptions own = options;
  if (is_expanded) {  // an earlier run has asked these, and its answers are gone
    own.search.on_restored = [&](std::span<const std::uint64_t> words) {
      Words<Count> state;
      std::copy(words.begin(), words.end(), state.begin());
      (void)is_expanded(state);
    };
  }
  const kit::RepresentedModel<Count> packed(check.tables, check.reductions, is_expanded);
  auto outcome = check_translated(packed, asked_of_packed<Count>(check), check.model,
                                  check.properties, detail::Unpacked<Count>(packed, check), own);
  if (options.search.ranks->any(is_any_outside.load())) detail::admit_constraint(outcome);
  return outcome;
}

}  // namespace scrutineer
