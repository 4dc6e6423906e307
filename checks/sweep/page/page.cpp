#include "checks/sweep/page/page.h"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "checks/suite/reports/html.h"
#include "checks/sweep/page/evidence.h"
#include "checks/sweep/page/findings.h"
#include "traces/formats/format_list.h"
#include "traces/text/escaping.h"

namespace scrutineer::sweep {
namespace {

struct VerdictLook {
  std::string_view style;  // Only the class "holds" is green.
  std::string_view meaning;
};

VerdictLook look_of(Verdict verdict) {
  if (verdict == Verdict::holds) {
    return {"holds",
            "No run within the bounds under “Proved” breaks these properties. A larger "
            "cluster, or more faults, could still show a bug."};
  }
  if (verdict == Verdict::sampled) {
    return {"holds",
            "Many random runs with faults have met no bug. That is evidence, but no proof."};
  }
  if (verdict == Verdict::violated)
    return {"violated", "The sweep has found a run that breaks a property, and has replayed it."};
  if (verdict == Verdict::expectation_not_met) {
    return {"unmet",
            "This is not a pass. The sweep could not put each property to the test, so it says "
            "little about the election."};
  }
  return {"incomplete",
          "This is not a pass. The sweep has found no bug, but it has not proved enough to say "
          "that the election is safe."};
}

// The lines below the verdict's first one have sections of their own on the page.
std::string verdict_banner(const SweepResult& result) {
  const std::string text = verdict_text(result);
  const VerdictLook look = look_of(result.verdict);
  return fmt::format(
      "<div class=\"verdict {}\" id=\"verdict\">\n<p><strong>{}</strong></p>\n<p>{}</p>\n</div>\n",
      look.style, markup_text(text.substr(0, text.find('\n'))), look.meaning);
}

std::string run_links(const SuiteReport& runs) {
  const std::vector<std::string> names = run_page_names(runs.suite);
  std::string text;
  for (std::size_t k = 0; k < names.size(); ++k) {
    text += fmt::format("<li><a href=\"{}\">{}</a></li>\n", names[k],
                        markup_text(runs.suite.runs[k].name));
  }
  return fmt::format(
      "<details><summary>The page of each search</summary>\n<ul>\n{}</ul>\n</details>\n", text);
}

std::string details_section(const SweepResult& result, const Invocation& invocation,
                            const nlohmann::json& facts, const SuiteReport& runs) {
  return fmt::format(
      "<section id=\"details\">\n<h2>Details</h2>\n{}{}"
      "<details><summary>The text report, as <code>--full</code> prints it</summary>\n"
      "<pre tabindex=\"0\">{}</pre></details>\n{}</section>\n",
      text_list("Notes", facts.at("notes"), result.findings.empty()),
      text_list("What the sweep assumes", facts.at("assumes"), false),
      markup_text(table_text(result, invocation)), run_links(runs));
}

}  // namespace

Pages sweep_html(const SweepResult& result, const Invocation& invocation, const SuiteReport& runs) {
  const std::string title = title_of(runs.suite);
  const auto facts = nlohmann::json::parse(json_text(result, invocation));
  Pages pages = run_pages(runs);
  std::string body = fmt::format("<h1>{} <small>{:.1f} s</small></h1>\n{}", markup_text(title),
                                 runs.seconds, verdict_banner(result));
  for (const std::string& one : invocation.warnings)
    body += fmt::format("<p class=\"warning\">Warning: {}</p>\n", markup_text(one));
  for (const std::string& one : invocation.relies_on)
    body += fmt::format("<p class=\"warning\">The sweep assumes: {}</p>\n", markup_text(one));
  body += findings_section(result, invocation, title, pages);
  body += margins_section(result) + proved_section(result, facts.at("no_proof_had"));
  body += partly_searched_section(result) + sampled_section(result) + failover_section(result);
  body += details_section(result, invocation, facts, runs);
  pages.emplace_back("index.html", report_page(title, body, sweep_style()));
  return pages;
}

}  // namespace scrutineer::sweep
