#include "checks/sweep/plan.h"

#include <algorithm>
#include <functional>

#include "model/contract.h"

namespace scrutineer::sweep {

Bounds Bounds::with(const Axis& axis, std::size_t position) const {
  SCRUTINEER_REQUIRES(position < axis.values.size());
  Bounds other = *this;
  other.positions_.at(axis.index) = position;
  return other;
}

bool Bounds::includes(const Bounds& inner) const {
  SCRUTINEER_REQUIRES(positions_.size() == inner.positions_.size());
  const bool has_same_servers = positions_.front() == inner.positions_.front();
  return has_same_servers &&
         std::ranges::equal(positions_, inner.positions_, std::greater_equal<>());
}

const Axis* BoundsPlan::axis_of(std::string_view key) const {
  const auto found = std::ranges::find(axes, key, &Axis::key);
  return found == axes.end() ? nullptr : &*found;
}

const Axis* BoundsPlan::axis_of(Fault fault) const {
  const auto found = std::ranges::find(axes, std::optional(fault), &Axis::fault);
  return found == axes.end() ? nullptr : &*found;
}

bool BoundsPlan::has_failure(const Bounds& bounds) const {
  return std::ranges::any_of(
      axes, [&](const Axis& axis) { return axis.is_failure_axis() && bounds.raises(axis); });
}

Bounds BoundsPlan::with_one_more(const Bounds& bounds, const Axis& axis) const {
  if (!axis.fault) return bounds.with(axis, bounds.position_on(axis) + 1);
  const std::optional<Fault> other = row_of(*axis.fault).comes_with;
  const Axis* const others = other ? axis_of(*other) : nullptr;
  return (others == nullptr ? bounds : bounds.with(*others, 1)).with(axis, 1);
}

std::optional<Bounds> BoundsPlan::bounds_with(const std::map<std::string_view, int>& least) const {
  Bounds bounds = recovery.value().bounds;
  for (const Axis& axis : axes) {
    const auto wanted = least.find(axis.key());
    if (wanted == least.end()) continue;
    const auto value = std::ranges::lower_bound(axis.values, wanted->second);
    if (value == axis.values.end()) return std::nullopt;
    bounds = bounds.with(axis, static_cast<std::size_t>(value - axis.values.begin()));
  }
  return bounds;
}

Bounds BoundsPlan::lowered(Bounds bounds, const LeastBounds& least) const {
  for (const auto& [fault, value] : least) {
    const Axis* const axis = axis_of(fault);
    if (axis == nullptr || value == no_bound) continue;
    std::size_t position = 0;
    while (position < bounds.position_on(*axis) && axis->values[position] < value) ++position;
    bounds = bounds.with(*axis, position);
  }
  return bounds;
}

Assignments BoundsPlan::settings_of(const Bounds& bounds, const Target& target) const {
  Assignments all = varied;
  for (const Axis& axis : axes) {
    for (const std::string& key : axis.keys) {
      const bool is_users = target.fixed.contains(key) && !axis.may_exceed_users_bound;
      // A switch that is off stays out of commands, and out of the names of a gate's runs.
      const bool is_off = axis.is_switch() && !bounds.raises(axis);
      if (is_users || is_off || has_key(varied, key)) continue;
      all.emplace_back(key, axis.text_at(bounds.position_on(axis)));
    }
  }
  all.insert(all.end(), raised.begin(), raised.end());
  all.insert(all.end(), guessed.begin(), guessed.end());
  return all;
}

}  // namespace scrutineer::sweep
