// What a check has to tell: the search's summary, and for each property verdict and trace.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "explorer/graph/reached_graph.h"
#include "explorer/path.h"
#include "explorer/verdict.h"
#include "explorer/walks/simulation.h"
#include "model/kit/links.h"
#include "model/reductions.h"
#include "properties/property.h"
#include "properties/property_choice.h"
#include "traces/explanation.h"
#include "traces/trace.h"

namespace scrutineer {

/// The tidiest of the shortest paths that decide a property, and how many there are.
template <class Model>
struct Shortest {
  Path<Model> path;
  ShortestCount count;
  std::vector<Path<Model>> others = {};  // see `explorer/paths/other_paths.h`
};

class Basis;
struct Coverage;
struct LivenessResult;
class TraceModel;
namespace simulation {
struct Tally;
}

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
  /// The answer to a question about liveness, whose trace has settings of its own; else null.
  std::shared_ptr<const LivenessResult> liveness = nullptr;
  /// A simulated run lies beyond the bounds of its check, so its trace has this model of its own.
  std::shared_ptr<const TraceModel> simulated_model = nullptr;
  /// It is violated if one of these sets of links fails. Each has another shape (`each_shape.h`).
  std::vector<kit::LinkSet> failing_shapes = {};

  /// The property that the last state of its trace decides.
  [[nodiscard]] std::string_view of_trace() const { return liveness ? no_property : name; }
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

/// Returns the same outcomes for another model; `tell(path)` makes a path of that one.
template <class Told, class Model, class Tell>
[[nodiscard]] std::vector<PropertyOutcome<Told>> with_paths(
    std::vector<PropertyOutcome<Model>> properties, const Tell& tell) {
  std::vector<PropertyOutcome<Told>> all;
  for (PropertyOutcome<Model>& one : properties) {
    std::optional<Path<Told>> trace;
    if (one.trace) trace = tell(*std::move(one.trace));
    std::vector<Path<Told>> others;
    for (Path<Model>& other : one.others) others.push_back(tell(std::move(other)));
    all.push_back({static_cast<PropertySummary&&>(one), std::move(trace), std::move(others)});
  }
  return all;
}

/// Something that makes a result worth less than it seems.
struct Remark {
  /// Code branches on this, never on the words of a remark.
  enum class Kind : std::uint8_t {
    of_bounds,      // larger bounds may take it away
    never_reached,  // the subject is a witness, and no state is one
    caveat,         // about how the user has described the rules, so it holds in any bounds
    never_seen,     // no run has had the subject; one search that has it is enough
    warning,        // a node program doubts the verdict, so even a short report has it
    vacuous,        // the subject is a property that no run tests; the text begins with it
  };
  std::string subject;  // what `allow` names: a guard, a property, an action, or "max_term"
  std::string text;     // a sentence without a full stop
  /// Unless it is allowed, the check has not answered what it was asked.
  bool is_decisive = false;
  bool is_allowed = false;
  /// It only says what the bounds or the user have left out, so even a strict suite accepts it.
  bool is_notice = false;
  /// It might have been decisive, but a limit or a signal ended the search for the answer.
  bool is_cut_short = false;
  /// It is decisive, and no longer search could change that. So it outranks a limit.
  bool is_final = false;
  Kind kind = Kind::of_bounds;
  /// Identifies a caveat across searches, whose texts may differ in their counts and examples.
  std::string topic = {};

  [[nodiscard]] bool fails_strict_suite() const { return !is_allowed && !is_notice; }
};

[[nodiscard]] inline Remark notice(std::string subject, std::string text) {
  return {.subject = std::move(subject), .text = std::move(text), .is_notice = true};
}

[[nodiscard]] inline Remark never_reached(const std::string& witness) {
  return {.subject = witness,
          .text = witness + " was never reached",
          .kind = Remark::Kind::never_reached};
}

/// On what a protocol of the kit was searched.
struct TableSummary {
  enum class Form : std::uint8_t { closure, learned, none };
  Form form = Form::closure;
  std::uint32_t rounds = 1;
  std::uint64_t rows = 0;
  bool has_marks = false;
  std::string obstacle = {};  // why there are none
  std::string widest = {};    // at a limit: the member and the message with the most values
  std::string endless = {};   // what keeps growing in the local states

