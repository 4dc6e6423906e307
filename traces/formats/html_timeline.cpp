// The timeline of a lease on a page: a chart of who holds the lease and who leads, and the events.
#include <algorithm>

#include <fmt/format.h>

#include "traces/formats/html.h"
#include "traces/formats/source.h"
#include "traces/text/amounts.h"
#include "traces/text/escaping.h"

namespace scrutineer::html {
namespace {

// The bars are elements with widths in percent, so their labels stay readable in a narrow window.
std::string chart(const Story& story, const LeaseTimeline& timeline) {
  const auto bar = [&](std::string_view kind, double from, double to, const std::string& title) {
    const double scale = 100 / std::max(timeline.end, 0.001);
    return fmt::format(
        R"(<span class="{}" style="left: {:.2f}%; width: {:.2f}%" title="{}"></span>)", kind,
        from * scale, (to - from) * scale,
        markup_text(fmt::format("{} from {} to {}", title, moment_text(from), moment_text(to))));
  };
  std::string text =
      "<div class=\"tenures\" role=\"img\" aria-label=\"who holds the lease, and who leads\">\n";
  for (std::size_t lane = 0; lane + 1 < story.lanes.size(); ++lane) {
    const std::string& name = story.lanes[lane].name;
    text += fmt::format("<b>{}</b><div class=\"track\">", markup_text(name));
    for (const LeaseTimeline::Span& one : timeline.spans) {
      if (one.lane != lane) continue;
      text += bar(one.is_grant ? "holds" : "leads", one.from, one.to,
                  name + (one.is_grant ? " holds the lease" : " leads"));
      for (const LeaseTimeline::Span& other : timeline.spans) {
        const double from = std::max(one.from, other.from), to = std::min(one.to, other.to);
        if (!one.is_grant && !other.is_grant && other.lane != lane &&
            (from < to || (from == timeline.end && to == from)))
          text += bar("leads both", from, to, "two nodes lead");
      }
    }
    text += "</div>\n";
  }
  return text +
         fmt::format(
             "<b></b><div class=\"axis\"><span>0 s</span><span>{}</span><span>{}</span></div>\n"
             "</div>\n<p class=\"legend aside\"><span class=\"holds\"></span> holds the lease "
             "<span class=\"leads\"></span> acts as leader <span class=\"leads both\"></span> "
             "two leaders</p>\n",
             moment_text(timeline.end / 2), moment_text(timeline.end));
}

}  // namespace

std::string timeline(const Story& story, const std::string& page) {
  const LeaseTimeline& timeline = story.timeline.value();
  std::string text = fmt::format(
      "<section class=\"why\">\n<h2>{}</h2>\n{}<table class=\"events\">\n",
      markup_text(timeline.headline.empty() ? "Why" : timeline.headline), chart(story, timeline));
  for (const LeaseTimeline::Event& one : timeline.events) {
    text += fmt::format(
        "<tr{}><th scope=\"row\"><a href=\"{}#step-{}\">{}</a></th><td>{}{}</td></tr>\n",
        one.is_fault ? " class=\"fault\"" : "", markup_text(page), one.step,
        moment_text(one.seconds), markup_text(one.text),
        one.line ? " <code>" + markup_text(place_with_source(*one.line)) + "</code>" : "");
  }
  text += "</table>\n";
  for (const std::string& one : timeline.why) text += fmt::format("<p>{}</p>\n", markup_text(one));
  return text + "</section>\n";
}

}  // namespace scrutineer::html
