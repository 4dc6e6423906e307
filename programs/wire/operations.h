// The inputs by which people and supervisors act on a node: signals such as "(SIGTERM)", and calls
// of the adapter's operations, such as "(call add n2)".
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "model/kit/faults.h"

namespace scrutineer::node {

inline constexpr std::string_view stop_signal = "(SIGTERM)", stop_operation = "(call stop)";

[[nodiscard]] inline bool is_operation(std::string_view input) {
  return input.starts_with("(call ");
}
[[nodiscard]] inline bool changes_members(std::string_view input) {
  return input.starts_with("(call add ") || input.starts_with("(call remove ");
}
/// Only a signal or an operation is a fault.
[[nodiscard]] inline std::optional<kit::Fault> fault_of_input(std::string_view input) {
  if (is_operation(input)) return kit::Fault::operation;
  return input.starts_with('(') ? std::optional(kit::Fault::signal) : std::nullopt;
}

/// Correct code may stop its election for good at such an input, even if its process lives on. The
/// supervisor then kills the process and starts it again, and so does recovery.
[[nodiscard]] inline bool is_stop(std::string_view input) {
  return input == stop_signal || input == stop_operation || input == "(SIGINT)" ||
         input == "(SIGQUIT)";
}

[[nodiscard]] inline std::string input_of_operation(const std::string& name, int node = 0) {
  return "(call " + name + (node == 0 ? "" : " n" + std::to_string(node)) + ")";
}
/// `add` and `remove` have an input for each node.
[[nodiscard]] inline std::vector<std::string> inputs_of_operation(const std::string& name,
                                                                  int servers) {
  if (name != "add" && name != "remove") return {input_of_operation(name)};
  std::vector<std::string> all;
  for (int i = 1; i <= servers; ++i) all.push_back(input_of_operation(name, i));
  return all;
}

}  // namespace scrutineer::node
