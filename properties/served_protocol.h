// A protocol as its author gives it, ready for the program: what it is called, what can be set, and
// what must hold.
//
//   struct Ring {                         // see `model/kit/serve.h` for the rules of a node
//     static constexpr std::string_view name = "ring";
//     static constexpr std::string_view sentence = "the greatest number that comes round wins";
//     static auto guards();               // if there are any: a list of Guard
//     static auto settings();             // the same: numbers, as `integer_setting` makes them
//     static auto properties();           // Property<ClusterView<Node>>
//     ...
//   };
//   int main(int argc, char** argv) { return scrutineer::run(argc, argv, serve<Ring>()); }
//
// From here on nothing is a template over the protocol.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/kit/bounds.h"
#include "model/kit/condition.h"
#include "model/kit/serve.h"
#include "model/settings.h"
#include "properties/cluster_view.h"
#include "properties/liveness.h"
#include "properties/property_choice.h"

namespace scrutineer {

/// The protocol under other settings.
struct ServedVariant {
  std::string_view name;
  std::string_view sentence;
  std::string_view source;
  std::vector<std::pair<std::string_view, std::string_view>> settings;  // key, value as text
  std::string_view violated = {};          // the property that falls there, if that is known
  std::optional<std::size_t> length = {};  // of the shortest counterexample, if that is known
  std::string_view kept = {};  // the property that holds there, if it is about one alone
};

struct ServedProtocol {
  std::string_view name;
  std::string_view sentence;
  std::string_view source;
  std::string_view file = {};     // that describes it, if one does
  std::string_view text = {};     // of the file
  std::string_view edition = {};  // other for each text of the file
  /// Where the file declares what: properties, "guards.KEY" and ":VARIANT".
  std::map<std::string, std::size_t, std::less<>> lines = {};
  std::vector<Guard> guards;
  std::vector<Setting> settings;        // its own; handlers read them by their places
  std::vector<Setting> budgets = {};    // of its inputs; no handler reads them
  ServedVariant usual = {};             // whose settings are the defaults of those around it
  std::vector<ServedVariant> variants;  // beside one for each guard that is off
  kit::Surroundings surroundings;
  /// The rules of a node under such guards and settings.
  std::function<std::shared_ptr<const kit::Protocol>(const kit::Extent&, const kit::GuardList&)>
      protocol;
  std::function<std::vector<Property<kit::Cluster>>(const kit::Extent&)> properties;
  /// The properties as a list shows them, without their functions, where these take long to make.
  std::vector<Property<kit::Cluster>> property_texts = {};
  /// Of how many different nodes a property speaks, where that is known.
  std::map<std::string, int, std::less<>> nodes_asked = {};
  std::vector<std::string> service_names = {};  // which questions may read
  /// The members of a node, where no file tells them, and what is recorded of it.
  std::function<std::vector<kit::FieldPlace>(const kit::Extent&)> node_fields = {};
  std::string_view history = {};
  /// The members of the protocol's one service, likewise.
  std::function<std::vector<kit::FieldPlace>(const kit::Extent&)> service_fields = {};

  // ---- for node programs; see also the same members of Catalogue

  std::string_view reference = {};  // replaces the file or the name
  std::string_view ending_property = {};
  std::string_view recording_member = {};
  bool may_change_unseen = false;
  /// Making a node program's rules runs its code, so we do that only for the chosen settings.
  bool has_costly_rules = false;
  bool has_last_term = false;         // see kit::Abilities
  bool any_word_may_be_name = false;  // of a server, in a question
  bool knows_only_traces = false;     // its rules have no steps beside the recorded ones
  /// If those steps come from a simulation, these bounds replace the ones in the settings.
  kit::Bounds (*bounds_of_simulation)(int servers) = nullptr;

  // ---- what only some protocols need

  /// States of which one of these is false are not expanded: the user's own constraints.
  std::function<std::vector<Property<kit::Cluster>>(const kit::Extent&)> within = {};
  std::string constraint = {};  // their text

