// The results of a suite as a folder of pages: an index, a page for each run, and for each violated
// property the page of its counterexample that `formats/` makes. They link to each other and need
// nothing else; all of them can be read in light and dark.
#include "checks/suite/reports/html.h"

#include <set>

#include <fmt/format.h>

#include "checks/report/simulated.h"
#include "checks/report/text.h"
#include "model/version.h"
#include "traces/formats/diagram/svg.h"
#include "traces/formats/format_list.h"
#include "traces/formats/html.h"
#include "traces/formats/notes.h"
#include "traces/text/amounts.h"
#include "traces/text/escaping.h"

namespace scrutineer {
namespace {

constexpr std::string_view style = R"(
:root { color-scheme: light dark; }
body { background: var(--paper); color: var(--ink);
  font: 16px/1.5 system-ui, sans-serif; max-width: 70rem; margin: 2rem auto; padding: 0 1rem; }
table { border-collapse: collapse; width: 100%; }
th, td { text-align: left; padding: .3rem .8rem .3rem 0; border-bottom: 1px solid #8884;
  vertical-align: top; }
td.number { text-align: right; font-variant-numeric: tabular-nums; white-space: nowrap; }
tr.about td { padding-top: 1.2rem; border-bottom: none; }
.picture { overflow-x: auto; margin: .8rem 0; }
.picture svg { max-width: 100%; height: auto; }
.picture a:hover .action { text-decoration: underline; }
.rule { border-left: 3px solid var(--band); padding-left: .6rem; }
.status { font-weight: 600; white-space: nowrap; }
.passed { color: light-dark(#1a7f37, #3fb950); }
.known { color: light-dark(#0969da, #58a6ff); }
.failed, .error { color: light-dark(#cf222e, #ff7b72); }
.undecided { color: light-dark(#9a6700, #d29922); }
.note { opacity: .75; }
h1, li, p, td a { overflow-wrap: anywhere; }
.runs { overflow-x: auto; }
.runs td:nth-child(2) { min-width: 16ch; }
)";

std::string_view class_of(RunStatus status) {
  return status == RunStatus::undecided ? "undecided" : status_name(status);
}

std::string status_text(RunStatus status) {
  return fmt::format("<span class=\"status {}\">{}</span>", class_of(status), status_name(status));
}

// For a file's name and a link to it: plain characters stay, others become a hyphen.
std::string plain_name(const std::string& text) {
  std::string name;
  for (const char c : text.substr(0, 100)) {
    const bool is_plain = (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z') ||
                          (c >= 'a' && c <= 'z') || c == '-' || c == '_';
    name += is_plain ? c : '-';
  }
  return name;
}

std::string comparisons_text(const RunResult& result) {
  if (result.comparisons.empty()) return "";
  std::string text =
      "<h2>Expected and found</h2>\n<table>\n"
      "<tr><th>what</th><th>expected</th><th>found</th><th>status</th></tr>\n";
  for (const Comparison& one : result.comparisons) {
    text += fmt::format("<tr><td>{}</td><td>{}</td><td>{}</td><td>{}</td></tr>\n",
                        markup_text(one.what), markup_text(one.expected), markup_text(one.found),
                        status_text(one.status));
  }
  return text + "</table>\n";
}

std::string search_text(const SuiteRun& run, const RunResult& result) {
  if (!result.outcome) return "";
  const CheckOutcome& outcome = *result.outcome;
  if (outcome.simulated) {
    return fmt::format("<h2>The simulation</h2>\n<p>{}; {:.2f} s.</p>\n",
                       effort_text(*outcome.simulated), outcome.seconds);
  }
  if (run.is_hunt()) {
    return fmt::format("<h2>The hunt</h2>\n<p>{} states; {:.2f} s.</p>\n",
                       count_text(outcome.distinct), outcome.seconds);
  }
  std::string text = fmt::format(
      "<h2>The search</h2>\n<p>{} states, {} transitions, depth {}; {:.2f} s{}.</p>\n<table>\n"
      "<tr><th>action</th><th>taken</th></tr>\n",
      count_text(outcome.distinct), count_text(outcome.generated), outcome.depth, outcome.seconds,
      result.is_cached ? ", from the cache" : "");
  for (const auto& [name, count] : outcome.actions) {
    if (count == 0) continue;
    text +=
        fmt::format("<tr><td>{}</td><td class=\"number\">{}</td></tr>\n", name, count_text(count));
  }
  return text + "</table>\n";
}

std::string remark_list(const RunResult& result) {
  if (result.remarks.empty()) return "";
  std::string text = "<h2>Remarks</h2>\n<ul>\n";
  for (const Remark& remark : result.remarks) {
    text += fmt::format("<li>{}{}</li>\n", markup_text(remark.text),
                        remark.is_allowed ? " <span class=\"note\">(allowed)</span>" : "");
  }
  return text + "</ul>\n";
}

// "split-brain.election_safety.html", beside the run's page.
std::string story_name(const std::string& page_name, const Bug& bug) {
  std::string name = plain_name(bug.property);
  if (name != bug.property) name += fmt::format("-{}", bug.outcome);  // a question is its own name
  return fmt::format("{}.{}.html", page_name.substr(0, page_name.rfind('.')), name);
}

std::string bugs_text(const SuiteReport& report, const RunResult& result,
                      const std::string& page_name) {
  std::string text;
  for (const Bug& bug : result.bugs) {
    const auto& property = result.outcome->properties.at(bug.outcome);
    const std::string story_page = story_name(page_name, bug);
    text += fmt::format(
        "<h2>{} is violated in {}</h2>\n"
        "<p class=\"note\">{} bug <code>{}</code></p>\n"
        "<p><a href=\"{}\">Step through the counterexample</a></p>\n",
        markup_text(bug.property), length_text(property),
        standing_name(bug.standing, report.has_baseline), markup_text(bug.fingerprint), story_page);
    // A companion's story is a part of another one.
    if (!is_trace_shown(result.outcome->properties, property)) continue;
    text += html::finding(bug.story, story_page);
    text += fmt::format("<div class=\"picture\">\n{}</div>\n",
                        diagram::draw_picture(html::pictured(bug.story), story_page));
  }
  return text;
}

std::string paragraph(const std::string& text) {
  return text.empty() ? "" : fmt::format("<p>{}</p>\n", markup_text(text));
}

// What runs that stand together are about, above the first of them; a gap above those that say
// nothing.
std::string about_row(const Suite& suite, std::size_t k) {
  const std::string& about = suite.runs[k].about;
  if (about == (k == 0 ? "" : suite.runs[k - 1].about)) return "";
  return fmt::format("<tr class=\"about\"><td colspan=\"6\">{}</td></tr>\n", markup_text(about));
}

std::string run_page(const SuiteReport& report, const SuiteRun& run, const RunResult& result,
                     const std::string& page_name) {
  const std::string reason =
      result.reason.empty() ? "" : fmt::format(": {}", markup_text(result.reason));
  return report_page(
      run.name,
      fmt::format("<p><a href=\"index.html\">\xE2\x86\x90 {}</a></p>\n<h1>{}</h1>\n<p>{}{}</p>\n"
                  "{}<p>{}: {}</p>\n<p class=\"note\">Within {}.</p>\n",
                  markup_text(title_of(report.suite)), markup_text(run.name),
                  status_text(result.status), reason, paragraph(run.about),
                  markup_text(run.variant), markup_text(run.description),
                  markup_text(bounds_line(run, result))) +
          comparisons_text(result) + remark_list(result) + bugs_text(report, result, page_name) +
          search_text(run, result));
}

// Above a long table: what a reader came for.
std::string not_passed_text(const SuiteReport& report, const std::vector<std::string>& names) {
  std::string text;
  for (std::size_t k = 0; k < names.size(); ++k) {
    const RunResult& result = report.results[k];
    if (result.status == RunStatus::passed) continue;
    text +=
        fmt::format("<li>{} <a href=\"{}\">{}</a>: {}</li>\n", status_text(result.status), names[k],
                    markup_text(report.suite.runs[k].name), markup_text(result.reason));
  }
  return text.empty() ? "" : fmt::format("<ul>\n{}</ul>\n", text);
}

// Many runs may show one bug, so the index has only the first.
std::string first_finding_text(const SuiteReport& report, const std::vector<std::string>& names) {
  for (std::size_t k = 0; k < names.size(); ++k) {
    for (const Bug& bug : report.results[k].bugs) {
      if (bug.standing != BugStanding::fresh || !is_reported(report.results[k], bug)) continue;
      const std::string story_page = story_name(names[k], bug);
      return fmt::format("<h2><a href=\"{}\">{}</a></h2>\n{}", story_page,
                         markup_text(verdict_words(bug.story)),
                         html::finding(bug.story, story_page));
    }
  }
  return "";
}

std::string index_page(const SuiteReport& report, const std::vector<std::string>& names) {
  const RunStatus worst = worst_status(report);
  std::string body =
      fmt::format("<h1>{}</h1>\n{}<p><span class=\"status {}\">{}</span>: {}, {:.2f} s.</p>\n",
                  markup_text(title_of(report.suite)), paragraph(report.suite.about),
                  class_of(worst), status_headline(worst), counts_line(report), report.seconds);
  for (const BaselineEntry& entry : report.fixed) {
    body += fmt::format("<p>Fixed: <code>{}</code> in {}.</p>\n", markup_text(entry.fingerprint),
                        markup_text(entry.run));
  }
  body += first_finding_text(report, names) + not_passed_text(report, names);
  body +=
      "<div class=\"runs\">"
      "<table>\n<tr><th>status</th><th>run</th><th>expected</th><th>found</th><th>states</th>"
      "<th>time</th></tr>\n";
  for (std::size_t k = 0; k < names.size(); ++k) {
    const RunResult& result = report.results[k];
    const std::string cost = !result.outcome    ? ""
                             : result.is_cached ? "cached"
                                                : fmt::format("{:.2f} s", result.outcome->seconds);
    body += about_row(report.suite, k);
    body += fmt::format(
        "<tr><td>{}</td><td><a href=\"{}\">{}</a></td><td>{}</td><td>{}</td>"
        "<td class=\"number\">{}</td>"
        "<td class=\"number\">{}</td></tr>\n",
        status_text(result.status), names[k], markup_text(report.suite.runs[k].name),
        markup_text(expected_line(report.suite.runs[k])), markup_text(found_line(result)),
        result.outcome ? count_text(result.outcome->distinct) : "", cost);
  }
  return report_page(title_of(report.suite), body + "</table></div>\n");
}

}  // namespace

std::string report_page(const std::string& title, const std::string& body,
                        std::string_view own_style) {
  return fmt::format(
      "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\"/>\n"
      "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\"/>\n"
      "<title>{}</title>\n<style>\n{}{}{}{}</style>\n</head>\n<body>\n{}"
      "<p class=\"note\">scrutineer {}</p>\n</body>\n</html>\n",
      markup_text(title), diagram_style(), finding_style(), style, own_style, body, version);
}

// A number tells runs apart whose plain names are the same.
std::vector<std::string> run_page_names(const Suite& suite) {
  std::vector<std::string> names;
  std::set<std::string> taken = {"index"};
  for (const SuiteRun& run : suite.runs) {
    std::string name = plain_name(run.name);
    std::string unique = name;
    for (int k = 2; !taken.insert(unique).second; ++k) unique = fmt::format("{}-{}", name, k);
    names.push_back(unique + ".html");
  }
  return names;
}

Pages run_pages(const SuiteReport& report) {
  const std::vector<std::string> names = run_page_names(report.suite);
  Pages files;
  for (std::size_t k = 0; k < names.size(); ++k) {
    const SuiteRun& run = report.suite.runs[k];
    const RunResult& result = report.results[k];
    RenderOptions options;
    options.parent = ParentPage{names[k],
                                run.name,
                                {"expected: " + expected_line(run), "found: " + found_line(result),
                                 std::string(status_name(result.status))}};
    for (const Bug& bug : result.bugs) {
      files.emplace_back(story_name(names[k], bug), render_html(bug.story, options));
    }
    files.emplace_back(names[k], run_page(report, run, result, names[k]));
  }
  return files;
}

Pages suite_html(const SuiteReport& report) {
  Pages files = run_pages(report);
  files.emplace_back("index.html", index_page(report, run_page_names(report.suite)));
  return files;
}

}  // namespace scrutineer
