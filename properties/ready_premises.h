// The premises of the ready properties that speak of leaders and logs: one definition for the
// built-in Raft, and for any other protocol whose invariants have these names.
//
// Idea: they all call their members `role`, `term`, `commit` and `log`, so a premise reads a node
// by these names. It asks for something that happens *during* a run. A cluster may begin with a
// leader and a committed entry, and then these have put no rule to the test.
#pragma once

#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "model/kit/machine.h"
#include "properties/property.h"

namespace scrutineer {

inline const std::vector<std::string_view> all_ready_members = {"role", "term", "commit", "log"};
/// The premise of `election_safety`.
inline constexpr std::string_view premise_of_election = "(election)";
/// What a sweep needs before it says *holds*: two elections. It belongs to no property.
inline constexpr std::string_view premise_of_sweep = "(two elections)";

/// Returns a member that is a count, also where it is a datum; 0 for null.
[[nodiscard]] std::int64_t count_in(const kit::FieldPlace* field, kit::Value value);

/// Returns the names of `all_ready_members` that these nodes have, with their usual kinds.
[[nodiscard]] std::vector<std::string_view> ready_members_in(const kit::Protocol& rules);

/// A premise stands once for each of its properties, without its function. The list leaves out the
/// premises that need another member than these.
[[nodiscard]] std::vector<Property<kit::Cluster>> listed_ready_premises(
    std::span<const std::string_view> members);

/// Returns the ready premises among these names, in the order of their list.
[[nodiscard]] std::vector<Property<kit::Cluster>> ready_premises(
    const std::shared_ptr<const kit::Protocol>& rules, std::span<const std::string_view> names);

}  // namespace scrutineer
