#include "properties/catalogue.h"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/user_text.h"
#include "properties/ready_premises.h"
#include "properties/served_protocol.h"

namespace scrutineer {
namespace {

// `declared` is the key in ServedProtocol::lines of what is wrong.
[[noreturn]] void reject(const ServedProtocol& protocol, std::string_view declared,
                         const std::string& why) {
  const auto line = protocol.lines.find(declared);
  if (line == protocol.lines.end()) throw std::invalid_argument(why);
  throw kit::RuleFault(fmt::format("{}:{}: {}", protocol.file, line->second, why));
}

void require_different(const ServedProtocol& protocol, std::vector<std::string_view> names,
                       std::string_view what) {
  std::sort(names.begin(), names.end());
  const auto twice = std::adjacent_find(names.begin(), names.end());
  if (twice == names.end()) return;
  std::string last;  // the error points at the later declaration
  for (const std::string_view prefix : {"", "guards.", "setting "}) {
    const auto line = protocol.lines.find(fmt::format("{}{}", prefix, *twice));
    if (line == protocol.lines.end()) continue;
    if (last.empty() || line->second > protocol.lines.at(last)) last = line->first;
  }
  reject(protocol, last, fmt::format("two of its {} are named '{}'", what, *twice));
}

// The table has the bounds of the kit, then the protocol's own settings, then its guards.
void list_settings(const ServedProtocol& protocol, Catalogue& catalogue) {
  std::vector<Setting> table = kit::surrounding_settings(protocol.surroundings);
  table.insert(table.end(), protocol.settings.begin(), protocol.settings.end());
  table.insert(table.end(), protocol.budgets.begin(), protocol.budgets.end());
  for (const auto& [key, value] : protocol.usual.settings) {
    try {
      const Setting& row = setting_named(table, key);
      table[static_cast<std::size_t>(&row - table.data())].usual = value_of_text(row, value);
    } catch (const SettingError& error) {
      reject(protocol, "usual", error.what());
    }
  }
  for (const Guard& guard : protocol.guards) {
    const std::string_view key = catalogue.keep(fmt::format("{}{}", guard_prefix, guard.key));
    table.push_back(guard_setting(key, guard.sentence));
  }
  catalogue.keep_settings(std::move(table));
}

void list_variants(const ServedProtocol& protocol, Catalogue& catalogue) {
  const Settings correct(catalogue.settings);
  catalogue.variants.push_back({protocol.name, correct, protocol.sentence, protocol.source});
  const SettingTable guards = catalogue.settings.last(protocol.guards.size());
  for (std::size_t g = 0; g < guards.size(); ++g) {
    catalogue.add_variant_without(guards[g], protocol.guards[g].source);
  }
  for (const ServedVariant& own : protocol.variants) {
    Settings values = correct;
    try {
      for (const auto& [key, value] : own.settings) assign_text(values, key, value);
    } catch (const SettingError& error) {
      reject(protocol, fmt::format(":{}", own.name),
             fmt::format("variant {}: {}", own.name, error.what()));
    }
    catalogue.variants.push_back(
        {own.name, std::move(values), own.sentence, own.source, true, own.violated, own.length});
    catalogue.variants.back().kept = own.kept;
  }
}

}  // namespace

Catalogue catalogue_of(const ServedProtocol& protocol) {
  Catalogue catalogue;
  catalogue.name = protocol.name;
  catalogue.sentence = protocol.sentence;
  catalogue.reference = protocol.file.empty() ? protocol.name : protocol.file;
  if (!protocol.reference.empty()) catalogue.reference = protocol.reference;
  catalogue.ending_property = protocol.ending_property;
  catalogue.recording_member = protocol.recording_member;
  catalogue.may_change_unseen = protocol.may_change_unseen;
  catalogue.edition = std::string(protocol.edition) + protocol.constraint;
  catalogue.leaves_states_out = !protocol.constraint.empty();
  if (catalogue.leaves_states_out) {
    catalogue.constraint = "only from states with " + protocol.constraint;
  }
  catalogue.questions = protocol.questions;
  catalogue.is_default = protocol.is_default;
  catalogue.lines = protocol.lines;

  catalogue.settings = protocol.table;
  if (protocol.table.empty()) list_settings(protocol, catalogue);
  const Settings correct(catalogue.settings);
  const auto add_properties = [&](const std::vector<Property<kit::Cluster>>& all) {
    for (const Property<kit::Cluster>& one : all) {
      catalogue.add_property(one, !protocol.is_default || (!protocol.has_costly_rules &&
                                                           protocol.is_default(correct, one.name)));
    }
  };
  add_properties(protocol.property_texts);
  if (protocol.property_texts.empty()) add_properties(protocol.properties({1, 1, kit::all_parts}));

  for (const Property<kit::Cluster>& one : listed_ready_premises(protocol.ready_members)) {
    const auto of = std::ranges::find(catalogue.properties, one.premise_of, &PropertyText::name);
    const bool is_there = of != catalogue.properties.end() && of->kind != PropertyKind::reachable;
    if (is_there) catalogue.add_property(one, false);
  }

  // `allow` names guards and properties alike.
  std::vector<std::string_view> names = catalogue.property_names();
  for (const Guard& guard : protocol.guards) names.emplace_back(guard.key);
  require_different(protocol, names, "guards or properties");
  names.clear();
  for (const Setting& setting : catalogue.settings) names.push_back(setting.key);
  require_different(protocol, names, "settings");

  catalogue.variants.assign(protocol.table_variants.begin(), protocol.table_variants.end());
  if (catalogue.variants.empty()) list_variants(protocol, catalogue);
  return catalogue;
}

void Catalogue::keep_settings(std::vector<Setting> table) {
  table_ = std::move(table);
  settings = table_;
}

void Catalogue::add_variant_without(const Setting& guard, std::string_view source) {
  std::string called = fmt::format("{}-without-{}", name, guard.key.substr(guard_prefix.size()));
  std::replace(called.begin(), called.end(), '_', '-');
  Settings broken = variants.front().settings;
  broken.set(guard, 0);
  variants.push_back({keep(std::move(called)), std::move(broken),
                      keep(fmt::format("without the rule that {}", guard.sentence)), source});
}

std::size_t Catalogue::line_of(std::string_view declared) const {
  const auto line = lines.find(declared);
  return line == lines.end() ? 0 : line->second;
}

std::string Catalogue::without_promise(std::string description) const {
  const std::string promise = fmt::format("{}; ", sentence);
  if ((description + "; ").starts_with(promise)) description.erase(0, promise.size());
  return description;
}

std::string Catalogue::place_of_step(std::string_view kind) const {
  const std::size_t line = line_of(fmt::format("step {}", kind));
  return line == 0 ? "" : fmt::format("{}:{}", reference, line);
}

std::vector<std::string_view> Catalogue::variant_names() const {
  std::vector<std::string_view> names;
  for (const Variant& variant : variants) names.push_back(variant.name);
  return names;
}

std::vector<std::string_view> Catalogue::property_names() const {
  std::vector<std::string_view> names;
  for (const PropertyText& text : properties) names.push_back(text.name);
  return names;
}

PropertyChoice Catalogue::choose(const Settings& values, std::span<const std::string> names) const {
  std::vector<PropertyText> known = properties;
  for (PropertyText& text : known) {
    if (is_default) text.is_default = is_default(values, text.name);
  }
  if (known.empty() && names.empty() && needs_property) {
    throw UnknownProperty(fmt::format(
        "there is nothing to check: {} has no property; accepted: a property, or a question",
        reference));
  }
  PropertyChoice choice = choose_properties(known, names, questions);
  const auto is_claim = [&](const PropertyText& text) {
    return text.kind != PropertyKind::reachable && std::ranges::count(choice.names, text.name) > 0;
  };
  const bool lacks_ending =
      !ending_property.empty() && std::ranges::count(choice.names, ending_property) == 0;
  if (lacks_ending && std::ranges::any_of(known, is_claim)) {
    choice.names.insert(choice.names.begin(), ending_property);
  }
  return choice;
}

std::vector<std::string_view> Catalogue::premises_of(std::string_view property) const {
  std::vector<std::string_view> names;
  for (const Premise& one : premises) {
    if (one.property == property) names.push_back(one.name);
  }
  return names;
}

std::vector<std::string_view> Catalogue::witnesses_for(const PropertyChoice& choice) const {
  std::vector<std::string_view> witnesses;
  if (!choice.has_search()) return witnesses;
  for (const Premise& one : premises) {
    const bool is_sought =
        one.property == premise_of_term_bound || std::ranges::count(choice.names, one.property) > 0;
    if (is_sought && std::ranges::count(witnesses, one.name) == 0) witnesses.push_back(one.name);
  }
  return witnesses;
}

ReductionNames Catalogue::all_reductions() const {
  ReductionNames names;
  for (const ReductionText& text : reductions) names.emplace_back(text.name);
  return names;
}

ReductionNames Catalogue::choose_reductions(std::span<const std::string> names) const {
  if (names.size() == 1 && names[0] == "none") return {};
  std::vector<std::string_view> accepted;
  for (const ReductionText& text : reductions) accepted.push_back(text.name);
  accepted.emplace_back("none");
  std::vector<std::string_view> wanted;
  for (const std::string& typed : names) {
    if (typed == "none")
      throw UnknownReduction("reduction 'none' cannot be combined with another reduction");
    const auto found = std::ranges::find(reductions, typed, &ReductionText::name);
    if (found == reductions.end()) {
      throw UnknownReduction(fmt::format("unknown reduction '{}'{}; accepted: {}", typed,
                                         did_you_mean(typed, accepted), fmt::join(accepted, ", ")));
    }
    wanted.insert(wanted.end(), {found->name, found->needs});
  }
  ReductionNames chosen = all_reductions();
  std::erase_if(chosen, [&](const auto& one) { return std::ranges::count(wanted, one) == 0; });
  return chosen;
}

}  // namespace scrutineer
