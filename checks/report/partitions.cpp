#include "checks/report/partitions.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/kit/shapes.h"
#include "model/user_text.h"
#include "traces/text/amounts.h"

namespace scrutineer {
namespace {

std::string covered_text(const kit::Bounds& bounds) {
  if (kit::names_every_set(bounds.failing_links)) {
    return fmt::format("every shape of links that fail {} ({} in all)",
                       bounds.failing_links == kit::each_set ? "both ways" : "one way or both",
                       kit::shapes_of(bounds).size());
  }
  const std::string own =
      !bounds.failing_links.empty() ? "these failed links"
      : bounds.cut == kit::CutKind::groups
          ? "splits into separate groups"
          : fmt::format("up to {} (a link that fails both ways counts twice)",
                        count_text(at(bounds.max_cuts), "failed link", "failed links"));
  return fmt::format("only {}; --set failing_links=each tries every shape", own);
}

std::string shapes_text(const CheckOutcome& outcome, const std::vector<kit::LinkSet>& shapes) {
  constexpr std::size_t listed_max = 8;
  std::vector<std::string> texts;
  for (const kit::LinkSet& one : shapes) {
    if (texts.size() < listed_max) texts.push_back(kit::setting_text(one));
  }
  if (shapes.size() > listed_max)
    texts.push_back(fmt::format("and {} more, which --json lists", shapes.size() - listed_max));
  return fmt::format("{} of {} of failed links: {}", shapes.size(),
                     count_text(outcome.shapes.value().shapes, "shape", "shapes"),
                     fmt::join(texts, "; "));
}

}  // namespace

std::vector<std::string> partition_lines(const Check& check, const CheckOutcome& outcome) {
  if (check.protocol == nullptr || check.protocol->rulebook() == nullptr) return {};
  const kit::Bounds bounds = kit::bounds_of(check.settings);
  if (outcome.verdict == Verdict::holds && bounds.max_cuts > 0 && bounds.servers > 1) {
    return {fmt::format("with exactly {} servers, this covers {}", bounds.servers,
                        covered_text(bounds))};
  }
  if (!outcome.shapes) return {};
  std::vector<std::string> lines;
  for (const CheckedProperty& one : outcome.properties) {
    if (one.failing_shapes.empty()) continue;
    lines.push_back(fmt::format("with {} servers, {} is violated by {}", bounds.servers,
                                printable(one.name), shapes_text(outcome, one.failing_shapes)));
  }
  if (!outcome.shapes->undecided.empty())
    lines.push_back("it is undecided for " + shapes_text(outcome, outcome.shapes->undecided));
  return lines;
}

}  // namespace scrutineer
