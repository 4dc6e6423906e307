// What a run of a suite's file stands for: the cells of its matrix.
#pragma once

#include <set>
#include <string>
#include <utility>
#include <vector>

#include <toml++/toml.h>

#include "checks/subject/subject.h"
#include "checks/suite/suite.h"
#include "cli/files/question_table.h"

namespace scrutineer::cli {

/// One cell: the values of the lists that it was chosen from, and the settings it amounts to.
struct SuiteCell {
  std::vector<std::pair<std::string, std::string>> coordinates;  // key, value as text; in order
  const ProtocolServices* protocol = nullptr;
  std::string variant;      // or the settings file, as it was named
  std::string description;  // see `description_of`
  Settings settings;
  SettingPlaces places;           // of the settings that come from a settings file
  const Variant* base = nullptr;  // on top of which the settings are
  std::set<std::string> allowed;  // by the settings file, as the following
  std::vector<std::string> properties;
  QuestionTable questions;
  std::vector<std::string> shown;
};

/// The cells of `run`, whose settings come on top of those in `defaults`. Order: that of the keys
/// (variant, then settings, then guards), the last one fastest. Throws ConfigurationError.
[[nodiscard]] std::vector<SuiteCell> cells_of(const std::string& path, const toml::table& run,
                                              const toml::table& defaults);

/// Throws ConfigurationError at `node` if a suite cannot have so many runs. To be asked before they
/// are made.
void require_few_runs(const std::string& path, const toml::node& node, std::size_t count);

/// "raft", or "raft/servers=3/network=duplicating". `name` is what the file calls the run; empty:
/// the variant's name, which then is no coordinate of its own.
[[nodiscard]] std::string cell_name(const std::string& name, const SuiteCell& cell);

}  // namespace scrutineer::cli
