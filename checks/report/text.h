// What a check was about, and its outcome as text for a person.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "explorer/options.h"
#include "explorer/walks/simulation.h"
#include "model/reductions.h"
#include "model/settings.h"
#include "properties/lua/question_text.h"
#include "traces/formats/format_list.h"
#include "traces/story/story.h"
#include "traces/trace.h"

namespace scrutineer {

class ProtocolServices;

/// The question of a check, for every form of its report.
struct ReportSubject {
  const ProtocolServices* protocol = nullptr;
  std::string variant;      // name of the variant, or the file's
  std::string description;  // its sentence; may be empty
  Settings settings;
  Limits limits;                        // as the user gave them
  ReductionPlan reductions;             // in force, and those switched off
  std::uint64_t peak_memory_bytes = 0;  // of the process
  std::size_t others_max = 0;           // see CheckOptions
  std::set<std::string> allowed = {};   // remarks that the user accepts
  /// What a settings file asks for where the user names no property, and its questions by name.
  std::vector<std::string> properties = {};
  QuestionTable questions = {};
  std::vector<std::string> shown = {};  // expressions that traces tell, see `shown_values.h`
};

/// The trace of a property, told and explained. REQUIRES: it has one.
[[nodiscard]] Story told_trace(const ReportSubject& subject, const ToldProperty& one);

/// The counterexamples that a report shows, told and explained, in the order of the properties. A
/// companion's is left out where a property that ends the search is violated too: it is a part of
/// the story that is told already.
[[nodiscard]] std::vector<Story> told_counterexamples(const ReportSubject& subject,
                                                      const std::vector<ToldProperty>& properties);
[[nodiscard]] std::vector<Story> told_counterexamples(const ReportSubject& subject,
                                                      const ToldOutcome& outcome);

/// Whether `one` is among them.
[[nodiscard]] bool is_trace_shown(const std::vector<ToldProperty>& properties,
                                  const ToldProperty& one);

/// What a report begins with: the variant, and the counterexamples, each after an empty line.
[[nodiscard]] std::string report_head(const ReportSubject& subject,
                                      const std::vector<Story>& stories, const RenderOptions& view);

/// The whole report: counterexamples, a line a property, counts, and last the verdict line, which
/// names bounds, network, reductions and storage. Ends with a newline. `stories` are those of
/// `told_counterexamples`, to which more may have been added; the second form tells them itself.
[[nodiscard]] std::string report_text(const ReportSubject& subject, const ToldOutcome& outcome,
                                      const std::vector<Story>& stories, const RenderOptions& view);
[[nodiscard]] std::string report_text(const ReportSubject& subject, const ToldOutcome& outcome);

/// The verdict line alone. Ends with a newline.
[[nodiscard]] std::string verdict_line(const ReportSubject& subject, const ToldOutcome& outcome);

/// The remarks on a result, under a heading; empty for none.
[[nodiscard]] std::string remarks_text(const std::vector<Remark>& remarks);

/// Why the expectation was not met: the witnesses that were never reached, and the remarks that
/// refute a "holds". Empty if it was.
[[nodiscard]] std::string unmet_text(const ToldOutcome& outcome);

// -------------------------------------------------------------------------------------------------
// The outcome of a simulation as text for a person.

/// The whole report: counterexamples (`stories`, those of `told_counterexamples` or none), a line a
/// property with the walk that met it, what was walked, and last the verdict line. Ends with a
/// newline. `options`: of the simulation.
[[nodiscard]] std::string simulation_text(const ReportSubject& subject,
                                          const SimulationOptions& options,
                                          const ToldSimulation& outcome,
                                          const std::vector<Story>& stories,
                                          const RenderOptions& view);

/// The verdict line alone, which names the bounds, the walks and the seed, and claims neither that
/// anything holds nor that a trace is shortest. Ends with a newline.
[[nodiscard]] std::string simulation_verdict(const ReportSubject& subject,
                                             const SimulationOptions& options,
                                             const ToldSimulation& outcome);

// -------------------------------------------------------------------------------------------------
// A trace with what a reader wants to follow in it: expressions over the state.

class ProtocolServices;

/// Adds to the remarks of a story what these expressions are: in the beginning, and where that
/// changes. REQUIRES: the story is one of `protocol` under `settings`. Throws kit::RuleFault.
void add_shown_values(Story& story, const ProtocolServices& protocol, const Settings& settings,
                      const std::vector<std::string>& expressions);

}  // namespace scrutineer