  /// Whether every handler was called on all that might ever reach it, and none has failed.
  [[nodiscard]] bool is_whole() const { return form == Form::closure && !has_marks; }
};

/// What a covering search (`checks/cover/cover.h`) has come to.
struct CoverSummary {
  std::uint64_t members = 0;
  std::uint64_t cores = 0;
  std::uint64_t rows = 0;
  bool is_certified = false;  // it is closed, and its judge has confirmed that
  /// The properties that it has left to the exact search, whose counts the outcome then has.
  std::vector<std::string> suspected = {};
};

/// What the searches of single sets of links have come to (`checks/each_shape.h`).
struct ShapeSummary {
  std::size_t shapes = 0, searches = 0;
  std::vector<kit::LinkSet> undecided = {};  // Each has another shape.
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
  double seconds = 0;              // wall clock, all its runs together
  double seconds_before = 0;       // the part of it that earlier runs took
  std::uint64_t file_bytes = 0;    // these four: see SearchResult
  std::uint64_t generated_before = 0;
  std::optional<std::size_t> full_rank;
  std::string level_file_failure;
  /// Empty if none was asked for, or if memory ran out or the run was interrupted meanwhile.
  std::optional<ReachedGraph> graph;
  /// What `stop` was before answers about liveness were added: see `liveness.h`.
  std::optional<StopReason> stop_before_answers;
  std::optional<TableSummary> tables;  // empty for other models than the kit's
  std::optional<CoverSummary> cover;
  std::optional<ShapeSummary> shapes;
  std::shared_ptr<const Basis> basis;        // null if the verdict rests on the bounds alone
  std::shared_ptr<const Coverage> coverage;  // null unless the rules tell which of their code runs
  std::shared_ptr<const simulation::Tally> simulated;  // null unless a simulation has the outcome
  /// Reductions that the plan has in force, and that the tables did not allow.
  std::vector<SwitchedOff> switched_off;

  /// The levels up to this depth are complete: the search has expanded all before it, and gone on.
  [[nodiscard]] std::uint32_t exact_depth() const {
    if (cover && cover->suspected.empty()) return 0;  // it has no levels of runs
    if (!is_limit(stop)) return depth;
    std::uint32_t exact = 0;
    for (std::uint64_t below = 0; exact < depth && (below += levels[exact]) < expanded;) ++exact;
    return exact;
  }
};

template <class Model>
struct Outcome : OutcomeSummary {
  std::vector<PropertyOutcome<Model>> properties;
};

/// The one result of a check of any protocol, for commands, suites and reports.
using CheckOutcome = Outcome<AnyModel>;
using CheckedProperty = PropertyOutcome<AnyModel>;

/// Where a property was decided, and what is known of its shortened trace.
struct WalkEvidence {
  WalkFinding found;
  bool is_single_minimal = false;  // see Shortened
  bool is_pair_minimal = false;
};

/// What walks found, but for the properties.
struct SimulationSummary {
  /// `violated`, or else `incomplete`: walks that find nothing prove nothing.
  Verdict verdict = Verdict::incomplete;
  SimulationStop stop = SimulationStop::walks_done;
  WalkStatistics statistics;
  std::vector<std::string> action_kinds;              // names, as counted in the statistics
  std::vector<std::optional<WalkEvidence>> evidence;  // by property
  double seconds = 0;                                 // wall clock
};

template <class Model>
struct SimulationOutcome : SimulationSummary {
  /// A trace in it was replayed by the judge. It is a local minimum (see Shortened), not a shortest
  /// one, and `shortest` is empty. A property of which nothing was found is undecided.
  std::vector<PropertyOutcome<Model>> properties;
};

using WalkOutcome = SimulationOutcome<AnyModel>;

}  // namespace scrutineer
