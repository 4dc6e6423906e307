// The small searches behind remarks: for a bound to raise, and for an action that was not taken.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "model/kit/machine.h"
#include "model/settings.h"

namespace scrutineer {

// -------------------------------------------------------------------------------------------------
// Which bound to raise, so that a check can answer what it was asked.
//
// An advice is tried before it is given: single changes first, then two at a time.

/// A row of the table of the settings that it changes, and its other value.
struct SettingChange {
  const Setting* setting;
  int value;
};

/// The fewest of these changes under which `suffices` is true, the earliest ones first; empty if no
/// two of them do.
[[nodiscard]] std::vector<SettingChange> fewest_changes(
    const Settings& settings, std::span<const SettingChange> changes,
    const std::function<bool(const Settings&)>& suffices);

/// Appends the change that raises a number; none if the table has no such row, or no such value.
void add_raised(const Settings& settings, std::string_view key, int by,
                std::vector<SettingChange>& changes);

/// "max_crashes is 0; try max_crashes = 1"; empty for no changes.
[[nodiscard]] std::string advice_text(const Settings& settings,
                                      std::span<const SettingChange> changes);

/// "max_term = 3 and servers = 4".
[[nodiscard]] std::string values_text(std::span<const SettingChange> changes);

}  // namespace scrutineer

// -------------------------------------------------------------------------------------------------
// Small searches on the plain rules, for what a reduced search cannot tell: reductions drop the
// messages that can change nothing, and with them their deliveries.

namespace scrutineer::served {

enum class Sought : std::uint8_t {
  found,
  impossible,  // every state was visited
  not_found
};

/// Seeks a state breadth first, and by random walks with a fixed seed. The answer is the same in
/// every run, unless a stop is requested.
[[nodiscard]] Sought seek_state(const kit::Machine& machine, const kit::World& start,
                                FunctionRef<bool(const kit::World&)> is_it,
                                const std::atomic<bool>* stop_requested, int walks = 64);

/// Seeks a step by its action, or by the state after it, as `seek_state` does.
[[nodiscard]] Sought seek_step(
    const kit::Machine& machine,
    const std::function<bool(const kit::Action&, const kit::World& next)>& is_it,
    const std::atomic<bool>* stop_requested);

}  // namespace scrutineer::served
