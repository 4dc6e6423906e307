#include "programs/sweep/time_axes.h"

#include <utility>

#include <fmt/format.h>

namespace scrutineer::node {

using sweep::Axis;

void add_time_axes(sweep::PlanBuilder& builder, const Settings& usual) {
  for (const kit::FaultRow& row : kit::faults) {
    if (!row.counts_ticks()) continue;
    Axis axis{{std::string(row.key)}, {}, row.fault, true};
    const int most = setting_named(usual.table(), axis.key()).max;
    for (int ticks = 0; ticks <= most; ++ticks) axis.values.push_back(ticks);
    axis.values.push_back(no_bound);
    builder.add(std::move(axis));
  }
}

TimeTexts time_texts(const Axis& axis, std::size_t position, const Environment& environment) {
  const kit::FaultRow& words = kit::row_of(axis.fault.value());
  const int ticks = axis.values.at(position);
  const std::string amount = ticks == no_bound ? "any time" : environment.time_text(at(ticks));
  return {ticks == no_bound ? "longer times" : amount,
          fmt::format(fmt::runtime(words.with_length), amount),
          ticks == no_bound ? "for any duration" : "up to " + amount, std::string(words.topic)};
}

}  // namespace scrutineer::node
