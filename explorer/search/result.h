// What a search found, as values.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "explorer/verdict.h"
#include "properties/property.h"

namespace scrutineer {

/// A state, or a step, that decides a property: the violation, or the witness. `length` is the
/// number of steps to it from an initial state, the last step included; no shorter one exists.
/// Among all of that length it is the first in the order of the search, which is that of actions
/// (`sleep_sets.h`); of states that are not packed, the least. So it is the same in every run.
template <class Model>
struct Finding {
  typename Model::State state;  // the violating state; of a step invariant, the state before
  std::optional<std::pair<typename Model::Action, typename Model::State>> step;
  std::uint32_t length = 0;
  std::uint64_t place = 0;  // of the state in its level; 0 for states that are not packed
};

template <class Model>
struct PropertyResult {
  PropertyVerdict verdict = PropertyVerdict::undecided;
  std::optional<Finding<Model>> finding;
};

template <class Model>
struct SearchResult {
  Verdict verdict = Verdict::incomplete;
  StopReason stop = StopReason::exhausted;
  std::uint64_t distinct = 0;         // states found, initial ones included
  std::uint64_t generated = 0;        // transitions out of the expanded states, self-loops included
  std::uint64_t expanded = 0;         // states whose successors were all computed
  std::uint32_t depth = 0;            // steps to the states found last
  std::vector<std::uint64_t> levels;  // of `distinct`, by depth: levels[k] are k steps away
  std::vector<std::uint64_t> actions;             // of `generated`, by kind of action
  std::vector<PropertyResult<Model>> properties;  // in the order given to the search
  std::uint64_t memory_bytes = 0;        // states, index and successors in transit, at the end
  std::uint64_t file_bytes = 0;          // of the levels of this rank
  std::optional<std::size_t> full_rank;  // whose memory ended the search
  std::uint64_t generated_before = 0;    // in earlier runs
  double seconds_before = 0;             // of earlier runs, where a checkpoint was taken up
  std::string level_file_failure;        // why their file took no more; empty if it took all
};

namespace detail {

inline PropertyVerdict property_verdict(PropertyKind kind, bool is_found, StopReason stop) {
  const bool is_reachable = kind == PropertyKind::reachable;
  if (is_found) return is_reachable ? PropertyVerdict::holds : PropertyVerdict::violated;
  if (stop != StopReason::exhausted) return PropertyVerdict::undecided;
  return is_reachable ? PropertyVerdict::expectation_not_met : PropertyVerdict::holds;
}

}  // namespace detail

/// What ends a search after it has completed `level`, if something does: a property that stops it
/// is violated, or witnesses are all that was asked for, and each is found.
template <class Model>
std::optional<StopReason> reason_to_stop(
    const SearchResult<Model>& result,
    const std::vector<Property<typename Model::State>>& properties, std::uint32_t level) {
  bool is_waiting = false;
  bool has_witness = false;
  for (std::size_t p = 0; p < properties.size(); ++p) {
    const auto& finding = result.properties[p].finding;
    const bool is_found = finding && finding->length <= level;
    if (properties[p].kind != PropertyKind::reachable) {
      if (is_found && properties[p].stops_search) return StopReason::violation;
      is_waiting = true;
    } else if (properties[p].stops_search) {
      (is_found ? has_witness : is_waiting) = true;
    }
  }
  if (has_witness && !is_waiting) return StopReason::witnessed;
  return std::nullopt;
}

/// Sets the verdicts from the findings and the reason for which the search ended.
template <class Model>
void conclude(SearchResult<Model>& result,
              const std::vector<Property<typename Model::State>>& properties) {
  for (std::size_t p = 0; p < properties.size(); ++p) {
    auto& one = result.properties[p];
    one.verdict =
        detail::property_verdict(properties[p].kind, one.finding.has_value(), result.stop);
  }
  const auto any = [&](PropertyVerdict verdict) {
    return std::any_of(result.properties.begin(), result.properties.end(),
                       [&](const auto& one) { return one.verdict == verdict; });
  };
  if (any(PropertyVerdict::violated)) {
    result.verdict = Verdict::violated;
  } else if (is_limit(result.stop)) {
    result.verdict = Verdict::incomplete;
  } else if (any(PropertyVerdict::expectation_not_met)) {
    result.verdict = Verdict::expectation_not_met;
  } else {
    result.verdict = Verdict::holds;
  }
}

}  // namespace scrutineer
