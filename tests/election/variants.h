// Raft's variants, properties and reductions in its own types, for tests that need no Subject.
#pragma once

#include <algorithm>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "model/raft/setting_table.h"
#include "model/raft/variants.h"
#include "properties/raft/property_list.h"

namespace scrutineer::raft {

struct Variant {
  std::string_view name;
  Settings settings;
  std::string_view sentence;
  std::string_view source;
  std::string_view family;
  std::string_view violated;
};

inline std::span<const Variant> all_variants() {
  static const std::vector<Variant> all = [] {
    std::vector<Variant> list;
    for (const scrutineer::Variant& one : named_variants()) {
      list.push_back({one.name, settings_of(one.settings), one.sentence, one.source, one.family,
                      one.violated});
    }
    return list;
  }();
  return all;
}

/// The variants of the election alone. They come first.
inline std::span<const Variant> variants() {
  const auto all = all_variants();
  return {all.begin(), std::ranges::find(all, "lead-on-when-asked", &Variant::name)};
}

inline std::span<const Variant> full_variants() {
  return all_variants().subspan(variants().size());
}

/// Returns a variant of the election alone, or null.
inline const Variant* find_variant(std::string_view name) {
  const auto all = variants();
  const auto found = std::ranges::find(all, name, &Variant::name);
  return found == all.end() ? nullptr : &*found;
}

/// Chooses as for settings without logs.
inline PropertyChoice choose_properties(std::span<const std::string> names) {
  std::vector<scrutineer::PropertyText> known;
  for (const PropertyText& one : property_texts()) {
    known.push_back(
        {one.name, one.kind, one.is_default, one.is_companion, one.sentence, one.source});
  }
  return scrutineer::choose_properties(known, names);
}

inline const ReductionNames every_reduction = {"dead-parts", "facts", "symmetry"};

inline ReductionPlan plan_check(const Settings& settings, const PropertyChoice& properties,
                                const ReductionNames& asked) {
  return plan_reductions(settings, asked, needs_of(properties));
}

}  // namespace scrutineer::raft
