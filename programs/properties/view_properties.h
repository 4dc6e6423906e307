// Fits the built-in properties (`property_list.h`) to a program's view, and hands them to a search.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checks/subject/cause.h"
#include "model/settings.h"
#include "programs/properties/property_list.h"
#include "programs/rules/rules.h"
#include "properties/property.h"
#include "properties/property_choice.h"

namespace scrutineer::node {

/// Sets the harm and the symptom of a violated invariant, whose shortened run has these faults.
void classify(Cause& cause, const kit::ByFault<int>& faults);
/// Returns whether peers show a role, and nothing suggests that their view has forgotten a term.
[[nodiscard]] bool is_election_without_terms(const Vocabulary& words);
/// A user who has forgotten the term must learn that from `init`, from a sweep and from a gate.
inline constexpr std::string_view warning_without_terms =
    "the view has no term, so nothing looks for two leaders in one term. If your nodes have terms, "
    "add term to the view";

/// Lists all properties and premises that any program may have. They cannot be evaluated.
[[nodiscard]] std::vector<Property<kit::Cluster>> listed_view_properties(bool has_service,
                                                                         bool has_clients);
/// Returns the properties that the view of these rules can express.
[[nodiscard]] std::vector<Property<kit::Cluster>> view_properties(
    const std::shared_ptr<const Rules>& rules);
/// Returns all premises. A premise that the view cannot express counts as met.
[[nodiscard]] std::vector<Property<kit::Cluster>> view_witnesses(
    const std::shared_ptr<const Rules>& rules);

[[nodiscard]] std::set<std::string_view> default_properties(const Vocabulary& words,
                                                            const Settings& values);
/// Says why the view cannot express this property or premise; empty if it can.
[[nodiscard]] std::string obstacle_to(const Vocabulary& words, std::string_view name);
/// Returns whether the store's view has `n1_ttl` and so on: the ticks left of each session.
[[nodiscard]] bool has_sessions(const Vocabulary& words);
/// Returns a number of the store's view in this value of the store, or 0.
[[nodiscard]] std::int64_t number_at_store(const Rules& rules, kit::Value store,
                                           std::string_view member);
/// Only peers count their elections in terms, so other programs need no read in a later one.
[[nodiscard]] Trials with_needless_trials(Trials trials, const Vocabulary& words);
/// Finds misnamed members of the view. Returns pairs such as ("currentTerm", "term") if the view
/// lacks the second name.
[[nodiscard]] std::vector<std::pair<std::string, std::string_view>> near_misses(
    const Vocabulary& words);
/// Returns "nobody leads; the roles seen are ...".
[[nodiscard]] std::string roles_text(const Vocabulary& words);
/// Throws UnavailableProperty if the view cannot express a chosen property.
void require_in_view(const Rules& rules, const PropertyChoice& choice);

}  // namespace scrutineer::node
