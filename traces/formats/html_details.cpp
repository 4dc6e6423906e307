#include "traces/formats/html_details.h"

#include <fmt/format.h>

#include "traces/text/escaping.h"

namespace scrutineer::html {
namespace {

std::string value_markup(const std::string& text) {
  return text.empty() ? "<i>not there</i>" : markup_text(printable(text));
}

// A node's threads stay where they are until the node takes another step.
const NodeDetails* latest_details(const DetailsOfSteps& steps, std::size_t moment,
                                  std::size_t lane) {
  const NodeDetails* latest = nullptr;
  for (const auto& [step, lanes] : steps) {
    if (step <= moment && lanes.contains(lane)) latest = &lanes.at(lane);
  }
  return latest;
}

}  // namespace

std::string fields_table(const Story& story, const DetailsOfSteps& steps, std::size_t moment) {
  if (!steps.contains(moment)) return "";
  std::string text;
  bool is_recorded = false;
  for (const auto& [lane, details] : steps.at(moment)) {
    is_recorded |= details.fields.has_value();
    if (!details.fields || details.fields->empty()) continue;
    text += fmt::format(
        "<table class=\"fields\" data-lane=\"{}\">\n<thead><tr><th scope=\"col\">field of {}</th>"
        "<th scope=\"col\">before</th><th scope=\"col\">after</th></tr></thead>\n<tbody>\n",
        lane, markup_text(story.lanes.at(lane).name));
    for (const FieldChange& one : *details.fields) {
      text += fmt::format("<tr><th scope=\"row\">{}</th><td>{}</td><td>{}</td></tr>\n",
                          markup_text(printable(one.name)), value_markup(one.before),
                          value_markup(one.after));
    }
    text += "</tbody>\n</table>\n";
  }
  if (!is_recorded) return "";
  return "<h4>Changed fields</h4>\n" + (text.empty() ? "<p class=\"aside\">None.</p>\n" : text);
}

std::string waits_table(const Story& story, const DetailsOfSteps& steps, std::size_t moment) {
  std::string rows;
  for (std::size_t lane = 0; lane < story.lanes.size(); ++lane) {
    const NodeDetails* const details = latest_details(steps, moment, lane);
    if (details == nullptr || !details->waits || !story.moments[moment].lanes[lane].is_up) continue;
    std::string lines;
    for (const std::string& one : *details->waits)
      lines += fmt::format("<div>{}</div>", markup_text(printable(one)));
    const bool has_run = steps.contains(moment) && steps.at(moment).contains(lane);
    rows += fmt::format("<tr data-lane=\"{}\"{}><th scope=\"row\">{}</th><td>{}</td></tr>\n", lane,
                        has_run ? "" : " class=\"same\"", markup_text(story.lanes[lane].name),
                        lines.empty() ? "<i>no thread waits in your code</i>" : lines);
  }
  if (rows.empty()) return "";
  return "<h4>Where the threads wait after this step</h4>\n<table class=\"waits\">\n<tbody>\n" +
         rows + "</tbody>\n</table>\n";
}

}  // namespace scrutineer::html
