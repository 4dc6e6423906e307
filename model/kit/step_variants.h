// A *step variant* is a node program's step with a preemption, a failed write or a failed dial.
// Crash points are counted separately.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace scrutineer::kit {

/// A step takes at most one step variant. Each kind has a budget for the whole run.
enum class StepVariant : std::uint8_t { delay, failed_write, failed_dial, none };

inline constexpr std::array step_variants = {StepVariant::delay, StepVariant::failed_write,
                                             StepVariant::failed_dial};

struct StepVariantText {
  std::string_view budget;  // among the budgets of inputs; no input has such a name
  std::string_view action;  // what the names of its actions begin with
};

/// One value for each kind of step variant.
template <class Value>
struct ByStepVariant {
  std::array<Value, step_variants.size()> values = {};

  constexpr Value& operator[](StepVariant one) { return values.at(static_cast<std::size_t>(one)); }
  constexpr const Value& operator[](StepVariant one) const {
    return values.at(static_cast<std::size_t>(one));
  }
  bool operator==(const ByStepVariant&) const = default;
};

inline constexpr ByStepVariant<StepVariantText> step_variant_texts = {
    {{{"(delays)", "DelayIn"},
      {"(write_failures)", "WriteFailsIn"},
      {"(dial_failures)", "DialFailsIn"}}}};

}  // namespace scrutineer::kit
