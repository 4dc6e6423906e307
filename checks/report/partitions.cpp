#include "checks/report/partitions.h"

#include <algorithm>

#include <fmt/format.h>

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

void add_shapes(std::vector<std::string>& lines, const std::vector<kit::LinkSet>& shapes) {
  constexpr std::size_t listed_max = 8;
  for (std::size_t k = 0; k < std::min(shapes.size(), listed_max); ++k)
    lines.push_back("  " + kit::setting_text(shapes[k]));
  if (shapes.size() > listed_max)
    lines.push_back(fmt::format("  and {} more, which --json lists", shapes.size() - listed_max));
}

}  // namespace

std::vector<kit::LinkSet> blamed_shapes(const CheckedProperty& one) {
  const auto is_cut = [](const std::string& action) { return action.starts_with("Partition("); };
  const bool needs_links = one.trace && !one.failing_shapes.empty() &&
                           std::ranges::any_of(actions_of(*one.trace), is_cut);
  return needs_links ? one.failing_shapes : std::vector<kit::LinkSet>();
}

std::vector<std::string> partition_lines(const Check& check, const CheckOutcome& outcome) {
  if (check.protocol == nullptr || check.protocol->rulebook() == nullptr) return {};
  const kit::Bounds bounds = kit::bounds_of(check.settings);
  if (outcome.verdict == Verdict::holds && bounds.max_cuts > 0 && bounds.servers > 1) {
    return {fmt::format("with exactly {} servers, this covers {}", bounds.servers,
                        covered_text(bounds))};
  }
  if (!outcome.shapes) return {};
  const auto share = [&](const std::vector<kit::LinkSet>& shapes) {
    return fmt::format("with {} servers, {} of {} of failed links", bounds.servers, shapes.size(),
                       count_text(outcome.shapes->shapes, "shape", "shapes"));
  };
  std::vector<std::string> lines;
  for (const CheckedProperty& one : outcome.properties) {
    if (one.failing_shapes.empty()) continue;
    const std::vector<kit::LinkSet> shapes = blamed_shapes(one);
    lines.push_back(shapes.empty()
                        ? fmt::format("no link has to fail to break \"{}\"", printable(one.name))
                        : fmt::format("{} can break \"{}\":", share(shapes), printable(one.name)));
    add_shapes(lines, shapes);
  }
  if (const auto& open = outcome.shapes->undecided; !open.empty()) {
    lines.push_back(share(open) + " remain undecided:");
    add_shapes(lines, open);
  }
  return lines;
}

}  // namespace scrutineer
