// The outcome of a check as text for a person.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checks/subject/subject.h"
#include "explorer/options.h"
#include "explorer/walks/simulation.h"
#include "model/reductions.h"
#include "model/settings.h"
#include "properties/lua/question_text.h"
#include "traces/formats/format_list.h"
#include "traces/story/story.h"

namespace scrutineer {

/// The trace of a property, told and explained. REQUIRES: it has one.
[[nodiscard]] Story story_of(const Check& check, const CheckedProperty& one);

/// The counterexamples that a report shows, told and explained, in the order of the properties. A
/// companion's is left out where a property that ends the search is violated too: it is a part of
/// the story that is told already.
[[nodiscard]] std::vector<Story> counterexample_stories(
    const Check& check, const std::vector<CheckedProperty>& properties);

/// Whether `one` is among them.
[[nodiscard]] bool is_trace_shown(const std::vector<CheckedProperty>& properties,
                                  const CheckedProperty& one);

/// What a report begins with: the variant, and the counterexamples, each after an empty line.
[[nodiscard]] std::string report_head(const Check& check, const std::vector<Story>& stories,
                                      const RenderOptions& view);

/// If the user's code names its lines, a finding ends on its source and the verdict, and `--full`
/// has the rest. Returns that report, or nothing if the usual one is due. `verdict`: its lines.
[[nodiscard]] std::optional<std::string> brief_finding(const Check& check,
                                                       const std::vector<Story>& stories,
                                                       const RenderOptions& view,
                                                       const std::string& verdict,
                                                       const std::string& hints = "");

/// The whole report: counterexamples, a line a property, counts, and last the verdict line, which
/// names bounds, network, reductions and storage. Ends with a newline. `stories` are those of
/// `counterexample_stories`, to which more may have been added.
[[nodiscard]] std::string report_text(const Check& check, const CheckOutcome& outcome,
                                      const std::vector<Story>& stories, const RenderOptions& view);

/// Says why a search stopped at a limit: "the limit of 1,000 states was reached". A suite calls its
/// limits budgets. Returns "" if the search met no limit.
[[nodiscard]] std::string stop_text(const CheckOutcome& outcome, const Limits& limits,
                                    bool is_budget = false);

/// The verdict line alone. Ends with a newline.
[[nodiscard]] std::string verdict_line(const Check& check, const CheckOutcome& outcome);

struct PropertyLine {
  std::string name;
  std::string result;
  bool is_undecided = false;
  bool is_below_name = false;  // The result gets a line of its own.
};
using PropertyResults = std::vector<PropertyLine>;

/// A line for each property and its result, under a heading; empty for none. The undecided
/// properties that have one reason share a line.
[[nodiscard]] std::string properties_text(const PropertyResults& results);

/// The remarks on a result, under a heading; empty for none.
[[nodiscard]] std::string remarks_text(const std::vector<Remark>& remarks);

/// Why the expectation was not met: the witnesses that were never reached, and the remarks that
/// refute a "holds". Empty if it was.
[[nodiscard]] std::string unmet_text(const CheckOutcome& outcome);

// -------------------------------------------------------------------------------------------------
// A trace with what a reader wants to follow in it: expressions over the state.

/// Adds to the remarks of a story what these expressions are: in the beginning, and where that
/// changes. REQUIRES: the story tells this trace. Throws kit::RuleFault.
void add_shown_values(Story& story, const TraceFile& trace,
                      const std::vector<std::string>& expressions);

/// Says in a line what the search of a dry run has tried; empty for a model without tables.
[[nodiscard]] std::string tried_text(const CheckOutcome& outcome);

/// Returns the line that says what the runs of a simulated sample have tried.
[[nodiscard]] std::string simulated_bounds_text(const LivenessResult& sample);
/// "the cluster recovered from 500 situations".
[[nodiscard]] std::string recovered_text(std::uint64_t situations);
/// Returns "6 steps", or "6 steps and a loss of messages". REQUIRES: a trace.
[[nodiscard]] std::string length_text(const CheckedProperty& one);
/// Returns "vote_once in 6 steps". REQUIRES: a trace.
[[nodiscard]] std::string violation_text(const CheckedProperty& one);
/// What became of the property `recovers`.
[[nodiscard]] std::string sample_text(const CheckedProperty& one);

}  // namespace scrutineer
