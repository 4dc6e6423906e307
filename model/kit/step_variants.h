// A *step variant* is a node program's step with a preemption, a failed write or a failed dial.
// Crash points are counted separately.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

namespace scrutineer::kit {

/// A step takes at most one step variant. Each kind has a budget for the whole run.
enum class StepVariant : std::uint8_t { delay, failed_write, failed_dial, none };

inline constexpr std::array step_variants = {StepVariant::delay, StepVariant::failed_write,
                                             StepVariant::failed_dial};
/// In these, an operation of the node fails.
inline constexpr std::span step_failures = std::span(step_variants).subspan<1>();

struct StepVariantText {
  std::string_view budget;  // among the budgets of inputs; no input has such a name
  std::string_view action;  // what the names of its actions begin with
  const char* operation;    // what fails, as the wire has it in `faults` and `fail`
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
    {{{"(delays)", "DelayIn", ""},
      {"(write_failures)", "WriteFailsIn", "write"},
      {"(dial_failures)", "DialFailsIn", "dial"}}}};

[[nodiscard]] constexpr const char* operation_of(StepVariant one) {
  return step_variant_texts[one].operation;
}

}  // namespace scrutineer::kit
