// The properties that a node program gets with a service: `handover`, `fencing`, and the property
// of `session_properties.h`.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "programs/rules/rules.h"
#include "properties/property.h"

namespace scrutineer::node {

inline constexpr std::string_view handover = "handover";
inline constexpr std::string_view fencing = "fencing";
/// This is the name of `handover` when it serves as the premise of `single_leader`.
inline constexpr std::string_view second_leader = "second_leader";
inline constexpr std::string_view second_writer = "second_writer";  // The premise of `fencing`.
/// The member of the service's view that `fencing` reads.
inline constexpr std::string_view write_term = "write_term";

/// Returns whether this property needs states that remember who has led
/// (StepBounds::keeps_leaders).
[[nodiscard]] inline bool asks_for_handover(std::string_view name) {
  return name == handover || name == second_leader;
}

[[nodiscard]] inline bool is_lease_property(std::string_view name) {
  return asks_for_handover(name) || name == fencing || name == second_writer;
}

/// Returns the properties, or their premises, that these rules can express. If `rules` is null,
/// returns all of them, but only for listing.
[[nodiscard]] std::vector<Property<kit::Cluster>> lease_properties(
    const std::shared_ptr<const Rules>& rules, bool are_premises);
/// Says why the program cannot express this lease property. Returns "" if it can.
[[nodiscard]] std::string lease_obstacle_to(const Vocabulary& words, std::string_view name);

}  // namespace scrutineer::node
