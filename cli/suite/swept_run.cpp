#include "cli/suite/swept_run.h"

#include <algorithm>
#include <limits>

#include "cli/files/toml_file.h"
#include "cli/options/quantities.h"
#include "cli/suite/file.h"
#include "cli/system/errors.h"
#include "model/kit/bounds.h"
#include "programs/checked_program.h"

namespace scrutineer::cli {
namespace {

using Values = std::map<std::string, std::int64_t>;

constexpr std::int64_t unbounded = std::numeric_limits<std::int64_t>::max();

std::set<std::string> texts_of(const std::string& path, const char* key, const toml::node* node) {
  if (node == nullptr) return {};
  const std::vector<std::string> all = scalar_texts(path, key, *node);
  return {all.begin(), all.end()};
}

// Returns the values of the run and its defaults by their dotted keys, without aliases.
std::map<std::string, const toml::node*> flat_values(const toml::table& suite,
                                                     const toml::table& run, SettingTable rows) {
  std::map<std::string, const toml::node*> all;
  for (const toml::table* table : {suite["defaults"].as_table(), &run}) {
    if (table == nullptr) continue;
    for (const auto& [key, node] : *table) {
      if (!node.is_table()) {
        all[usual_key(rows, key.str())] = &node;
        continue;
      }
      for (const auto& [name, one] : *node.as_table())
        all[std::string(key.str()) + '.' + std::string(name.str())] = &one;
    }
  }
  return all;
}

// Returns false for a list of values. A program has a budget or a left-out member among its
// settings only if someone names it.
bool take_settings(SweptRun& swept, const std::string& path,
                   const std::map<std::string, const toml::node*>& values, Settings settings,
                   const std::set<std::string>& bound_keys) {
  const bool simulates = swept.kind == SweptRun::Kind::simulation;
  const auto take = [&](const std::string& key, std::int64_t value) {
    const bool is_budget = key.starts_with(kit::budget_prefix);
    if (is_budget && value == no_bound) return;
    if (key.starts_with(node::leave_out_prefix) && value == 0) return;
    if (!simulates && (is_budget || bound_keys.contains(key))) {
      swept.bounds[key] = value == no_bound ? unbounded : value;
    } else if (!simulates || !key.starts_with("max_") || values.contains(key)) {
      swept.other_settings[key] = value;  // A simulation ignores the defaults of bounds.
    }
  };
  GivenTimes times;
  for (const auto& [key, node] : values) {
    const bool is_in_table = find_setting(settings.table(), key) != nullptr;
    const bool is_budget = key.starts_with(kit::budget_prefix);
    if (!is_in_table && !is_budget && !key.starts_with(node::leave_out_prefix)) continue;
    if (node->is_array()) return false;
    if (is_in_table) {
      apply_setting(settings, times, path, key, *node);
    } else {
      take(key, is_budget ? node->value_or(std::int64_t{no_bound}) : node->value_or(false) ? 1 : 0);
    }
  }
  for (const Setting& row : settings.table()) take(std::string(row.key), settings.get(row));
  for (const auto& [key, time] : times) {
    if (simulates) take(key, time.count());
  }
  return true;
}

// Returns false for an expectation that only a user writes.
bool take_expectations(SweptRun& swept, const toml::table& run) {
  if (!run.contains("expect")) return true;
  const toml::table* const expected = run["expect"].as_table();
  if (expected == nullptr) return false;
  for (const auto& [key, node] : *expected) {
    const std::string verdict = node.value_or(std::string());
    if (key == "verdict" && verdict == verdict_name(Verdict::sampled)) continue;
    if (key == "verdict" || verdict != verdict_name(PropertyVerdict::expectation_not_met))
      return false;
    swept.excused.insert("expect." + std::string(key.str()));
  }
  return true;
}

// The maps lack only budgets that have no bound.
bool are_as_high(const Values& high, const Values& low) {
  return std::ranges::all_of(high, [&](const auto& one) {
    return low.contains(one.first) && one.second >= low.at(one.first);
  });
}

// A further kind of fault makes a sample thinner for the others.
bool has_same_faults(const Values& high, const Values& low) {
  return std::ranges::none_of(low, [&](const auto& one) {
    return one.second == 0 && high.contains(one.first) && high.at(one.first) != 0;
  });
}

bool asks_as_much(const SweptRun& one, const SweptRun& other) {
  return one.properties.empty() == other.properties.empty() &&
         std::ranges::includes(one.properties, other.properties);
}

}  // namespace

bool SweptRun::includes(const SweptRun& other) const {
  if (other_settings != other.other_settings || !are_as_high(bounds, other.bounds) ||
      !asks_as_much(*this, other))
    return false;
  if (kind == Kind::proof && other.kind == Kind::hunt) return true;
  return kind == other.kind && (kind == Kind::proof || has_same_faults(bounds, other.bounds)) &&
         samples >= other.samples && seed == other.seed &&
         std::ranges::includes(keeps, other.keeps) && std::ranges::includes(other.excused, excused);
}

bool SweptRun::simulates_same(const SweptRun& other) const {
  return kind == Kind::simulation && other.kind == kind && other_settings == other.other_settings &&
         (properties.empty() || asks_as_much(*this, other));
}

const toml::node* value_in_run(const toml::table& suite, const toml::table& run,
                               std::string_view key) {
  return run.contains(key) ? run.get(key) : suite["defaults"][key].node();
}

std::optional<SweptRun> read_swept_run(const std::string& path, const toml::table& suite,
                                       const toml::table& run, const Settings& usual,
                                       const std::set<std::string>& bound_keys) {
  require_keys_of_run(path, run);
  if (run.contains("trace") && find_setting(usual.table(), "trace") == nullptr) return std::nullopt;
  const auto value = [&](const char* key) { return value_in_run(suite, run, key); };
  const auto values = flat_values(suite, run, usual.table());
  SweptRun swept;
  swept.properties = texts_of(path, "properties", value("properties"));
  swept.excused = texts_of(path, "allow", run.get("allow"));
  swept.excused.merge(texts_of(path, "allow", suite["defaults"]["allow"].node()));
  const toml::node_view search(value("search"));
  const auto number = [&](const char* key, std::uint64_t otherwise) {
    return toml::node_view(value(key)).value_or(static_cast<std::int64_t>(otherwise));
  };
  if (search == name_of(Method::simulate)) {
    swept.kind = SweptRun::Kind::simulation;
    swept.samples = number("runs", simulation::usual_runs);
    if (toml::node_view(value("allow_limits")).value_or(false))
      swept.other_settings["allow_limits"] = 1;
    swept.keeps = texts_of(path, "keeps", value("keeps"));
  } else if (search == name_of(Method::hunt)) {
    swept.kind = SweptRun::Kind::hunt;
  } else if (swept.properties.contains(std::string(recovers_name))) {
    swept.kind = SweptRun::Kind::recovery;
    swept.samples = number("situations", usual_situations);
  }
  swept.seed = swept.samples > 0 ? number("seed", 1) : 0;
  if (const auto time = toml::node_view(value("budget"))["time"].value<std::string>()) try {
      swept.time_max = parse_duration("time", *time);
    } catch (const UsageError& error) {
      reject_node(path, *value("budget"), error.what());
    }
  if (!take_settings(swept, path, values, usual, bound_keys)) return std::nullopt;
  if (node::directed_runs_in(usual) == 0) {
    const auto runs = swept.other_settings.extract(std::string(node::directed_runs_key));
    if (runs && swept.kind == SweptRun::Kind::hunt) swept.samples = runs.mapped();
  }
  const bool is_plain = (run["name"].value_or(std::string()) + '/').starts_with("sweep/") &&
                        !run.contains("variant") && !run.contains("file") &&
                        !values.contains("guards") &&
                        texts_of(path, "within", value("within")).empty();
  if (!is_plain || !take_expectations(swept, run)) return std::nullopt;
  return swept;
}

}  // namespace scrutineer::cli
