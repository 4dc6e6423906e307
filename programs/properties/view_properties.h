// The built-in properties of a node program: `no_panic`, and each Raft property whose members the
// view has. `lease_properties.h` and `client_properties.h` add more for a service and for clients.
//
// The election properties reuse the functions of the built-in Raft model. The log properties reuse
// only its texts, because real code has any number of entries with any values.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checks/subject/cause.h"
#include "model/settings.h"
#include "programs/properties/logs.h"
#include "programs/rules/rules.h"
#include "properties/property.h"
#include "properties/property_choice.h"

namespace scrutineer::node {

inline constexpr std::string_view no_panic = "no_panic";
inline constexpr std::string_view someone_elected = "leader_elected";
/// This property replaces election safety if the view has no term.
inline constexpr std::string_view without_terms = "single_leader";

/// A built-in property. Without a function, it is `no_panic` or a property of the Raft model.
struct Offered {
  std::string_view name;
  Harm harm = Harm::broken_rule;
  bool is_default = false;
  bool counts_majority = false;
  bool (*holds)(const Logs&) = nullptr;
  bool (*holds_on_step)(const Logs&, const Logs&) = nullptr;
};

/// Returns null for a property of leases or clients, and for one that the user has written.
[[nodiscard]] const Offered* offered_property(std::string_view name);
/// Returns what a violation of this invariant does.
[[nodiscard]] Harm harm_of(std::string_view name);
/// Sets the harm and the symptom of a violated invariant. `has_time_fault` says that the run of a
/// lease has a slow call, a pause or a slow clock.
void classify(Cause& cause, bool has_time_fault, bool has_failed_call);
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

[[nodiscard]] bool is_default_property(const Vocabulary& words, const Settings& values,
                                       std::string_view name);
[[nodiscard]] std::set<std::string_view> default_properties(const Vocabulary& words,
                                                            const Settings& values);
/// Says why the view cannot express this property or premise; empty if it can.
[[nodiscard]] std::string obstacle_to(const Vocabulary& words, std::string_view name);
/// Finds misnamed members of the view. Returns pairs such as ("currentTerm", "term") if the view
/// lacks the second name.
[[nodiscard]] std::vector<std::pair<std::string, std::string_view>> near_misses(
    const Vocabulary& words);
/// Returns "nobody leads; the roles seen are ...".
[[nodiscard]] std::string roles_text(const Vocabulary& words);
/// Throws UnavailableProperty if the view cannot express a chosen property.
void require_in_view(const Rules& rules, const PropertyChoice& choice);

}  // namespace scrutineer::node
