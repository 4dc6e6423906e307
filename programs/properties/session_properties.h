// The property for elections in which each node has a session at the store, as in etcd.
//
// The store ends a session before its client can know, so such an election always violates
// `single_leader`. `single_session_leader` accepts that overlap, and forbids the others.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "programs/rules/rules.h"
#include "properties/property.h"

namespace scrutineer::node {

inline constexpr std::string_view single_session_leader = "single_session_leader";
/// This premise keeps code without sessions from passing `single_session_leader`.
inline constexpr std::string_view leader_has_session = "leader_has_session";

/// Returns whether the service's view has `n1_ttl` and so on: the ticks left of each session.
[[nodiscard]] bool has_sessions(const Vocabulary& words);
/// `store` is the service's value. REQUIRES: has_sessions(rules.words()).
[[nodiscard]] std::int64_t session_ticks(const Rules& rules, kit::Value store, ServerId i);

/// If `rules` is null, these properties can be listed but not evaluated.
[[nodiscard]] Property<kit::Cluster> session_property(const std::shared_ptr<const Rules>& rules);
[[nodiscard]] Property<kit::Cluster> session_premise(const std::shared_ptr<const Rules>& rules);

}  // namespace scrutineer::node
