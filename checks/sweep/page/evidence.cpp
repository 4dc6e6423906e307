#include "checks/sweep/page/evidence.h"

#include <algorithm>
#include <sstream>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/report/simulated.h"
#include "checks/report/summary_lines.h"
#include "checks/sweep/page/plot.h"
#include "checks/sweep/proved_runs.h"
#include "traces/text/amounts.h"
#include "traces/text/escaping.h"

namespace scrutineer::sweep {
namespace {

std::string plain_paragraph(std::string_view text) {
  return fmt::format("<p>{}</p>\n", markup_text(text));
}

// `meaning` tells a reader who has never used a model checker what the section is worth.
std::string page_section(std::string_view id, std::string_view heading, std::string_view meaning,
                         const std::string& content) {
  return fmt::format("<section id=\"{}\">\n<h2>{}</h2>\n<p class=\"note\">{}</p>\n{}</section>\n",
                     id, heading, meaning, content);
}

// Returns the lines of the text report on this topic.
std::string lines_on(const SweepResult& result, Section::Topic topic) {
  std::string text;
  for (const ResultTable& table : result.tables) {
    std::string lines;
    for (const auto& one : table.sections) {
      if (one->topic() == topic) lines += one->text();
    }
    if (!lines.empty() && !table.plan.varied.empty())
      text += plain_paragraph(fmt::format("With {}:", text_of(table.plan.varied)));
    text += labelled_list(lines);
  }
  return text;
}

// A proof says nothing about a property that it has left out, or has not put to the test.
std::vector<std::string> proved_properties(const Attempt& proof) {
  std::vector<std::string> names;
  for (const CheckedProperty& one : proof.outcome.properties) {
    if (one.kind != PropertyKind::reachable && one.verdict == PropertyVerdict::holds)
      names.push_back(one.name);
  }
  return names;
}

std::string_view limit_of_proofs(const SweepResult& result) {
  if (result.verdict == Verdict::holds) return "";
  return result.findings.empty()
             ? "These proofs are not enough to say that the election is safe."
             : "These proofs do not cancel a finding. They have other bounds, or leave out the "
               "broken property.";
}

// Like `bounds_text`, this omits the faults that the bounds do not allow.
std::string short_bounds_text(const BoundsPlan& plan, const Bounds& bounds) {
  Assignments shown = plan.varied;
  for (const Axis& axis : plan.axes) {
    if (bounds.value_on(axis) == 0) continue;
    for (const std::string& key : axis.keys)
      shown.emplace_back(key, axis.text_at(bounds.position_on(axis)));
  }
  return text_of(shown);
}

std::vector<std::string> bounds_with_status(const SweepResult& result, Status status) {
  std::vector<std::string> texts;
  for (const ResultTable& table : result.tables) {
    for (const BoundsResult& one : table.results) {
      if (one.status != status) continue;
      texts.push_back(short_bounds_text(table.plan, one.bounds));
      if (one.states > 0) texts.back() += ": " + count_text(one.states, "state", "states");
    }
  }
  return texts;
}

std::string times_figure(const simulation::Durations& times, std::string_view event,
                         std::string_view counted, const Attempt& runs) {
  if (times.count() == 0) return "";
  const std::string part = times.count() > times.kept().size()
                               ? fmt::format(" The bars and the median show the first {}.",
                                             count_text(times.kept().size()))
                               : "";
  return fmt::format(
      "<figure>\n<figcaption><strong>{}</strong> {} with {} servers.{}</figcaption>\n{}</figure>\n",
      event, count_text(times.count(), "measurement", "measurements"),
      runs.check.settings["servers"], part, times_plot(times, counted));
}

}  // namespace

std::string labelled_list(const std::string& lines) {
  std::string text, last_label;
  std::istringstream stream(lines);
  for (std::string line; std::getline(stream, line);) {
    const std::size_t width = std::min(label_width, line.size());
    std::string label = line.substr(0, width);
    label.erase(label.find_last_not_of(' ') + 1);
    if (!label.empty() && std::exchange(last_label, label) != label)
      text += fmt::format("<dt>{}</dt>", markup_text(label));
    text += fmt::format("<dd>{}</dd>\n", markup_text(line.substr(width)));
  }
  return text.empty() ? "" : "<dl>\n" + text + "</dl>\n";
}

std::string text_list(std::string_view heading, const std::vector<std::string>& texts,
                      bool is_open) {
  if (texts.empty()) return "";
  std::string items;
  for (const std::string& one : texts) items += fmt::format("<li>{}</li>\n", markup_text(one));
  return fmt::format("<details{}><summary>{} ({})</summary>\n<ul>\n{}</ul>\n</details>\n",
                     is_open ? " open=\"open\"" : "", heading, texts.size(), items);
}

std::string margins_section(const SweepResult& result) {
  const std::string lines = lines_on(result, Section::Topic::margins);
  if (lines.empty()) return "";
  return page_section("margins", "Margins",
                      "Most leases fail after a call, a pause or a drift of clocks that is long "
                      "enough. A margin says how much of each this one survives. An estimate "
                      "is only a sample, so the true margin may be smaller.",
                      lines);
}

std::string proved_section(const SweepResult& result,
                           const std::vector<std::string>& faults_left_out) {
  std::string items;
  for (const ProvedRun& one : proved_runs(result)) {
    const std::vector<std::string> names = proved_properties(*one.proof);
    if (names.empty()) continue;
    items += fmt::format("<li><strong>{}</strong><br/>{} ({})</li>\n",
                         markup_text(bounds_text(*one.proof)),
                         markup_text(fmt::to_string(fmt::join(names, ", "))),
                         count_text(one.proof->outcome.distinct, "state", "states"));
  }
  std::string text = plain_paragraph("Nothing was proved.");
  if (!items.empty()) {
    const std::string_view limit = limit_of_proofs(result);
    text = fmt::format("{}<ul class=\"proofs{}\">\n{}</ul>\n",
                       limit.empty() ? "" : plain_paragraph(limit), limit.empty() ? " enough" : "",
                       items);
    if (!faults_left_out.empty())
      text += plain_paragraph(fmt::format("No proof had {}.", fmt::join(faults_left_out, ", ")));
  }
  if (!result.search_obstacle.empty())
    text += plain_paragraph("No search can run this code: " + result.search_obstacle);
  return page_section("proved", "Proved",
                      "A proof has seen every possible run within its bounds, such as the number "
                      "of servers, terms and crashes. It says nothing about larger bounds.",
                      text);
}

std::string partly_searched_section(const SweepResult& result) {
  std::string text = text_list("Bounds that were partly searched",
                               bounds_with_status(result, Status::hunted), false) +
                     lines_on(result, Section::Topic::partial_search);
  if (text.empty()) text = plain_paragraph("No bounds were left partly searched.");
  text +=
      text_list("Bounds that were not tried", bounds_with_status(result, Status::not_tried), false);
  return page_section("partly-searched", "Partly searched, not proved",
                      "These searches have seen only some of the runs. A bug may hide in the "
                      "others.",
                      text);
}

std::string sampled_section(const SweepResult& result) {
  const std::string lines = lines_on(result, Section::Topic::sample);
  return page_section("sampled", "Sampled, not proved",
                      "Random runs with faults go far beyond the bounds of a proof. They can find "
                      "a bug, but cannot rule one out.",
                      lines.empty() ? plain_paragraph("Nothing was sampled.") : lines);
}

std::string failover_section(const SweepResult& result) {
  std::string failovers, resignations;
  bool is_simulated = false;
  for (const ResultTable& table : result.tables) {
    for (const Attempt& one : table.simulations) {
      Assignments own = table.plan.varied;
      for (const auto& setting : one.settings) {
        if (setting.first != "servers" &&
            std::ranges::count(table.simulations[0].settings, setting) == 0)
          own.push_back(setting);
      }
      const std::string with = own.empty() ? "" : markup_text(" with " + text_of(own));
      const simulation::Tally& tally = *one.outcome.simulated;
      is_simulated = true;
      failovers +=
          times_figure(tally.failover, "Until another node leads" + with + ".", "failovers", one);
      resignations += times_figure(
          tally.resignation, "Until a leader that is cut off resigns" + with + ".", "leaders", one);
    }
  }
  std::string text;
  if (failovers.empty()) {
    text = plain_paragraph(
        is_simulated ? "No failover was measured: no simulated run has replaced a lost leader."
                     : "No failover was measured, since no run was simulated with real timers.");
  }
  if (!failovers.empty() || !resignations.empty())
    text += "<div class=\"plots\">\n" + failovers + resignations + "</div>\n";
  return page_section("failover", "Times of failover",
                      "A failover begins when the leader crashes or is cut off. The times are "
                      "samples on a simulated clock, so a real failover may take longer.",
                      text);
}

}  // namespace scrutineer::sweep
