#include "checks/going_until.h"

#include <vector>

#include <fmt/format.h>

#include "checks/check.h"
#include "traces/text/amounts.h"

namespace scrutineer {
namespace {

constexpr std::uint64_t states_sought_max = 2'000'000;  // some seconds

ToldOutcome search_from(const ProtocolServices& from, const Settings& values,
                        const std::string& expression) {
  const std::vector<std::string> question = {"reaches: " + expression};
  const ProtocolServices& asked = from.asking(question);
  const Settings settings = moved_to(asked.settings(), values);
  const PropertyChoice choice = asked.choose(settings, question);
  CheckOptions options;
  options.search.limits.states_max = states_sought_max;
  ReductionPlan plan = asked.plan(settings, choice, all_reductions(asked));
  return planned_check(asked, settings, choice, options, plan);
}

}  // namespace

std::optional<std::string> go_until(Exploration& walk, const std::string& expression) {
  const std::size_t here = walk.position();
  const Settings& settings = walk.subject().settings;
  StartPoint start{"here", {}};
  for (std::size_t k = 1; k <= walk.length(); ++k) start.actions.push_back(walk.action(k));
  const std::vector<std::string> expressions = {expression};
  const auto readings = walk.protocol().read(settings, expressions, start.actions);
  for (std::size_t k = here; k < readings.size(); ++k) {
    if (!readings[k].front().is_true) continue;
    if (k == here) return "it is true here";
    walk.go_to(k);
    return std::nullopt;
  }
  start.actions.resize(here);
  const ToldOutcome found = search_from(walk.protocol().starting(start), settings, expression);
  const TracePointer& trace = found.properties.front().trace;
  if (trace == nullptr) {
    return found.stop == StopReason::exhausted
               ? "no such state can follow within these bounds"
               : fmt::format("no such state among the first {} that can follow",
                             count_text(found.distinct));
  }
  for (std::size_t k = here; k < trace->length(); ++k) (void)walk.take(trace->actions()[k]);
  return std::nullopt;
}

}  // namespace scrutineer
