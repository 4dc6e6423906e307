// The fields of what results, checkpoints and the cache have in common: see
// `explorer/checkpoint/record.h`.
#pragma once

#include <string>

#include "explorer/checkpoint/record.h"
#include "explorer/options.h"
#include "model/reductions.h"
#include "model/settings.h"

namespace scrutineer {

template <>
struct Record<SwitchedOff> {
  static void fields(auto& off, const auto& field) {
    field("name", off.name);
    field("reason", off.reason);
  }
};

template <>
struct Record<ReductionPlan> {
  static void fields(auto& plan, const auto& field) {
    field("reductions", plan.in_force);
    field("reductions_off", plan.switched_off);
  }
};

template <>
struct Record<Limits> {
  static void fields(auto& limits, const auto& field) {
    field("states_max", limits.states_max);
    field("memory_bytes_max", limits.memory_bytes_max);
    field("milliseconds_max", limits.time_max);
  }
};

/// Each setting is stored as the text that --set takes. To be read, the settings must have their
/// table already; an impossible value throws SettingError.
template <>
struct Record<Settings> {
  static void fields(const Settings& settings, const FieldWriter& field) {
    for (const Setting& row : settings.table()) {
      field(std::string(row.stored_key()).c_str(), value_text(row, settings));
    }
  }
  static void fields(Settings& settings, const FieldReader& field) {
    for (const auto& [key, text] : field.json.items()) {
      assign_text(settings, key, text.get<std::string>());
    }
    for (const Setting& row : settings.table()) {
      if (row.is_optional || field.json.contains(row.key)) continue;
      throw SettingError(std::string(row.key), std::string(row.key) + " is missing");
    }
  }
};

}  // namespace scrutineer
