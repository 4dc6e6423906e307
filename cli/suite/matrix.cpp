#include "cli/suite/file.h"

#include <algorithm>
#include <filesystem>
#include <functional>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/files/node_programs.h"
#include "cli/files/protocols.h"
#include "cli/files/settings_file.h"
#include "cli/files/toml_file.h"
#include "cli/options/target.h"
#include "cli/system/errors.h"
#include "model/user_text.h"

namespace scrutineer::cli {
namespace {

using Cells = std::vector<SuiteCell>;

// One value of a dimension of the matrix: what it is called, and what it does to a cell.
struct Choice {
  std::string text;
  std::function<void(SuiteCell&)> apply;
};

// Every cell with every choice of `node`, where it stands. A dimension of one value that is no list
// is no coordinate.
Cells product(const std::string& path, const toml::node& node, const Cells& cells,
              const std::string& key, const std::vector<Choice>& choices, bool is_coordinate) {
  require_few_runs(path, node, cells.size() * choices.size());
  Cells all;
  all.reserve(cells.size() * choices.size());
  for (const SuiteCell& cell : cells) {
    for (const Choice& choice : choices) {
      all.push_back(cell);
      choice.apply(all.back());
      if (is_coordinate) all.back().coordinates.emplace_back(key, choice.text);
    }
  }
  return all;
}

std::vector<const toml::node*> elements(const std::string& path, const std::string& key,
                                        const toml::node& node) {
  const toml::array* const array = node.as_array();
  if (array == nullptr) return {&node};
  if (array->empty())
    reject_node(path, node, fmt::format("{} is an empty list; accepted: one value or more", key));
  require_few_runs(path, node, array->size());
  std::vector<const toml::node*> nodes;
  for (const toml::node& element : *array) nodes.push_back(&element);
  return nodes;
}

void take_variant(SuiteCell& cell, const Subject& protocol, const Variant& variant) {
  cell.protocol = &protocol;
  cell.variant = variant.name;
  cell.settings = variant.settings;
  cell.base = &variant;
}

// `of`: the protocol that the run names, or null; else all variants of a list are of one protocol.
std::vector<Choice> variant_choices(const std::string& path, const toml::node& node,
                                    const Subject* of) {
  const std::vector<std::string_view> names = of ? of->variant_names() : variant_names();
  std::vector<Choice> choices;
  const auto add = [&](const Subject& protocol, const Variant& variant) {
    choices.push_back({std::string(variant.name), [&protocol, &variant](SuiteCell& cell) {
                         take_variant(cell, protocol, variant);
                       }});
  };
  if (node.value_or(std::string()) == "each") {
    const Subject& protocol = of == nullptr ? *protocols().front() : *of;
    for (const Variant& variant : protocol.variants) add(protocol, variant);
    return choices;
  }
  for (const toml::node* element : elements(path, "variant", node)) {
    const std::string name = scalar_text(path, "variant", *element);
    if (std::find(names.begin(), names.end(), name) == names.end()) {
      reject_node(path, *element,
                  fmt::format("variant is '{}'{}; accepted: {}, each, or a list of them", name,
                              did_you_mean(name, names), fmt::join(names, ", ")));
    }
    const FoundVariant found = find_variant(name, of);
    if (of == nullptr) of = found.protocol;
    if (found.protocol != of) {
      reject_node(path, *element,
                  fmt::format("variant '{}' belongs to {}; accepted in this list: variants of {}",
                              name, found.protocol->name, of->name));
    }
    add(*found.protocol, *found.variant);
  }
  return choices;
}

Choice file_choice(const std::string& path, const toml::node& node) {
  const std::string name = scalar_text(path, "file", node);
  const auto place = std::filesystem::path(path).parent_path() / name;
  const FileSettings file = [&] {
    try {
      return read_settings_file(place.string());
    } catch (const ConfigurationError& error) {
      reject_node(path, node, fmt::format("file is '{}': {}", name, error.what()));
    }
  }();
  return {name, [=](SuiteCell& cell) {
            cell.protocol = file.protocol;
            cell.variant = name;
            cell.settings = file.settings;
            cell.times = file.times;
            cell.places = {place.string(), file.lines};
            cell.base = file.variant;
            cell.allowed = file.allowed;
            cell.properties = file.properties;
            cell.questions = file.questions;
            cell.shown = file.shown;
          }};
}

void require_accepted(SettingTable table, const std::string& path, const std::string& key,
                      const toml::node& node) {
  Settings probe(table);
  GivenTimes times;
  apply_setting(probe, times, path, key, node);
}

std::vector<Choice> setting_choices(SettingTable table, const std::string& path,
                                    const std::string& key, const toml::node& node) {
  std::vector<Choice> choices;
  for (const toml::node* element : elements(path, key, node)) {
    require_accepted(table, path, key, *element);
    choices.push_back({scalar_text(path, key, *element), [=, &path](SuiteCell& cell) {
                         apply_setting(cell.settings, cell.times, path, key, *element);
                         cell.places.lines.erase(usual_key(table, key));
                       }});
  }
  return choices;
}

// The cells of a run are of one protocol.
SettingTable table_of(const Cells& cells) { return cells.front().settings.table(); }

// guards = "each": every guard of what is switched on by itself off, and every other rule for the
// quorum.
std::vector<Choice> each_guard(const Cells& cells) {
  std::vector<Choice> choices;
  for (const Setting& setting : table_of(cells)) {
    const bool is_used = std::any_of(cells.begin(), cells.end(), [&](const SuiteCell& cell) {
      return is_in_use(setting, cell.settings);
    });
    if (!setting.key.starts_with("guards.") || !is_used) continue;
    for (int value = setting.min; value <= setting.max; ++value) {
      if (value == setting.usual) continue;
      std::string text(setting.key.substr(7));
      if (setting.type == SettingType::choice) {
        text += fmt::format("-{}", setting.choices[static_cast<std::size_t>(value)]);
      }
      choices.push_back({std::move(text), [&setting, value](SuiteCell& cell) {
                           cell.settings.set(setting, value);
                           cell.places.lines.erase(std::string(setting.key));
                         }});
    }
  }
  return choices;
}

// The key or the alias by which the table has this setting; empty if it has neither. The names of
// runs keep that spelling, since baselines know runs by their names.
std::string key_in(const std::string& path, const toml::table& table, const std::string& prefix,
                   const Setting& setting) {
  const toml::node* const node = table.get(setting.key.substr(prefix.size()));
  if (setting.alias.empty() || !table.contains(setting.alias)) {
    return node == nullptr ? "" : std::string(setting.key);
  }
  if (node != nullptr) reject_node(path, *node, fmt::format("{} is given twice", setting.key));
  return std::string(setting.alias);
}

// Where `over` has a key of its own, the one in `table` is a default that it takes the place of.
Cells with_settings(Cells cells, const std::string& path, const std::string& prefix,
                    const toml::table& table, const toml::table* over = nullptr) {
  const SettingTable rows = table_of(cells);
  for (const Setting& setting : rows) {
    if (!setting.key.starts_with(prefix)) continue;
    const std::string key = key_in(path, table, prefix, setting);
    if (key.empty() || (over != nullptr && !key_in(path, *over, prefix, setting).empty())) continue;
    const toml::node* const node = table.get(key.substr(prefix.size()));
    cells =
        product(path, *node, cells, key, setting_choices(rows, path, key, *node), node->is_array());
  }
  return cells;
}

// Guards are a table, or "each".
Cells with_guards(Cells cells, const std::string& path, const toml::table& table) {
  const toml::node* const node = table.get("guards");
  if (node == nullptr) return cells;
  if (node->value_or(std::string()) == "each") {
    return product(path, *node, cells, "guards", each_guard(cells), true);
  }
  const toml::table* const guards = node->as_table();
  if (guards == nullptr) {
    reject_node(path, *node,
                fmt::format("guards is {}; accepted: a table of guards, or \"each\"",
                            toml_type_name(*node)));
  }
  for (const auto& [name, value] : *guards) {
    const std::string key = "guards." + std::string(std::string_view(name));
    if (find_setting(table_of(cells), key) != nullptr) continue;
    require_accepted(table_of(cells), path, key, value);
  }
  return with_settings(std::move(cells), path, "guards.", *guards);
}

// The tables of settings beside the guards: those of the environment, budgets, and what is left
// out.
Cells with_groups(Cells cells, const std::string& path, const toml::table& table,
                  const toml::table* over = nullptr) {
  for (const std::string group : {"mitigations", "max_inputs", "leave_out"}) {
    const toml::node* const node = table.get(group);
    if (node == nullptr) continue;
    if (!node->is_table()) {
      reject_node(path, *node,
                  fmt::format("{} is {}; accepted: a table of their settings", group,
                              toml_type_name(*node)));
    }
    for (const auto& [name, value] : *node->as_table()) {
      const std::string key = fmt::format("{}.{}", group, name.str());
      if (find_setting(table_of(cells), key) != nullptr) continue;
      require_accepted(table_of(cells), path, key, value);
    }
    const toml::node* const own = over == nullptr ? nullptr : over->get(group);
    cells = with_settings(std::move(cells), path, group + ".", *node->as_table(),
                          own == nullptr ? nullptr : own->as_table());
  }
  return cells;
}

// With a variant or a file, the run has today's rules from there, and only its bounds from the
// trace.
void take_trace(SuiteCell& cell, const std::string& path, const toml::table& run,
                const KeptTrace& trace) {
  const toml::node& node = *run.get("trace");
  const auto name_of = [](const std::filesystem::path& reference) { return reference.filename(); };
  if (name_of(trace.model) != name_of(cell.protocol->reference)) {
    reject_node(
        path, node,
        fmt::format("{} is a trace of '{}', but the run checks '{}'; accepted: go, "
                    "python, java, node or protocol beside it, since a trace never starts a "
                    "program",
                    trace.name, trace.model, cell.protocol->reference));
  }
  const auto& known = cell.protocol->properties;
  const auto asked = std::ranges::find(known, trace.property, &PropertyText::name);
  if (is_sought(trace.property) ||
      (asked != known.end() && asked->kind == PropertyKind::reachable)) {
    reject_node(path, node,
                fmt::format("{} only reaches {}; accepted: a property that the trace violates",
                            trace.name, trace.property));
  }
  const bool has_own_rules = run.contains("variant") || run.contains("file");
  for (const auto& [key, value] : trace.settings) {
    const bool is_bound = key == "servers" || key.starts_with("max_");
    if (has_own_rules && (!is_bound || find_setting(cell.settings.table(), key) == nullptr))
      continue;
    try {
      assign_text(cell.settings, key, value);
      cell.times.erase(key);
    } catch (const SettingError& error) {
      reject_node(
          path, node,
          fmt::format("the settings of {} do not fit any more: {}", trace.name, error.what()));
    }
  }
  cell.properties = {trace.property};
}

void require_supported_cells(const std::string& path, const toml::table& run, const Cells& cells) {
  for (const SuiteCell& cell : cells) {
    try {
      cell.protocol->require_supported(cell.settings);
    } catch (const SettingError& error) {
      reject_node(path, run, fmt::format("{}: {}", cell_name("", cell), error.what()));
    }
  }
}

}  // namespace

std::vector<SuiteCell> cells_of(const std::string& path, const toml::table& run,
                                const toml::table& defaults,
                                const std::optional<KeptTrace>& trace) {
  const toml::node* const protocol =
      run.contains("protocol") ? run.get("protocol") : defaults.get("protocol");
  const Subject* named =
      program_in(path, {&run, &defaults}, trace ? trace->keys() : std::set<std::string>());
  if (named == nullptr && protocol != nullptr) named = &protocol_in(path, *protocol);
  const Subject& usual = named == nullptr ? *protocols().front() : *named;
  SuiteCell first;
  take_variant(first, usual, usual.variants.front());
  Cells cells = {first};
  const toml::node* const variant = run.get("variant");
  const toml::node* const file = run.get("file");
  if (variant != nullptr && file != nullptr) {
    reject_node(path, *file, "a run has a variant or a file, not both");
  }
  if (variant != nullptr) {
    const bool is_list = variant->is_array() || variant->value_or(std::string()) == "each";
    cells =
        product(path, *variant, cells, "variant", variant_choices(path, *variant, named), is_list);
  }
  if (file != nullptr) {
    cells = product(path, *file, cells, "file", {file_choice(path, *file)}, false);
  }
  if (trace) {
    for (SuiteCell& cell : cells) take_trace(cell, path, run, *trace);
  } else {
    cells = with_settings(std::move(cells), path, "", defaults, &run);
    if (!run.contains("guards")) cells = with_guards(std::move(cells), path, defaults);
    cells = with_groups(std::move(cells), path, defaults, &run);
  }
  cells = with_guards(with_settings(std::move(cells), path, "", run), path, run);
  cells = with_groups(std::move(cells), path, run);
  require_supported_cells(path, run, cells);
  for (SuiteCell& cell : cells) {
    cell.description = description_of(*cell.base, cell.settings, file == nullptr);
  }
  return cells;
}

void require_few_runs(const std::string& path, const toml::node& node, std::size_t count) {
  constexpr std::size_t runs_max = 10'000;
  if (count <= runs_max) return;
  reject_node(path, node, fmt::format("more than {} runs; accepted: fewer", runs_max));
}

std::string cell_name(const std::string& name, const SuiteCell& cell) {
  std::string text = name.empty() ? cell.variant : name;
  for (const auto& [key, value] : cell.coordinates) {
    if (name.empty() && key == "variant") continue;
    text += fmt::format("/{}={}", key, value);
  }
  return text;
}

}  // namespace scrutineer::cli
