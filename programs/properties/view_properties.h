// The properties that a node program gets for free: `no_panic`, and Raft's where its view has what
// they read. `lease_properties.h` has more for a program with a service.
//
// The election's properties are the built-in Raft's own functions. A log of real code has entries
// of any value and number, so the properties of logs keep their texts and have functions here.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/settings.h"
#include "programs/rules/rules.h"
#include "properties/property.h"
#include "properties/property_choice.h"

namespace scrutineer::node {

inline constexpr std::string_view no_panic = "no_panic";
inline constexpr std::string_view someone_elected = "leader_elected";
/// What takes the place of election safety where a view has no term.
inline constexpr std::string_view without_terms = "single_leader";

/// All properties and premises that any program may have, without their functions.
[[nodiscard]] std::vector<Property<kit::Cluster>> listed_view_properties(bool has_service);
/// The properties that the view of these rules can express.
[[nodiscard]] std::vector<Property<kit::Cluster>> view_properties(
    const std::shared_ptr<const Rules>& rules);
/// All premises. One that the view cannot express is met at once.
[[nodiscard]] std::vector<Property<kit::Cluster>> view_witnesses(
    const std::shared_ptr<const Rules>& rules);

[[nodiscard]] bool is_default_property(const Vocabulary& words, const Settings& values,
                                       std::string_view name);
[[nodiscard]] std::set<std::string_view> default_properties(const Vocabulary& words,
                                                            const Settings& values);
/// Says why the view cannot express this property or premise; empty if it can.
[[nodiscard]] std::string obstacle_to(const Vocabulary& words, std::string_view name);
/// Returns each member of the view that looks like a missing one with a meaning, and that one's
/// name.
[[nodiscard]] std::vector<std::pair<std::string, std::string_view>> near_misses(
    const Vocabulary& words);
/// Returns "nobody leads; the roles seen are ...".
[[nodiscard]] std::string roles_text(const Vocabulary& words);
/// Throws UnavailableProperty.
void require_in_view(const Rules& rules, const PropertyChoice& choice);

}  // namespace scrutineer::node
