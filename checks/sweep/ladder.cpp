#include "checks/sweep/ladder.h"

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
      if (is_users || has_key(varied, key)) continue;
      all.emplace_back(key, axis.text_at(rung.place_on(axis)));
    }
  }
  all.insert(all.end(), raised.begin(), raised.end());
  all.insert(all.end(), guessed.begin(), guessed.end());
  return all;
}

}  // namespace scrutineer::sweep
