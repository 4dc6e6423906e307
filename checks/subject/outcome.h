// What a check has to tell: the search's summary, and for each property verdict and trace.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "explorer/graph/reached_graph.h"
#include "explorer/path.h"
#include "explorer/verdict.h"
#include "properties/property.h"
#include "properties/property_choice.h"
#include "traces/explanation.h"

namespace scrutineer {

/// The tidiest of the shortest paths that decide a property, and how many there are.
template <class Model>
struct Shortest {
  Path<Model> path;
  ShortestCount count;
  std::vector<Path<Model>> others = {};  // see `explorer/paths/other_paths.h`
};

/// What became of a property, but for the trace that shows it.
struct PropertySummary {
  std::string name;
  PropertyKind kind = PropertyKind::invariant;
  std::string sentence;
  PropertyVerdict verdict = PropertyVerdict::undecided;
  bool stops_search = true;
  /// How many shortest traces there are. Empty where they were not counted: the search ended within
  /// their level, or there are too many states on them (see GraphLimits, WalkLimits).
  std::optional<ShortestCount> shortest;
};

/// What is known of a property before its check.
template <class State>
[[nodiscard]] PropertySummary summary_of(const Property<State>& property) {
  return {property.name,         property.kind, property.sentence, PropertyVerdict::undecided,
          property.stops_search, std::nullopt};
}

template <class Model>
struct PropertyOutcome : PropertySummary {
  /// The shortest counterexample, or the shortest way to a witness; replayed by the judge. The
  /// tidiest of them where `shortest` is known.
  std::optional<Path<Model>> trace = {};
  /// Further ones of the same length, as CheckOptions asks for them.
  std::vector<Path<Model>> others = {};

  /// Steps of the trace. REQUIRES: trace.
  [[nodiscard]] std::size_t length() const { return trace->steps.size(); }
};

/// The same behaviour in another form of its model: `translate(x)` maps states and actions.
template <class Told, class Model, class Translate>
[[nodiscard]] Path<Told> translate_path(const Path<Model>& path, const Translate& translate) {
  Path<Told> told{translate(path.initial), {}};
  for (const auto& [action, state] : path.steps) {
    told.steps.emplace_back(translate(action), translate(state));
  }
  return told;
}

/// The same in the terms of another model: `tell(path)` makes a path of that one.
template <class Told, class Model, class Tell>
[[nodiscard]] std::vector<PropertyOutcome<Told>> retold(
    std::vector<PropertyOutcome<Model>> properties, const Tell& tell) {
  std::vector<PropertyOutcome<Told>> all;
  for (PropertyOutcome<Model>& one : properties) {
    std::optional<Path<Told>> trace;
    if (one.trace) trace = tell(*std::move(one.trace));
    std::vector<Path<Told>> others;
    for (Path<Model>& other : one.others) others.push_back(tell(std::move(other)));
    all.push_back({std::move(one), std::move(trace), std::move(others)});
  }
  return all;
}

/// Something that makes a result worth less than it seems.
struct Remark {
  std::string subject;  // what `allow` names: a guard, a property, an action, or "max_term"
  std::string text;     // a sentence without a full stop
  /// Unless it is allowed, the check has not answered what it was asked.
  bool is_decisive = false;
  bool is_allowed = false;
};

/// What a search found, but for the properties.
struct OutcomeSummary {
  Verdict verdict = Verdict::incomplete;
  StopReason stop = StopReason::exhausted;
  std::uint64_t distinct = 0;
  std::uint64_t generated = 0;
  std::uint64_t expanded = 0;
  std::uint32_t depth = 0;
  std::vector<std::uint64_t> levels;  // states by depth; their sum is `distinct`
  std::vector<std::pair<std::string, std::uint64_t>> actions;  // by kind, in the model's order
  std::vector<Remark> remarks;
  std::uint64_t search_bytes = 0;  // states, index and successors in transit
  double seconds = 0;              // of the search, wall clock, all its runs together
  std::uint64_t file_bytes = 0;    // these four: see SearchResult
  std::uint64_t generated_before = 0;
  std::optional<std::size_t> full_rank;
  std::string level_file_failure;
  /// Empty if none was asked for, or if memory ran out or the run was interrupted meanwhile.
  std::optional<ReachedGraph> graph;
};

template <class Model>
struct Outcome : OutcomeSummary {
  std::vector<PropertyOutcome<Model>> properties;
};

// -------------------------------------------------------------------------------------------------
// The properties that a check has, out of all that its protocol declares.

/// The chosen ones among `all`, in the order of `all`.
template <class State>
[[nodiscard]] std::vector<Property<State>> chosen_among(std::vector<Property<State>> all,
                                                        const PropertyChoice& choice) {
  const auto is_in = [](const std::vector<std::string_view>& names, const auto& one) {
    return std::find(names.begin(), names.end(), one.name) != names.end();
  };
  std::erase_if(all, [&](const auto& one) {
    return !is_in(one.premise_of.empty() ? choice.names : choice.witnesses, one);
  });
  std::stable_partition(all.begin(), all.end(),
                        [](const auto& one) { return one.premise_of.empty(); });
  // A witness that is the premise of several properties is sought once.
  const auto is_same = [](const auto& a, const auto& b) { return a.name == b.name; };
  all.erase(std::unique(all.begin(), all.end(), is_same), all.end());
  for (auto& one : all) {
    one.stops_search = one.premise_of.empty() && (one.stops_search || choice.companions_stop);
  }
  return all;
}

/// What is known of them before the check.
template <class State>
[[nodiscard]] std::vector<PropertySummary> summaries_of(
    const std::vector<Property<State>>& properties) {
  std::vector<PropertySummary> all;
  for (const Property<State>& one : properties) all.push_back(summary_of(one));
  return all;
}

// -------------------------------------------------------------------------------------------------
// The exit statuses of the program: the verdict's, and those of sysexits.h for what went wrong.

enum ExitStatus : int {
  exit_holds = 0,
  exit_violated = 1,
  exit_incomplete = 2,
  exit_expectation_not_met = 3,
  exit_usage = 64,
  exit_bad_configuration = 65,
  exit_internal_error = 70,
  exit_output_error = 74,
  exit_signal_base = 128,  // plus the signal's number: 130 after SIGINT, 143 after SIGTERM
};

[[nodiscard]] constexpr int exit_status_of(Verdict verdict) {
  switch (verdict) {
    case Verdict::holds: return exit_holds;
    case Verdict::violated: return exit_violated;
    case Verdict::incomplete: return exit_incomplete;
    case Verdict::expectation_not_met: break;
  }
  return exit_expectation_not_met;
}

}  // namespace scrutineer
