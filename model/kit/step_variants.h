// The other ways that one step of a node can take, beside a crash in its middle.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace scrutineer::kit {

/// A step takes at most one detour. Each kind has a budget for the whole run.
enum class Detour : std::uint8_t { delay, failed_write, failed_dial, none };

inline constexpr std::array detours = {Detour::delay, Detour::failed_write, Detour::failed_dial};

struct DetourText {
  std::string_view budget;  // among the budgets of inputs; no input has such a name
  std::string_view action;  // what the names of its actions begin with
};

/// One value for each kind of detour.
template <class Value>
struct ByDetour {
  std::array<Value, detours.size()> values = {};

  constexpr Value& operator[](Detour one) { return values.at(static_cast<std::size_t>(one)); }
  constexpr const Value& operator[](Detour one) const {
    return values.at(static_cast<std::size_t>(one));
  }
  bool operator==(const ByDetour&) const = default;
};

inline constexpr ByDetour<DetourText> detour_texts = {{{{"(delays)", "DelayIn"},
                                                        {"(write_failures)", "WriteFailsIn"},
                                                        {"(dial_failures)", "DialFailsIn"}}}};

}  // namespace scrutineer::kit
