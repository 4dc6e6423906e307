#include "properties/raft/property_list.h"

#include <algorithm>
#include <memory>
#include <tuple>

#include <fmt/format.h>

#include "model/raft/world_view.h"
#include "properties/mitigations/alarm_catches.h"
#include "properties/mitigations/lease_exclusive.h"
#include "properties/mitigations/no_false_alarm.h"
#include "properties/mitigations/no_false_term_alarm.h"
#include "properties/mitigations/no_stale_write.h"
#include "properties/mitigations/repair_keeps_newest.h"
#include "properties/raft/committed_stays.h"
#include "properties/raft/election_safety.h"
#include "properties/raft/entry_decided.h"
#include "properties/raft/leader_append_only.h"
#include "properties/raft/leader_completeness.h"
#include "properties/raft/leader_elected.h"
#include "properties/raft/leader_followed.h"
#include "properties/raft/leader_has_quorum.h"
#include "properties/raft/log_matching.h"
#include "properties/raft/n1_gives_way.h"
#include "properties/raft/property_on.h"
#include "properties/raft/single_leader.h"
#include "properties/raft/state_machine_safety.h"
#include "properties/raft/term_monotonic.h"
#include "properties/raft/two_leaders_at_most.h"
#include "properties/raft/vote_once.h"
#include "properties/raft/witnesses.h"
#include "properties/rebound.h"

