#include "cli/files/toml_file.h"

#include <fmt/format.h>

#include "cli/files/input.h"
#include "cli/files/toml_fault.h"
#include "cli/system/errors.h"

namespace scrutineer::cli {

toml::table read_toml(const std::string& path, std::string_view kind) {
  constexpr std::uint64_t bytes_max = std::uint64_t{1} << 20U;
  const std::string text = read_input(path, kind, bytes_max);
  if (const auto fault = toml_fault(text)) {
    throw ConfigurationError(fmt::format("{}:{}: {}", path, fault->line, fault->reason));
  }
  try {
    toml::table table = toml::parse(text, std::string_view(path));
    if (!table.empty()) return table;
  } catch (const toml::parse_error& error) {
    throw ConfigurationError(
        fmt::format("{}:{}: {}", path, error.source().begin.line, error.description()));
  }
  // A failed download or a truncated copy must not pass as the default settings.
  throw ConfigurationError(fmt::format("{}: is empty; accepted: {} with a key", path, kind));
}

void reject_node(const std::string& path, const toml::node& node, const std::string& reason) {
  throw ConfigurationError(fmt::format("{}:{}: {}", path, node.source().begin.line, reason));
}

void require_short(const std::string& path, std::string_view key, const toml::array& list) {
  constexpr std::size_t elements_max = 1000;
  if (list.size() <= elements_max) return;
  reject_node(path, list,
              fmt::format("{} has more than {} elements; accepted: fewer", key, elements_max));
}

std::string_view toml_type_name(const toml::node& node) {
  if (node.is_integer()) return "an integer";
  if (node.is_boolean()) return "a boolean";
  if (node.is_string()) return "a string";
  if (node.is_floating_point()) return "a floating-point number";
  if (node.is_table()) return "a table";
  if (node.is_array()) return "an array";
  return "a date or time";
}

std::string scalar_text(const std::string& path, const std::string& key, const toml::node& node) {
  if (const auto* text = node.as_string()) return text->get();
  if (const auto* number = node.as_integer()) return fmt::format("{}", number->get());
  if (const auto* truth = node.as_boolean()) return truth->get() ? "true" : "false";
  reject_node(path, node, fmt::format("{} is {}; accepted: a value", key, toml_type_name(node)));
}

std::vector<std::string> scalar_texts(const std::string& path, const std::string& key,
                                      const toml::node& node) {
  const toml::array* const array = node.as_array();
  if (array == nullptr) return {scalar_text(path, key, node)};
  require_short(path, key, *array);
  std::vector<std::string> all;
  for (const toml::node& element : *array) all.push_back(scalar_text(path, key, element));
  return all;
}

void apply_setting(Settings& settings, const std::string& path, const std::string& key,
                   const toml::node& node) {
  try {
    const Setting& setting = setting_named(settings.table(), key);
    if (setting.type == SettingType::integer && node.is_integer()) {
      settings.set(setting, checked_value(setting, node.as_integer()->get()));
    } else if (setting.type == SettingType::boolean && node.is_boolean()) {
      settings.set(setting, node.as_boolean()->get() ? 1 : 0);
    } else if (setting.type == SettingType::choice && node.is_string()) {
      assign_text(settings, key, node.as_string()->get());
    } else {
      reject_node(path, node,
                  fmt::format("{} is {}; accepted: {}", key, toml_type_name(node),
                              accepted_values(setting)));
    }
  } catch (const SettingError& error) {
    reject_node(path, node, error.what());
  }
}

}  // namespace scrutineer::cli
