// The properties of Raft, as four lists: `election.cpp`, `mitigations.cpp`, `logs.cpp` and
// `reads.cpp`. A new property is one more entry there. `premises.cpp` has what must happen for each
// to say anything.
//
// A property's entry has a name, a kind, a sentence, a source, a premise from `premises.cpp`, a
// function of a `WorldView`, and the variables that the function reads. The search trusts the
// entry:
//
// - List *every* variable. The search caches the function's answers by their values, and skips a
//   step invariant on steps that change none of them.
// - A property that looks at messages lists `"message"` and sets `reads_messages = true`.
// - A property that singles out a server sets `is_symmetric = false`.
// - A step invariant that does more than compare each server with that server's earlier state sets
//   `judges_nodes_alone = false`.
//
// Its proof in words is a function in `traces/proofs/`, with a line in `ready.cpp`. It reads a
// `Timeline`, so every protocol with the same members gets it.
#pragma once

#include <array>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "model/kit/machine.h"
#include "model/raft/mitigations/environment.h"
#include "model/raft/reduction/reduction_list.h"
#include "model/raft/settings.h"
#include "model/raft/world_view.h"
#include "properties/liveness.h"
#include "properties/property.h"
#include "properties/property_choice.h"

namespace scrutineer::raft {

using scrutineer::PropertyChoice;
using scrutineer::UnavailableProperty;
using scrutineer::UnknownProperty;

/// A property or a premise. `Property` explains the members that it has too.
struct PropertyText {
  std::string_view name;
  PropertyKind kind = PropertyKind::invariant;
  std::string_view sentence;
  std::string_view source = {};
  std::vector<std::string_view> reads;
  std::string_view premise = {};  // without which it says nothing
  bool is_default = false;        // checked where no property is named
  bool is_companion = false;      // as a default it does not end the search
  bool is_told = true;            // reported at each step of the traces of other properties
  bool is_symmetric = true;
  bool reads_messages = false;
  bool reads_environment = false;
  bool reads_logs = false;
  bool needs_reads = false;        // it is about the reads of clients
  bool judges_nodes_alone = true;  // of a step invariant
  /// Returns what must be set for it to say anything ("mitigations.leases = true"), or "".
  std::string_view (*missing)(const Settings&) = [](const Settings&) { return std::string_view(); };
  bool (*holds)(const WorldView&) = nullptr;
  bool (*holds_on_step)(const WorldView& before, const WorldView& after) = nullptr;
};

[[nodiscard]] std::vector<PropertyText> election_properties();
[[nodiscard]] std::vector<PropertyText> mitigation_properties();
[[nodiscard]] std::vector<PropertyText> log_properties();
[[nodiscard]] std::vector<PropertyText> read_properties();

/// The four lists, one after the other. Immutable; any thread.
[[nodiscard]] std::span<const PropertyText> property_texts();
/// The premises, and the witness that max_term cuts behaviour. Immutable; any thread.
[[nodiscard]] std::span<const PropertyText> witness_texts();
inline constexpr std::string_view timeout_cut = "timeout_cut_by_max_term";

/// The property of this text, which must outlive it. Without a reader it has no function.
[[nodiscard]] Property<kit::Cluster> property_of(
    const PropertyText& text, const std::shared_ptr<const WorldView::Reader>& reader);

/// Throws UnavailableProperty if one of the chosen properties says nothing under these settings.
void require_available(const PropertyChoice& choice, const Settings& settings);

/// The history of what stands around the election that these properties read.
[[nodiscard]] mitigations::History history_for(std::span<const std::string_view> names);

/// The properties that are told at every step of a trace of the property `of`, it first.
[[nodiscard]] std::vector<std::string_view> told_beside(const Settings& settings,
                                                        std::string_view of);

/// What reductions have to know of the chosen properties and witnesses.
[[nodiscard]] std::vector<PropertyNeeds> needs_of(const PropertyChoice& choice);

/// The chosen properties, then the witnesses, of states with this extent
/// (`model/raft/protocols.h`).
[[nodiscard]] std::vector<Property<kit::Cluster>> cluster_properties(const Settings& settings,
                                                                     const kit::Extent& extent,
                                                                     const PropertyChoice& choice);
/// All properties that speak of states with this extent.
[[nodiscard]] std::vector<Property<kit::Cluster>> cluster_properties(const kit::Extent& extent);
/// All witnesses; some read the settings.
[[nodiscard]] std::vector<Property<kit::Cluster>> cluster_witnesses(const Settings& settings,
                                                                    const kit::Extent& extent);
/// All properties and witnesses without their functions: see ServedProtocol::property_texts.
[[nodiscard]] std::vector<Property<kit::Cluster>> listed_properties();

// -------------------------------------------------------------------------------------------------
// What engineers ask about the progress of Raft's elections, by the names that they have for it.
// `docs/models.md#liveness` explains them.

/// Of links that fail one by one; elsewhere it would ask nothing new.
inline constexpr std::string_view despite_partial_partition = "leader_despite_partial_partition";

inline constexpr std::array<NamedQuestion, 7> progress_questions = {{
    {"leader_possible", "always possible: leader_followed",
     "whatever has happened, there is still a way to a leader", "databendlabs/openraft#1796"},
    {"leader_possible_now", "possible without repairs: leader_followed",
     "while a majority is connected, there is a way to a leader without repairs",
     "etcd-io/etcd#8243"},
    {"leader_possible_soon", "always possible within 10 steps: leader_followed",
     "whatever has happened, there is a way to a leader", "Raft paper, section 9.3"},
    {"leader_stays", "settles: leader_followed",
     "once nothing fails any more, somebody is elected and leads for good",
     "Raft paper, section 5.6"},
    {"leader_eventually", "again and again: leader_followed",
     "once nothing fails any more, there is a leader again and again", "Raft paper, section 5.2"},
    {"stale_leader_goes", "again and again: n1_gives_way",
     "once nothing fails any more, a leader whose requests are refused with a later term ceases to "
     "lead",
     "Raft paper, section 5.1"},
    {despite_partial_partition, "settles if fast and chance and mutual: leader_followed",
     "somebody is elected and leads for good, though some servers cannot hear each other",
     "Cloudflare's incident of 2 November 2020"},
}};

}  // namespace scrutineer::raft
