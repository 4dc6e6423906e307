// The kinds of fault that a sweep tries.
#pragma once

#include <array>
#include <map>
#include <string_view>

#include "model/kit/bounds.h"
#include "model/settings.h"

namespace scrutineer::sweep {

/// A fault whose bound is a setting. Each is one constant, so its address names it.
struct Fault {
  std::string_view key;
  std::string_view need;                   // "a failed write"
  const kit::EventBound* event = nullptr;  // if only some rules have this fault
  /// Only a fault that the rules switch on by a setting of their own has this text. It says what
  /// the fault does, and ends with the case in which the user may switch it off.
  std::string_view advice = {};

  [[nodiscard]] bool is_switch() const { return !advice.empty(); }
  [[nodiscard]] static constexpr Fault of(const kit::EventBound& bound) {
    return {bound.key, bound.need, &bound};
  }
  /// Null if the settings have no bound on it.
  [[nodiscard]] const Setting* setting_in(const Settings& settings) const {
    if (event != nullptr) return kit::event_row(settings.table(), *event);
    const Setting* const setting = find_setting(settings.table(), key);
    return setting == nullptr || (is_switch() && setting->type != SettingType::boolean) ? nullptr
                                                                                        : setting;
  }
};

/// The least bounds that allow one run. Nothing is known of a fault that is absent.
using LeastBounds = std::map<const Fault*, int>;

namespace faults {

inline constexpr Fault crash = {"max_crashes", "a crash"};
inline constexpr Fault preemption = Fault::of(kit::preemption_bound);
inline constexpr Fault signal = Fault::of(kit::signal_bound);
inline constexpr Fault failed_write = Fault::of(kit::failed_write_bound);
inline constexpr Fault failed_dial = Fault::of(kit::failed_dial_bound);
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

/// What the machine around a node does to it, beside a crash.
inline constexpr std::array events = {&signal, &failed_write, &failed_dial};

}  // namespace faults
}  // namespace scrutineer::sweep
