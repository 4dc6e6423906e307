#include "programs/sweep/time_axes.h"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

namespace scrutineer::node {
namespace {

using sweep::Axis;

struct TimeBound {
  const sweep::Fault* fault;
  std::string_view need, topic;
};
constexpr std::array<TimeBound, 3> time_bounds = {{
    {.fault = &time_faults::slow_call, .need = "a call that takes {}", .topic = "slow calls"},
    {.fault = &time_faults::pause, .need = "a pause of {}", .topic = "pauses between calls"},
    {.fault = &time_faults::slow_clock, .need = "a clock that loses {}", .topic = "clock drift"},
}};

// Returns null if the axis does not bound time.
const TimeBound* time_bound_of(const Axis& axis) {
  const auto* const found = std::ranges::find(time_bounds, axis.fault, &TimeBound::fault);
  return found == time_bounds.end() ? nullptr : found;
}

}  // namespace

void add_time_axes(sweep::PlanBuilder& builder, const Settings& usual) {
  for (const TimeBound& bound : time_bounds) {
    Axis axis{{std::string(bound.fault->key)}, {}, bound.fault, true};
    const int most = setting_named(usual.table(), axis.key()).max;
    for (int ticks = 0; ticks <= most; ++ticks) axis.values.push_back(ticks);
    axis.values.push_back(no_bound);
    builder.add(std::move(axis));
  }
}

bool is_time_axis(const Axis& axis) { return time_bound_of(axis) != nullptr; }

TimeTexts time_texts(const Axis& axis, std::size_t position, const Environment& environment) {
  const TimeBound& words = *time_bound_of(axis);
  const int ticks = axis.values.at(position);
  const std::string amount = ticks == no_bound ? "any time" : environment.time_text(at(ticks));
  return {ticks == no_bound ? "longer times" : amount,
          fmt::format(fmt::runtime(words.need), amount),
          ticks == no_bound ? "for any duration" : "up to " + amount, std::string(words.topic)};
}

}  // namespace scrutineer::node
