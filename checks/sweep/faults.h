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

  [[nodiscard]] static constexpr Fault of(const kit::EventBound& bound) {
    return {bound.key, bound.need, &bound};
  }
  /// Null if the settings have no bound on it.
  [[nodiscard]] const Setting* row_in(const Settings& settings) const {
    return event == nullptr ? find_setting(settings.table(), key)
                            : kit::event_row(settings.table(), *event);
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

/// What the machine around a node does to it, beside a crash.
inline constexpr std::array events = {&signal, &failed_write, &failed_dial};

}  // namespace faults
}  // namespace scrutineer::sweep
