#include "cli/files/settings_file.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <set>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/files/allowed_remarks.h"
#include "cli/files/protocols.h"
#include "cli/files/toml_file.h"
#include "cli/system/errors.h"
#include "model/kit/rule_fault.h"
#include "model/nearest_name.h"
#include "properties/lua/question_text.h"

namespace scrutineer::cli {
namespace {

// Those that are no settings.
constexpr std::array<std::string_view, 7> other_keys = {
    "protocol", "variant", "allow", "properties", "questions", "within", "show"};

// Whether a table of this name may stand in a file: some key begins with it and a dot.
bool is_prefix_of_a_key(SettingTable table, const std::string& name) {
  return std::any_of(table.begin(), table.end(),
                     [&](const Setting& setting) { return setting.key.starts_with(name + "."); });
}

// "guards": the prefixes of the keys that have a dot.
std::vector<std::string_view> tables_in(SettingTable table) {
  std::vector<std::string_view> names;
  for (const Setting& setting : table) {
    const std::size_t dot = setting.key.find('.');
    if (dot == std::string_view::npos) continue;
    const std::string_view name = setting.key.substr(0, dot);
    if (names.empty() || names.back() != name) names.push_back(name);
  }
  return names;
}

// "[guard]" and "guards = 3": neither is a key, and it is a table that was meant.
void require_no_slip_of_table(SettingTable table, const std::string& path, const std::string& key,
                              const toml::node& node) {
  const std::vector<std::string_view> tables = tables_in(table);
  const bool is_table = std::find(tables.begin(), tables.end(), key) != tables.end();
  if (is_table) {
    reject_node(path, node,
                fmt::format("'{}' is {}; accepted: a table, as [{}] with a line for each key", key,
                            toml_type_name(node), key));
  }
  const std::string hint = did_you_mean(key, tables);
  if (!node.is_table() || hint.empty() || find_setting(table, key) != nullptr) return;
  const auto first = std::find_if(table.begin(), table.end(), [&](const Setting& setting) {
    return setting.key.starts_with(tables.front());
  });
  reject_node(path, node,
              fmt::format("unknown key '{}'{}; accepted: tables [{}], with keys as {}", key, hint,
                          fmt::join(tables, "], ["), first->key));
}

SettingTable table_of(const FileSettings& file) { return file.settings.table(); }

// Tables are prefixes of keys: [guards] clear_votes is guards.clear_votes. `given` are the keys so
// far: "guards.clear_votes" in quotes is the same key, and giving it twice is a slip.
void apply_all(FileSettings& result, const std::string& path, const std::string& prefix,
               const toml::table& table, std::set<std::string>& given) {
  for (auto&& [name, node] : table) {
    const std::string key = prefix + std::string(std::string_view(name));
    if (std::find(other_keys.begin(), other_keys.end(), key) != other_keys.end()) continue;
    if (const toml::table* inner = node.as_table();
        inner != nullptr && is_prefix_of_a_key(table_of(result), key)) {
      apply_all(result, path, key + ".", *inner, given);
    } else {
      require_no_slip_of_table(table_of(result), path, key, node);
      if (!given.insert(key).second) reject_node(path, node, fmt::format("{} is given twice", key));
      apply_setting(result.settings, path, key, node);
      result.lines[key] = node.source().begin.line;
    }
  }
}

// The value of `key`, one of these names; empty if there is none.
std::string name_in(const std::string& path, const toml::table& table, std::string_view key,
                    const std::vector<std::string_view>& names) {
  const toml::node* const node = table.get(key);
  if (node == nullptr) return "";
  const std::string name = node->is_string() ? node->as_string()->get() : std::string();
  if (std::find(names.begin(), names.end(), name) != names.end()) return name;
  const std::string given =
      node->is_string() ? fmt::format("'{}'", name) : std::string(toml_type_name(*node));
  reject_node(path, *node,
              fmt::format("{} is {}{}; accepted: {}", key, given, did_you_mean(name, names),
                          fmt::join(names, ", ")));
}

void take_properties(FileSettings& result, const std::string& path, const toml::table& table) {
  result.questions = read_questions(path, table);
  const toml::node* node = table.get("properties");
  if (node != nullptr) {
    const std::vector<std::string> texts = scalar_texts(path, "properties", *node);
    result.properties = with_questions(texts, result.questions);
    add_places(path, *node, texts, result.questions);
  } else {
    for (const auto& [name, one] : result.questions) result.properties.push_back(one.text);
    node = table.get("questions");
  }
  if (const toml::node* const within = table.get("within")) {
    const std::vector<std::string> texts = constraints_in(path, *within, result.questions);
    for (const std::string& text : texts) {
      const auto& known = result.properties;
      const bool is_known = std::find(known.begin(), known.end(), text) != known.end();
      if (!is_known) result.properties.push_back(text);
    }
    add_places(path, *within, texts, result.questions);
    if (node == nullptr) node = within;
  }
  if (node == nullptr) return;
  try {
    (void)result.protocol->asking(result.properties)
        .choose(result.settings, property_names_in(result.properties));
  } catch (const UnknownProperty& error) {
    reject_node(path, *node, error.what());
  } catch (const kit::RuleFault& error) {
    const std::string placed = with_place(error.what(), result.questions);
    if (placed != error.what()) throw ConfigurationError(placed);
    reject_node(path, *node, error.what());
  }
}

}  // namespace

const ProtocolServices& protocol_in(const std::string& path, const toml::node& node) {
  const std::string name = scalar_text(path, "protocol", node);
  const ProtocolServices* const found = [&] {
    if (!is_protocol_file(name)) return find_protocol(name);
    try {
      return find_protocol((std::filesystem::path(path).parent_path() / name).string());
    } catch (const ConfigurationError& error) {
      reject_node(path, node, error.what());
    }
  }();
  if (found != nullptr) return *found;
  const std::vector<std::string_view> names = protocol_names();
  reject_node(path, node,
              fmt::format("protocol is '{}'{}; accepted: {}, or a protocol file *.lua", name,
                          did_you_mean(name, names), fmt::join(names, ", ")));
}

FoundVariant base_variant(const std::string& path, const toml::table& table) {
  const toml::node* const protocol = table.get("protocol");
  const ProtocolServices* const named = protocol ? &protocol_in(path, *protocol) : nullptr;
  // Those of a file have names of their own.
  const bool is_of_file = named != nullptr && named->reference() != named->name();
  const std::string name =
      name_in(path, table, "variant", is_of_file ? named->variant_names() : variant_names());
  if (name.empty()) {
    const ProtocolServices* const chosen = named != nullptr ? named : protocols().front();
    return {chosen, &chosen->variants().front()};
  }
  const FoundVariant found = find_variant(name, is_of_file ? named : nullptr);
  if (named != nullptr && found.protocol != named) {
    reject_node(path, *table.get("variant"),
                fmt::format("variant '{}' is one of {}, not of {}", name, found.protocol->name(),
                            named->name()));
  }
  return found;
}

FileSettings read_settings_file(const std::string& path) {
  const toml::table table = read_toml(path, "a settings file");
  const FoundVariant base = base_variant(path, table);
  FileSettings result{base.protocol, base.variant, base.variant->settings, {}};
  for (const Setting& setting : table_of(result)) {
    if (base.variant->settings.get(setting) == setting.usual) continue;
    const toml::node* const place = table.get(table.contains("variant") ? "variant" : "protocol");
    if (place != nullptr) result.lines[std::string(setting.key)] = place->source().begin.line;
  }
  std::set<std::string> given;
  apply_all(result, path, "", table, given);
  if (const toml::node* const node = table.get("allow")) {
    result.allowed = allowed_words(path, *node);
  }
  take_properties(result, path, table);
  if (const toml::node* const node = table.get("show")) {
    result.shown = scalar_texts(path, "show", *node);
    std::vector<std::string> texts = result.shown;
    for (std::string& text : texts) text = "expression: " + text;  // as faults begin
    add_places(path, *node, texts, result.questions);
  }
  return result;
}

}  // namespace scrutineer::cli