namespace scrutineer::raft {
namespace {

/// Of the election alone, told at every step of every trace.
using PropertyTypes = std::tuple<ElectionSafety, SingleLeader, LeaderHasQuorum, TermMonotonic,
                                 VoteOnce, LeaderElected>;
/// Of the election alone, told only of their own traces.
using NamedPropertyTypes = std::tuple<TwoLeadersAtMost, LeaderFollowed, N1GivesWay,
                                      mitigations::NoFalseAlarm, mitigations::NoFalseTermAlarm>;
/// Of the election in its environment.
using EnvironmentPropertyTypes =
    std::tuple<mitigations::LeaseExclusive, mitigations::NoStaleWrite,
               mitigations::RepairKeepsNewest, mitigations::AlarmCatches>;
/// Of logs: the defaults where there are any.
using LogPropertyTypes = std::tuple<LogMatching, LeaderCompleteness, StateMachineSafety,
                                    CommittedStays, LeaderAppendOnly, EntryDecided>;
/// What a check asks for beside them, see `witnesses.h`.
using WitnessTypes = std::tuple<TwoCandidacies, SomeLeader, TwoLeaders, SomeTerm, SomeVote,
                                TimeoutCut, mitigations::TermJump, mitigations::BrokenElection>;
using EnvironmentWitnessTypes =
    std::tuple<mitigations::TwoGrants, mitigations::TwoMarks, mitigations::RepairAcrossTerms>;

template <class Type>
std::string_view missing_for(const Settings& settings) {
  if constexpr (requires { Type::missing(settings.mitigations); }) {
    return Type::missing(settings.mitigations);
  } else {
    return "";
  }
}
std::string_view missing_for_logs(const Settings& settings) {
  return settings.max_entries > 0 ? "" : "max_entries to 1 or more";
}

template <class Type>
constexpr std::string_view premise_of() {
  if constexpr (requires { typename Type::Premise; }) {
    return Type::Premise::name;
  } else {
    return "";
  }
}

template <class... Types>
void add_texts(const std::tuple<Types...>*, const PropertyText& like,
               std::vector<PropertyText>& texts) {
  const auto add = [&]<class Type>(const Type*) {
    PropertyText text = like;
    text.name = Type::name;
    text.kind = Type::kind;
    text.is_default = Type::is_default && !like.reads_logs;
    text.is_companion = Type::is_companion;
    text.sentence = Type::sentence;
    text.source = Type::source;
    text.reads = Type::reads;
    text.is_symmetric = Type::is_symmetric;
    text.premise = premise_of<Type>();
    text.missing = like.reads_logs ? missing_for_logs : missing_for<Type>;
    texts.push_back(text);
  };
  (add(static_cast<const Types*>(nullptr)), ...);
}

bool is_chosen(const PropertyChoice& choice, const PropertyText& text) {
  return std::find(choice.names.begin(), choice.names.end(), text.name) != choice.names.end();
}

bool is_read_by(std::string_view variable, const PropertyText& text) {
  return std::find(text.reads.begin(), text.reads.end(), variable) != text.reads.end();
}

template <class... Types>
void add_witnesses(const std::tuple<Types...>*, std::vector<WitnessText>& texts) {
  (texts.push_back({Types::name, Types::sentence, Types::reads}), ...);
}

}  // namespace

std::span<const PropertyText> property_texts() {
  static const std::vector<PropertyText> texts = [] {
    std::vector<PropertyText> all;
    PropertyText named;
    named.is_told = false;
    PropertyText of_environment;
    of_environment.reads_environment = true;
    PropertyText of_logs;
    of_logs.reads_logs = true;
    add_texts(static_cast<const PropertyTypes*>(nullptr), {}, all);
    add_texts(static_cast<const NamedPropertyTypes*>(nullptr), named, all);
    add_texts(static_cast<const EnvironmentPropertyTypes*>(nullptr), of_environment, all);
    add_texts(static_cast<const LogPropertyTypes*>(nullptr), of_logs, all);
    return all;
  }();
  return texts;
}

std::span<const scrutineer::PropertyText> plain_property_texts() {
  static const std::vector<scrutineer::PropertyText> texts(property_texts().begin(),
                                                           property_texts().end());
  return texts;
}

std::span<const PropertyText> election_property_texts() {
  return property_texts().first(std::tuple_size_v<PropertyTypes> +
                                std::tuple_size_v<NamedPropertyTypes>);
}

std::span<const WitnessText> witness_texts() {
  static const std::vector<WitnessText> texts = [] {
    std::vector<WitnessText> all;
    add_witnesses(static_cast<const WitnessTypes*>(nullptr), all);
    add_witnesses(static_cast<const EnvironmentWitnessTypes*>(nullptr), all);
    return all;
  }();
  return texts;
}

std::vector<std::string_view> witnesses_for(const PropertyChoice& choice) {
  std::vector<std::string_view> names;
  for (const WitnessText& witness : witness_texts()) {
    const auto texts = property_texts();
    const bool is_premise = std::any_of(texts.begin(), texts.end(), [&](const PropertyText& text) {
      return text.premise == witness.name && is_chosen(choice, text);
    });
    if (is_premise || witness.name == TimeoutCut::name) names.push_back(witness.name);
  }
  return names;
}

std::vector<PropertyNeeds> needs_of(const PropertyChoice& choice) {
  std::vector<PropertyNeeds> needs;
  for (const PropertyText& text : property_texts()) {
    if (!is_chosen(choice, text)) continue;
    needs.push_back({text.name, {text.reads.begin(), text.reads.end()}, text.is_symmetric});
  }
  for (const WitnessText& text : witness_texts()) {
    const auto& asked = choice.witnesses;
    if (std::find(asked.begin(), asked.end(), text.name) == asked.end()) continue;
    needs.push_back({text.name, {text.reads.begin(), text.reads.end()}, true});
  }
  return needs;
}

void require_available(const PropertyChoice& choice, const Settings& settings) {
  for (const PropertyText& text : property_texts()) {
    // A term with two leaders is seen when the second one is elected, and forgotten later.
    const bool needs_old_terms = is_read_by("elected", text) && text.name != ElectionSafety::name;
    if (settings.terms == Terms::relative && needs_old_terms && is_chosen(choice, text)) {
      throw UnavailableProperty(fmt::format(
          "property {} asks for the leaders of terms that are long over; set terms to bounded",
          text.name));
    }
    const std::string_view missing = text.missing(settings);
    if (missing.empty() || !is_chosen(choice, text)) continue;
    throw UnavailableProperty(
        fmt::format("property {} would hold of nothing here; set {}", text.name, missing));
  }
}

mitigations::History history_for(std::span<const std::string_view> names) {
  mitigations::History all;
  for (const PropertyText& text : property_texts()) {
    if (std::find(names.begin(), names.end(), text.name) == names.end()) continue;
    all.has_stale |= is_read_by("stale", text);
    all.has_misrepaired |= is_read_by("misrepaired", text);
    all.has_alerted |= is_read_by("alerted", text);
    all.has_surroundings |= text.reads_environment;
  }
  return all;
}

std::vector<std::string_view> told_beside(const Settings& settings, std::string_view of) {
  const mitigations::History kept = history_for({&of, 1});
  const bool is_around = mitigations::is_active(settings.mitigations) || kept.has_surroundings;
  std::vector<std::string_view> names;
  for (const PropertyText& text : property_texts()) {
    if (text.name == of) {
      names.insert(names.begin(), text.name);
    } else if (text.is_told && kept.includes(history_for({&text.name, 1})) &&
               text.missing(settings).empty() && (is_around || !text.reads_environment)) {
      names.push_back(text.name);
    }
  }
  return names;
}

PropertyChoice choose_properties(std::span<const std::string> names) {
  return scrutineer::choose_properties(plain_property_texts(), names);
}

namespace {

template <class... Types>
void add_chosen(const std::tuple<Types...>*, const std::vector<std::string_view>& names,
                bool companions_stop, std::vector<Property<WorldView>>& chosen) {
  const auto add = [&]<class Type>(const Type*) {
    for (const std::string_view name : names) {
      if (name == Type::name) chosen.push_back(property_on<Type>(companions_stop));
    }
  };
  (add(static_cast<const Types*>(nullptr)), ...);
}

std::vector<Property<WorldView>> on_views(const PropertyChoice& choice) {
  std::vector<Property<WorldView>> chosen;
  const auto add_all = [&]<class Types>(const Types* types, const auto& names, bool stop) {
    add_chosen(types, names, stop, chosen);
  };
  const bool companions_stop = choice.companions_stop;
  add_all(static_cast<const PropertyTypes*>(nullptr), choice.names, companions_stop);
  add_all(static_cast<const NamedPropertyTypes*>(nullptr), choice.names, companions_stop);
  add_all(static_cast<const EnvironmentPropertyTypes*>(nullptr), choice.names, companions_stop);
  add_all(static_cast<const LogPropertyTypes*>(nullptr), choice.names, companions_stop);
  add_all(static_cast<const WitnessTypes*>(nullptr), choice.witnesses, false);
  add_all(static_cast<const EnvironmentWitnessTypes*>(nullptr), choice.witnesses, false);
  return chosen;
}

}  // namespace

std::vector<Property<kit::Cluster>> cluster_properties(const Settings& settings,
                                                       const kit::Extent& extent,
                                                       const PropertyChoice& choice) {
  const auto reader = std::make_shared<const WorldView::Reader>(settings, extent);
  return rebound<kit::Cluster>(on_views(choice), [reader](const kit::Cluster& cluster) {
    return WorldView(cluster, *reader);
  });
}

std::vector<Property<kit::Cluster>> cluster_properties(const kit::Extent& extent) {
  const unsigned parts = extent.parts;
  PropertyChoice all;
  all.companions_stop = false;
  for (const PropertyText& text : property_texts()) {
    const bool is_there = (!text.reads_environment || (parts & part::surrounded) != 0) &&
                          (!text.reads_logs || (parts & part::logs) != 0);
    if (is_there) all.names.push_back(text.name);
  }
  return cluster_properties({}, extent, all);
}

}  // namespace scrutineer::raft
