// The built-in properties of real code, for searches and simulations alike. A new property is one
// more row in `property_list.cpp`.
//
// A search trusts a row. It caches the function's answers by the values that the row says it reads,
// so none may be missing. It also takes the function to treat all nodes alike, unless the row reads
// "sessions" or "past_leaders".
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checks/subject/cause.h"
#include "programs/properties/facts.h"
#include "properties/property.h"

namespace scrutineer::node {

inline constexpr std::string_view no_panic = "no_panic";
inline constexpr std::string_view someone_elected = "leader_elected";
/// This property replaces election safety if the view has no term.
inline constexpr std::string_view without_terms = "single_leader";
inline constexpr std::string_view handover = "handover";
inline constexpr std::string_view fencing = "fencing";
inline constexpr std::string_view second_writer = "second_writer";  // The premise of `fencing`.
inline constexpr std::string_view single_session_leader = "single_session_leader";
inline constexpr std::string_view linearizable = "linearizable";
/// Only a simulation can decide this property, since it needs a steady leader.
inline constexpr std::string_view no_lost_write = "no_lost_write";

/// The member of the store's view that `fencing` reads.
inline constexpr std::string_view write_term = "write_term";
/// A simulation adds this member to the store's view when that accepts a former leader's write.
inline constexpr const char* late_write = "late_write";
/// This member counts the sessions that clients have revoked in their last tick, until that is
/// over.
inline constexpr std::string_view late_revocations = "revoked";
/// Returns the member that has the ticks left of a node's session, such as "n1_ttl".
[[nodiscard]] std::string_view session_member(ServerId i);

/// Says which programs get a property if the user names none.
enum class DefaultFor : std::uint8_t { nobody, peers, leases, all };

/// A property or a premise. `Property` explains the members that it has too.
struct PropertyRow {
  std::string_view name;
  /// A row without a sentence takes its kind, its words and further `reads` from the namesake in
  /// the Raft model.
  PropertyKind kind = PropertyKind::invariant;
  std::string_view sentence = {}, source = {};
  std::string_view premise_of = {};
  std::vector<std::string_view> reads = {}, store_reads = {};  // See `Facts`.
  Harm harm = Harm::broken_rule;
  DefaultFor default_for = DefaultFor::nobody;
  bool is_companion = false;     // As a default, it does not end the search.
  bool counts_majority = false;  // It does not fit a cluster whose members change.
  bool judges_nodes_alone = false;
  bool (*holds)(const Facts&) = nullptr;
  bool (*holds_on_step)(const Facts& before, const Facts& after) = nullptr;

  [[nodiscard]] bool does_read(std::string_view fact) const;
  [[nodiscard]] bool needs_store() const {
    return !store_reads.empty() || does_read("sessions") || does_read("past_leaders");
  }
};

/// The properties come first. A premise has a row for each property that it serves.
[[nodiscard]] std::span<const PropertyRow> property_rows();
/// Returns null for other names, such as that of a property which the user has written.
[[nodiscard]] const PropertyRow* property_row(std::string_view name);

/// Returns whether the property needs states that remember who has led (StepBounds::keeps_leaders).
[[nodiscard]] bool asks_for_handover(std::string_view name);
[[nodiscard]] bool is_client_property(std::string_view name);
/// Returns what a violation of this invariant does.
[[nodiscard]] Harm harm_of(std::string_view name);

}  // namespace scrutineer::node
