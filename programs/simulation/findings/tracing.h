// Makes a finding with a judged trace from a cluster that has replayed a script.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "checks/subject/subject.h"
#include "programs/simulation/findings/recording.h"
#include "programs/simulation/findings/script.h"
#include "programs/simulation/runs/baseline.h"

namespace scrutineer::simulation {

/// Returns the subject of a recorded program, which lives as long as the process.
using SubjectMaker = std::function<const Subject&(const std::shared_ptr<node::CheckedProgram>&)>;

/// What the work on any finding of one simulation needs.
struct Context {
  const Setup& setup;
  const Baseline& baseline;
  const node::Vocabulary& words;
  const SubjectMaker& subject_of;
  Deadline deadline;  // Shrinking ends here. The trace is still made.

  [[nodiscard]] Context unlimited() const { return {setup, baseline, words, subject_of, {}}; }
};

/// Says which faults of time among peers count as needs. Only a stale read may rely on clocks.
enum class TimeNeeds : std::uint8_t { none, pauses, pauses_and_clocks };

/// The functions throw what a cluster throws.
class Tracer {
 public:
  /// REQUIRES: the cluster can become a trace. Its steps so far replace those of the script.
  /// A run that goes on after its violation passes the faults that it had until then.
  Tracer(const Context& context, const Cluster& cluster, Script script,
         TimeNeeds time = TimeNeeds::pauses, const std::optional<FaultCounts>& its_faults = {});

  /// Both return nothing if the judge rejects the trace.
  /// The explanation ends with the `conclusions`.
  [[nodiscard]] std::optional<Found> of_violation(const WatchedProperty& property,
                                                  std::vector<std::string> conclusions = {}) const;
  /// `site` replaces the line of the last step as the one to blame.
  [[nodiscard]] std::optional<Found> of_setback(const Setback& setback,
                                                const std::optional<Site>& site) const;

  const Recording recording;
  const FaultCounts faults;

 private:
  [[nodiscard]] std::optional<Found> traced(CheckedProperty property,
                                            const std::optional<Sequel>& sequel,
                                            node::SimulatedRun about) const;

  const Context& context_;
  Script script_;
  Found common_;  // It has all but the property and the cause.
};

}  // namespace scrutineer::simulation
