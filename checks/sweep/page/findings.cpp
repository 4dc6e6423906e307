#include "checks/sweep/page/findings.h"

#include <fmt/format.h>

#include "checks/report/simulated.h"
#include "checks/report/text.h"
#include "checks/sweep/page/evidence.h"
#include "traces/formats/format_list.h"
#include "traces/formats/html.h"
#include "traces/formats/notes.h"
#include "traces/text/amounts.h"
#include "traces/text/escaping.h"

namespace scrutineer::sweep {
namespace {

// A model's finding has no cause, and so neither a harm nor a line.
std::string title_of_finding(const Finding& finding) {
  return finding.cause ? cause_text(*finding.cause) : finding.property().name;
}

std::string blamed_line(const Story& story) {
  const std::optional<Site>& site = story.explanation.site;
  if (!site || !site->excerpt.contains(site->line)) return "";
  const std::string& text = site->excerpt.at(site->line);
  return fmt::format("<code class=\"blamed\">{}</code>\n",
                     markup_text(text.substr(std::min(text.find_first_not_of(' '), text.size()))));
}

// Only the findings that the text report shows in full were examined for what they need. An empty
// list of any other one does not mean that it needs nothing.
std::string finding_details(const Finding& finding, const Story& story, const std::string& page,
                            const Invocation& invocation) {
  std::string text = html::finding(story, page);
  if (!finding.needs.empty()) text += labelled_list(needs_text(finding));
  if (!finding.advice.empty())
    text += fmt::format("<p>Advice: {}.</p>\n", markup_text(finding.advice));
  return text + fmt::format("<p class=\"command\">To find it again: <code>{}</code></p>\n",
                            markup_text(command_line_for(finding, invocation)));
}

}  // namespace

std::string findings_section(const SweepResult& result, const Invocation& invocation,
                             const std::string& title, Pages& pages) {
  RenderOptions options;
  options.parent = ParentPage{"index.html", title, {}};
  std::string items;
  std::size_t count = 0;
  for (const auto* list : {&result.findings, &result.others}) {
    for (const Finding& one : *list) {
      Story story = story_of(one.attempt.check, one.property());
      story.margins = margin_texts(result);
      const std::string page = fmt::format("finding-{}.html", ++count);
      pages.emplace_back(page, render_html(story, options));
      items += fmt::format(
          "<li>\n<h3>{}</h3>\n<p>{}<a href=\"{}\">Step through the run ({})</a></p>\n"
          "<details{}><summary>{}</summary>\n{}</details>\n</li>\n",
          markup_text(title_of_finding(one)), blamed_line(story), page, length_text(one.property()),
          count == 1 ? " open=\"open\"" : "", markup_text(claim_of(story)),
          finding_details(one, story, page, invocation));
    }
  }
  if (count == 0) return "";
  const bool is_ranked = count > 1 && result.findings.front().cause;
  return fmt::format(
      "<section id=\"findings\">\n<h2>{}</h2>\n{}<ol class=\"findings\">\n{}</ol>\n</section>\n",
      count_text(count, "finding", "findings"),
      is_ranked ? "<p class=\"note\">The worst harm comes first. One bug may have several "
                  "entries.</p>\n"
                : "",
      items);
}

}  // namespace scrutineer::sweep
