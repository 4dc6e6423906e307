// The kinds of fault that a sweep tries.
#pragma once

#include <array>
#include <map>
#include <string_view>

#include "model/kit/bounds.h"
#include "model/settings.h"

namespace scrutineer::sweep {

/// A kind of fault, with the setting that bounds it. Each fault is a constant, and is compared by
/// address.
struct Fault {
  std::string_view key;
  std::string_view need;  // A report names the fault with these words, such as "a failed write".
  // The event is set if only some protocols have this fault.
  const kit::EventBound* event = nullptr;
  /// Only a *switch* has advice: a fault that the rules enable with a boolean setting of their own.
  /// The text says what the fault does, and ends with the case in which the user may switch it off.
  std::string_view advice = {};

  [[nodiscard]] bool is_switch() const { return !advice.empty(); }
  [[nodiscard]] static constexpr Fault of(const kit::EventBound& bound) {
    return {bound.key, bound.need, &bound};
  }
  /// Returns the setting that bounds this fault; null if there is none.
  [[nodiscard]] const Setting* setting_in(const Settings& settings) const {
    if (event != nullptr) return kit::event_row(settings.table(), *event);
    const Setting* const setting = find_setting(settings.table(), key);
    return setting == nullptr || (is_switch() && setting->type != SettingType::boolean) ? nullptr
                                                                                        : setting;
  }
};

/// For each fault, the lowest bound that still allows a given run. A missing fault is unknown.
using LeastBounds = std::map<const Fault*, int>;

namespace faults {

inline constexpr Fault crash = {"max_crashes", "a crash"};
inline constexpr Fault preemption = Fault::of(kit::preemption_bound);
inline constexpr Fault signal = Fault::of(kit::signal_bound);
inline constexpr Fault failed_write = Fault::of(kit::failed_write_bound);
inline constexpr Fault failed_dial = Fault::of(kit::failed_dial_bound);
inline constexpr Fault broken_connection = Fault::of(kit::break_bound);
inline constexpr Fault power_loss = {
    .key = "power_loss",
    .need = "a power loss",
    .advice =
        "a power loss drops what is not synced. Sync each file, and its folder after a "
        "rename, before the node acts on it; or, to accept that risk"};
inline constexpr Fault store_error = {
    .key = "store_errors",
    .need = "an error of the server",
    .advice =
        "a store may answer with an error of its own, such as READONLY or 429. Handle it as "
        "a failed call; or, if your store never does"};

/// The faults other than crashes that come from a node's operating system.
inline constexpr std::array events = {&signal, &failed_write, &failed_dial};

}  // namespace faults
}  // namespace scrutineer::sweep
