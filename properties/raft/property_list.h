// The properties of Raft, with those of what stands around its election. Their list is in
// `property_list.cpp`: a new property is a file beside it (or in `properties/mitigations/`) and a
// line there.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "model/kit/machine.h"
#include "model/mitigations/environment.h"
#include "model/raft/reduction/reduction_list.h"
#include "model/raft/settings.h"
#include "properties/property.h"
#include "properties/property_choice.h"

namespace scrutineer::raft {

using scrutineer::PropertyChoice;
using scrutineer::UnavailableProperty;
using scrutineer::UnknownProperty;

/// A property with what the search has to know of it.
struct PropertyText : scrutineer::PropertyText {
  std::span<const std::string_view> reads;  // see Property
  bool is_symmetric = false;
  bool reads_environment = false;
  bool reads_logs = false;
  bool is_told = true;       // at the steps of traces of other properties
  std::string_view premise;  // the witness without which it says nothing; empty for a reachable one
  /// What has to be set for it to say anything ("mitigations.leases = true"); empty if all is.
  std::string_view (*missing)(const Settings&) = nullptr;
};

/// All properties, in the order of the list. Immutable; any thread.
[[nodiscard]] std::span<const PropertyText> property_texts();
/// The same for those who only list them.
[[nodiscard]] std::span<const scrutineer::PropertyText> plain_property_texts();

/// The first of them: those of the election alone, which need nothing around it.
[[nodiscard]] std::span<const PropertyText> election_property_texts();

struct WitnessText {
  std::string_view name;
  std::string_view sentence;
  std::span<const std::string_view> reads;
};

/// All witnesses, in the order of the list. Immutable; any thread.
[[nodiscard]] std::span<const WitnessText> witness_texts();

/// The premises of the chosen properties, and whether max_term cuts behaviour: what
/// `PropertyChoice::witnesses` has to be for the result to be weighed.
[[nodiscard]] std::vector<std::string_view> witnesses_for(const PropertyChoice& choice);

/// `scrutineer::choose_properties` out of this list. Those of logs are no defaults.
[[nodiscard]] PropertyChoice choose_properties(std::span<const std::string> names);

/// Throws UnavailableProperty if one of the chosen properties says nothing under these settings.
void require_available(const PropertyChoice& choice, const Settings& settings);

/// The history of what stands around the election that these properties read.
[[nodiscard]] mitigations::History history_for(std::span<const std::string_view> names);

/// The properties that are told at every step of a trace of the property `of`, it first.
[[nodiscard]] std::vector<std::string_view> told_beside(const Settings& settings,
                                                        std::string_view of);

/// What reductions have to know of the chosen properties and witnesses.
[[nodiscard]] std::vector<PropertyNeeds> needs_of(const PropertyChoice& choice);

/// The chosen properties, then the witnesses, of states with this extent (`model/raft/codec.h`).
[[nodiscard]] std::vector<Property<kit::Cluster>> cluster_properties(const Settings& settings,
                                                                     const kit::Extent& extent,
                                                                     const PropertyChoice& choice);
/// All properties that speak of states with this extent.
[[nodiscard]] std::vector<Property<kit::Cluster>> cluster_properties(const kit::Extent& extent);

}  // namespace scrutineer::raft
