// The one list of the forms in which a trace is told. A new format is a file beside this one and a
// line in the list.
//
// itf has the variables of `docs/spec/Election.tla`, with `varTypes` in Apalache's notation. It
// uses `#bigint`, `#set`, `#map` and `#tup`, sorted, and no null. Each state's `#meta` has the
// action, messages and properties; the trace's `#meta` has the settings and the verdict.
// Mitigations add `lock`, `store`, `operator` and variables such as `leaseLeft`.
//
// shiviz gives partitions and ticks to the host `network`. The contrast is a second execution,
// which ShiViz can compare with the first.
//
// mermaid draws each arrow where the message arrives. A cross ends a lost message, and dotted
// arrows are still in flight.
//
// html opens at the violation; Home and End go to the first and last step. Each step has what it
// changed in real code's `state` and `disk`, and that code's log lines. The page prints, and
// works without scripts. Hiding a server needs CSS `:has()` (Firefox 121).
//
// tlc has `counterexample`, with `state` and `action`, and `vars`. All source positions are 0.
#pragma once

#include <algorithm>
#include <cstddef>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "traces/story/story.h"

namespace scrutineer {

/// The page that a page belongs to, as the results of a suite's run.
struct ParentPage {
  std::string address;  // beside the page, "run.html"
  std::string title;
  std::vector<std::string> notes;  // what a reader should know from there: "expected: holds"
};

/// What a reader may ask of a format; formats for programs ignore all of it.
struct RenderOptions {
  std::size_t columns = 100;
  bool use_color = false;
  bool use_unicode = true;      // false: nothing beyond ASCII of the format's own
  bool is_full = false;         // every lane at every moment, not only what changed
  std::set<std::size_t> lanes;  // only these; empty for all
  std::size_t from = 0;         // moments shown, first and last; at most those that there are
  std::optional<std::size_t> to;
  std::optional<ParentPage> parent;  // html: linked from the head of the page

  /// Whether a report has only the list of steps, the reason and the source. Only the table can
  /// show single lanes, or a loop.
  [[nodiscard]] bool is_brief(const Story& story) const {
    return story.has_sites && !is_full && lanes.empty() && !story.loop;
  }
  /// A reader who asks for a range gets the steps.
  [[nodiscard]] bool shows_timeline(const Story& story) const {
    return story.timeline && is_brief(story) && from == 0 && !to;
  }
  [[nodiscard]] std::size_t first(const Story& story) const { return std::min(from, last(story)); }
  [[nodiscard]] std::size_t last(const Story& story) const {
    return std::min(to.value_or(story.length()), story.length());
  }
};

struct TraceFormat {
  std::string_view name;       // for --format
  std::string_view extension;  // of a file, with its dot
  std::string_view sentence;
  std::string (*render)(const Story&, const RenderOptions&);  // ends with a newline
};

/// All formats. Immutable; any thread.
[[nodiscard]] std::span<const TraceFormat> trace_formats();

/// The format with this name, or null.
[[nodiscard]] const TraceFormat* find_trace_format(std::string_view name);

/// The first format of those whose ending is the longest that the file's name has, or null.
[[nodiscard]] const TraceFormat* trace_format_for(std::string_view file_name);

// ---- the formats, each in a file of its name
[[nodiscard]] std::string render_text(const Story& story, const RenderOptions& options);
[[nodiscard]] std::string render_markdown(const Story& story, const RenderOptions& options);
[[nodiscard]] std::string render_json(const Story& story, const RenderOptions& options);
[[nodiscard]] std::string render_itf(const Story& story, const RenderOptions& options);
[[nodiscard]] std::string render_shiviz(const Story& story, const RenderOptions& options);
[[nodiscard]] std::string render_mermaid(const Story& story, const RenderOptions& options);
[[nodiscard]] std::string render_graphviz(const Story& story, const RenderOptions& options);
[[nodiscard]] std::string render_tlc(const Story& story, const RenderOptions& options);
[[nodiscard]] std::string render_svg(const Story& story, const RenderOptions& options);
[[nodiscard]] std::string render_html(const Story& story, const RenderOptions& options);

// -------------------------------------------------------------------------------------------------
// The style sheets and the script of the reports. They are files of their own kind in `report/`;
// the build writes them into a source, so that the program needs no file beside it.

[[nodiscard]] std::string_view diagram_style();  // report/diagram.css
[[nodiscard]] std::string_view report_style();   // report/report.css
[[nodiscard]] std::string_view finding_style();  // report/finding.css
[[nodiscard]] std::string_view sweep_style();    // report/sweep.css
[[nodiscard]] std::string_view report_script();  // report/report.js

// -------------------------------------------------------------------------------------------------
// The parts of the terminal view, for a report that has several traces.

/// "forget-term: forgets its term in a crash", in lines as wide as the view. Ends with a newline.
[[nodiscard]] std::string text_of_head(const std::string& variant, const std::string& description,
                                       const RenderOptions& options);

/// The heading, the table, and why it is so; without the variant and its bounds. Ends with a
/// newline. `render_text` is this with the variant above it.
[[nodiscard]] std::string text_of_trace(const Story& story, const RenderOptions& options);

}  // namespace scrutineer
