// What a protocol offers, as plain data: its settings, variants, properties and reductions.
// Lists, option parsers and trace files read this and need no search.
#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "model/reductions.h"
#include "model/settings.h"
#include "properties/liveness.h"
#include "properties/property_choice.h"

namespace scrutineer {

struct ServedProtocol;

/// Its views point into itself, or at texts that outlive it. So it can move but not be copied.
struct Catalogue {
  Catalogue() = default;
  Catalogue(Catalogue&&) noexcept = default;

  std::string_view name;       // "raft"
  std::string_view sentence;   // without a full stop
  std::string_view reference;  // in traces and checkpoints: the name, or the protocol file
  /// Changes with the text of a protocol file, and with all else that decides what a search finds.
  std::string edition;
  /// What the user leaves out of a search: "only from states with a.up". Usually empty.
  std::string constraint;
  bool leaves_states_out = false;  // the search does not expand every state that it reaches

  SettingTable settings;
  std::vector<Variant> variants;  // the first is the correct protocol, and has its name
  std::vector<PropertyText> properties;
  std::span<const NamedQuestion> questions;  // about liveness
  std::span<const ReductionText> reductions;
  /// Says which properties are checked when the user names none; null leaves that to their texts.
  std::function<bool(const Settings&, std::string_view property)> is_default;

  /// A run ends where this property is violated, so no other claim holds without it. Usually empty.
  std::string_view ending_property;
  /// The member in which a trace file records what a node program has answered. Usually empty.
  std::string_view recording_member;
  /// The rules and the settings may change between two runs, and the edition does not tell.
  bool may_change_unseen = false;

  bool needs_property = true;  // a check that asks nothing is refused

  /// A reachable property without which `property` says nothing.
  struct Premise {
    std::string_view name;
    std::string_view property;
  };
  std::vector<Premise> premises;

  /// Where a protocol file declares a property, a guard ("guards.KEY"), a variant (":NAME") or a
  /// step ("step ReceiveVote").
  std::map<std::string, std::size_t, std::less<>> lines;

  /// Returns 0 for what no file declares.
  [[nodiscard]] std::size_t line_of(std::string_view declared) const;
  /// Returns "my-raft.lua:88" for the function that takes steps of this kind, or "".
  [[nodiscard]] std::string place_of_step(std::string_view kind) const;
  /// A description without the protocol's own sentence. That says what the protocol promises, and
  /// above a counterexample a reader would take it for the verdict.
  [[nodiscard]] std::string without_promise(std::string description) const;
  [[nodiscard]] std::vector<std::string_view> variant_names() const;
  [[nodiscard]] std::vector<std::string_view> property_names() const;

  /// Looks up the names that a user typed, as `choose_properties` does. Throws UnknownProperty.
  [[nodiscard]] PropertyChoice choose(const Settings& values,
                                      std::span<const std::string> names) const;
  [[nodiscard]] std::vector<std::string_view> premises_of(std::string_view property) const;
  /// Returns the premises that a search must seek, so that the vacuity check can judge its result.
  [[nodiscard]] std::vector<std::string_view> witnesses_for(const PropertyChoice& choice) const;

  [[nodiscard]] ReductionNames all_reductions() const;
  /// Returns the named reductions and the ones that they need, in the order of the list; "none"
  /// names no reduction. Throws UnknownReduction.
  [[nodiscard]] ReductionNames choose_reductions(std::span<const std::string> names) const;

  // ---- for whoever fills it in

  /// Stores a text and returns a view of it.
  std::string_view keep(std::string text) { return texts_.emplace_back(std::move(text)); }
  void keep_settings(std::vector<Setting> table);
  /// Adds the variant NAME-without-GUARD. REQUIRES: the first variant is there.
  void add_variant_without(const Setting& guard, std::string_view source);
  template <class State>
  void add_property(const Property<State>& one, bool is_checked_by_default) {
    if (!one.premise_of.empty()) return premises.push_back({keep(one.name), keep(one.premise_of)});
    properties.push_back({keep(one.name), one.kind, is_checked_by_default, !one.stops_search,
                          keep(one.sentence), keep(one.source)});
  }

 private:
  std::deque<std::string> texts_;
  std::vector<Setting> table_;
};

/// Lists all but the reductions, which depend on the search. If two things have one name, or a
/// variant has an impossible setting, it throws kit::RuleFault for a protocol file and
/// std::invalid_argument for C++.
[[nodiscard]] Catalogue catalogue_of(const ServedProtocol& protocol);

}  // namespace scrutineer
