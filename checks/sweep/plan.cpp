#include "checks/sweep/plan.h"

#include <algorithm>
#include <functional>

#include "model/contract.h"

namespace scrutineer::sweep {

Rung Rung::with(const Axis& axis, std::size_t place) const {
  SCRUTINEER_REQUIRES(place < axis.values.size());
  Rung other = *this;
  other.places_.at(axis.index) = place;
  return other;
}

bool Rung::includes(const Rung& inner) const {
  SCRUTINEER_REQUIRES(places_.size() == inner.places_.size());
  const bool has_same_servers = places_.front() == inner.places_.front();
  return has_same_servers && std::ranges::equal(places_, inner.places_, std::greater_equal<>());
}

const Axis* Ladder::axis_of(std::string_view key) const {
  const auto found = std::ranges::find(axes, key, &Axis::key);
  return found == axes.end() ? nullptr : &*found;
}

const Axis* Ladder::axis_of(const Fault& fault) const {
  const auto found = std::ranges::find(axes, &fault, &Axis::fault);
  return found == axes.end() ? nullptr : &*found;
}

bool Ladder::has_failure(const Rung& rung) const {
  return std::ranges::any_of(
      axes, [&](const Axis& axis) { return axis.is_of_failures() && rung.raises(axis); });
}

// Only a restart reads the disk, so a fault of the disk comes with a crash.
Rung Ladder::with_one_more(const Rung& rung, const Axis& axis) const {
  const Axis* const crashes = axis_of(faults::crash);
  const bool is_of_disk = axis.fault == &faults::failed_write || axis.fault == &faults::power_loss;
  const Rung more = rung.with(axis, axis.fault == nullptr ? rung.place_on(axis) + 1 : 1);
  return is_of_disk && crashes != nullptr ? more.with(*crashes, 1) : more;
}

Rung Ladder::lowered(Rung rung, const LeastBounds& least) const {
  for (const auto& [fault, value] : least) {
    const Axis* const axis = axis_of(*fault);
    if (axis == nullptr || value == no_bound) continue;
    std::size_t place = 0;
    while (place < rung.place_on(*axis) && axis->values[place] < value) ++place;
    rung = rung.with(*axis, place);
  }
  return rung;
}

Assignments Ladder::settings_of(const Rung& rung, const Target& target) const {
  Assignments all = varied;
  for (const Axis& axis : axes) {
    for (const std::string& key : axis.keys) {
      const bool is_users = target.fixed.contains(key) && !axis.passes_users_bound;
      // A switch that is off stays out of commands, and out of the names of a gate's runs.
      const bool is_off = axis.is_switch() && !rung.raises(axis);
      if (is_users || is_off || has_key(varied, key)) continue;
      all.emplace_back(key, axis.text_at(rung.place_on(axis)));
    }
  }
  all.insert(all.end(), raised.begin(), raised.end());
  all.insert(all.end(), guessed.begin(), guessed.end());
  return all;
}

}  // namespace scrutineer::sweep
