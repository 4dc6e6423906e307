#include "programs/sweep/margin_section.h"

#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "checks/report/text.h"
#include "checks/sweep/report.h"
#include "model/time_settings.h"
#include "programs/sweep/known_violations.h"
#include "programs/sweep/time_axes.h"
#include "traces/explain/wording.h"
#include "traces/json/fields.h"
#include "traces/text/amounts.h"

namespace scrutineer::node {
namespace {

using sweep::Axis;
using sweep::Bounds;
using sweep::Finding;

std::string estimate_text(int runs) {
  return fmt::format("estimate: no violation in {} runs", count_text(at(runs)));
}

std::string violation_text(const Finding& finding) {
  return fmt::format("{} is violated in {}{}", finding.property().name,
                     length_text(finding.property()), finding.is_shortest ? "" : " or fewer");
}

}  // namespace

// ---- single margins

Margin time_margin(const Axis& axis, TimeResults known, const Environment& environment) {
  const auto texts = [&](std::size_t position) { return time_texts(axis, position, environment); };
  Margin margin{.key = axis.key(), .finding = std::move(known.finding)};
  std::vector<std::string> parts;
  if (known.finished && !known.holds) {
    parts.push_back("not put to the test " + texts(*known.finished).limit);
  } else if (known.finished) {
    margin.held = axis.values[*known.finished];
    parts.push_back(margin.held != 0      ? "proved safe " + texts(*known.finished).limit
                    : known.violated == 1 ? "the margin is under " + texts(1).amount
                                          : "no margin is proved");
  }
  if (known.clean) {
    margin.estimate = axis.values[*known.clean];
    parts.push_back(
        fmt::format("{} {}", estimate_text(known.clean_runs), texts(*known.clean).limit));
  }
  const std::size_t next = known.clean ? *known.clean + 1 : known.first_open;
  if (next < known.violated.value_or(axis.values.size()))
    parts.push_back("undecided at " + texts(next).amount);
  if (known.violated) {
    parts.push_back(
        fmt::format("at {}, {}", texts(*known.violated).amount, violation_text(*margin.finding)));
  }
  margin.text = fmt::format("{}: {}", texts(0).topic, fmt::join(parts, "; "));
  return margin;
}

Margin proved_margin(const Axis& condition, const Bounds& bounds) {
  return {.key = condition.key(),
          .held = bounds.value_on(condition),
          .text = fmt::format("proved safe with {}", condition_text(condition))};
}

Margin violated_margin(const Axis& condition, const Finding& finding) {
  return {.key = condition.key(),
          .finding = finding,
          .text = fmt::format("with {}, {}", condition_text(condition), violation_text(finding))};
}

Margin undecided_margin(const Axis& condition) {
  return {.key = condition.key(),
          .text = fmt::format("undecided with {}", condition_text(condition))};
}

Margin estimated_margin(const Axis& condition, const Bounds& bounds, int runs,
                        bool is_from_lowest) {
  Margin margin = undecided_margin(condition);
  margin.estimate = bounds.value_on(condition);
  margin.text += "; " + estimate_text(runs);
  if (is_from_lowest) margin.text += " without delay, pause or drift";
  return margin;
}

Margin joint_margin(std::span<const Axis* const> conditions, const Finding& finding) {
  std::vector<std::string> names;
  for (const Axis* axis : conditions) names.emplace_back(condition_text(*axis));
  return {.key = conditions.front()->key(),
          .finding = finding,
          .text = fmt::format("with {}, {}", listed(names), violation_text(finding)),
          .is_joint = true};
}

// ---- the section

std::string MarginSection::text() const {
  std::string text;
  for (const Margin& one : margins) text += fmt::format("margin       {}\n", one.text);
  if (is_proof_refused)
    text += "no proof     the node program was refused; --full has a note on why\n";
  if (passing.empty()) return text;
  text += "passes with ";
  for (const auto& [key, value] : passing)
    text += fmt::format(" --set {}={}", key, text_with_unit(settings, key, value));
  return text + '\n';
}

std::vector<std::string> MarginSection::margin_texts() const {
  std::vector<std::string> texts;
  const std::string with = varied.empty() ? "" : fmt::format("with {}: ", sweep::text_of(varied));
  for (const Margin& one : margins) texts.push_back(with + one.text);
  return texts;
}

void MarginSection::add_to(Json& result, const sweep::Invocation& invocation) const {
  const auto bound = [](std::optional<int> value) {
    return !value ? Json() : *value == no_bound ? Json("any") : Json(*value);
  };
  for (const Margin& one : margins) {
    result[one.is_joint ? "joint_margins" : "margins"].push_back(
        {{"setting", stored_key(invocation.settings, one.key)},
         {"varied", invocation.json_of(varied)},
         {"holds", bound(one.held)},
         {"estimate", bound(one.estimate)},
         {"text", one.text},
         {"command", one.finding ? Json(command_line_for(*one.finding, invocation)) : Json()}});
  }
  if (passing.empty()) return;
  sweep::Assignments all = varied;
  all.insert(all.end(), passing.begin(), passing.end());
  result["passes_with"].push_back(invocation.json_of(all));
}

}  // namespace scrutineer::node