  /// Instead of what is made of the lists above, where a protocol has a table of all its settings:
  /// that, which must outlive it, and the rules under values of it. `asked`: the properties that
  /// will be asked; history that only others read may be left out. `parts` (see kit::Extent): what
  /// states have at least, so that those of two configurations can be compared.
  SettingTable table = {};
  std::function<std::shared_ptr<const kit::Protocol>(
      const Settings&, std::span<const std::string_view> asked, unsigned parts)>
      rules = {};
  std::span<const Variant> table_variants = {};  // in the place of `variants`
  /// Questions about what follows that have names of their own.
  std::span<const NamedQuestion> questions = {};
  /// Which properties a check has that names none, where that is not all of them.
  std::function<bool(const Settings&, std::string_view property)> is_default = {};

  /// Throws SettingError for settings that exclude each other.
  std::function<void(const Settings&)> require_consistent = {};
  /// Throws UnavailableProperty for a property that says nothing under these settings.
  std::function<void(const PropertyChoice&, const Settings&)> require_available = {};

  // ---- what the check for vacuity cannot find out by itself; all of it is optional

  /// Witnesses (see Property::premise_of) that read the settings; `property_texts` lists them too.
  std::function<std::vector<Property<kit::Cluster>>(const Settings&, const kit::Extent&)>
      witnesses = {};
  /// The members that nodes have with Raft's meaning: see `properties/ready_premises.h`.
  std::vector<std::string_view> ready_members = {};
  /// Bounds of its own that may help to meet a premise.
  std::vector<std::string_view> bounds_to_raise = {};
  /// Names the actions that only other settings than the defaults have.
  std::function<std::vector<std::string>()> other_actions = {};
  /// Names what this protocol's own remarks are about.
  std::function<std::vector<std::string>()> own_remark_subjects = {};
  /// False for an action that these settings rule out, so that nobody misses it.
  std::function<bool(const Settings&, std::string_view action)> may_happen = {};
  /// Returns a text where a guard that is off counts as put to the test, even if nobody could
  /// observe a difference. Unless the text is empty, a remark shows it.
  std::function<std::optional<std::string>(const Settings&, std::string_view guard)> tested_guard =
      {};
};

/// `properties`: those of P, unless they are given.
template <class P>
[[nodiscard]] ServedProtocol serve(
    std::vector<Property<ClusterView<typename P::Node>>> properties) {
  using Node = typename P::Node;
  ServedProtocol served;
  served.name = P::name;
  served.sentence = P::sentence;
  if constexpr (requires { P::source; }) served.source = P::source;
  if constexpr (requires { P::guards(); }) {
    for (const Guard& guard : P::guards()) served.guards.push_back(guard);
  }
  if constexpr (requires { P::settings(); }) {
    for (const Setting& setting : P::settings()) served.settings.push_back(setting);
  }
  const Node made{};
  kit::for_each_member(made, [&](const auto& field, const auto&) {
    served.surroundings.has_terms |= field.kind == kit::FieldKind::term;
  });
  for (const kit::Input<P>& input : P::inputs()) {
    served.surroundings.has_suspicion |= input.text.waits_for_silence;
  }
  served.protocol = [](const kit::Extent& extent, const kit::GuardList& guards) {
    kit::ServedBounds bounds;
    bounds.extent = extent;
    bounds.guards = guards;
    return kit::serve(P{}, bounds);
  };
  served.node_fields = [](const kit::Extent& extent) {
    const kit::Packing<Node> nodes(extent);
    return std::vector<kit::FieldPlace>(nodes.places().begin(), nodes.places().end());
  };
  served.properties = [properties = std::move(properties)](const kit::Extent& extent) {
    return on_clusters(properties, extent);
  };
  return served;
}
template <class P>
[[nodiscard]] ServedProtocol serve() {
  return serve<P>(P::properties());
}

}  // namespace scrutineer
