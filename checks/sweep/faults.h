// The kinds of fault that a sweep tries, and which of them its proofs have had.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checks/subject/subject.h"

namespace scrutineer::sweep {

/// A fault whose bound is a setting.
struct Fault {
  std::string_view key;
  std::string_view need;         // "a failed write"
  std::string_view budget = {};  // of `kit::event_setting`, if only some programs have this fault
};

/// Signals, failed writes and failed dials.
[[nodiscard]] std::span<const Fault> events();
/// Whether this check's program has been seen to listen for a signal, to write, and so on.
[[nodiscard]] bool can_happen(const Fault& fault, const Check& check);

/// The faults that could happen to the target, and that none of these checks allows.
[[nodiscard]] std::vector<std::string> faults_left_out(std::span<const Check* const> checks);

}  // namespace scrutineer::sweep
