#include "cli/options/table.h"

#include <algorithm>
#include <string_view>

#include <fmt/format.h>

#include "cli/files/protocols.h"
#include "cli/options/command.h"
#include "cli/system/errors.h"
#include "traces/formats/format_list.h"

namespace scrutineer::cli {

std::vector<SettingWords> setting_words() {
  std::vector<SettingWords> all;
  for (const Subject* protocol : protocols()) {
    for (const Setting& setting : protocol->settings) {
      const bool is_known = std::any_of(
          all.begin(), all.end(), [&](const SettingWords& one) { return one.key == setting.key; });
      if (is_known) continue;
      SettingWords words{std::string(setting.key), {}};
      if (setting.type == SettingType::boolean) words.values = {"true", "false"};
      for (const std::string_view choice : setting.choices) words.values.emplace_back(choice);
      all.push_back(std::move(words));
    }
  }
  return all;
}

namespace option {
namespace {

// Appends the names of these items, but none twice.
Choices with_names(Choices names, const auto& items) {
  for (const auto& item : items) {
    if (std::find(names.begin(), names.end(), item.name) == names.end()) {
      names.emplace_back(item.name);
    }
  }
  return names;
}

// Appends the names in one list of every protocol.
Choices with_names_of_protocols(Choices names, auto list) {
  for (const Subject* one : protocols()) names = with_names(std::move(names), one->*list);
  return names;
}

}  // namespace

Choices variant_choices() { return with_names_of_protocols({}, &Subject::variants); }
Choices reduction_choices() { return with_names_of_protocols({}, &Subject::reductions); }
Choices fairness_choices() { return with_names({}, assumption_texts); }
Choices format_choices() { return with_names({}, trace_formats()); }

Choices property_choices() {
  return with_names_of_protocols(with_names_of_protocols({}, &Subject::properties),
                                 &Subject::questions);
}

Choices setting_choices() {
  Choices keys;
  for (const SettingWords& setting : setting_words()) keys.push_back(setting.key + "=");
  return keys;
}

Choices command_choices() {
  Choices names;
  for (const auto& command : all_commands()) names.emplace_back(command->help().name);
  return names;
}

ProgressForm parse_progress(const std::string& name, const std::string& text) {
  if (text == "none") return ProgressForm::none;
  if (text == "text") return ProgressForm::text;
  if (text == "json") return ProgressForm::json;
  throw UsageError(fmt::format("{} is '{}'; accepted: none, text, json", name, text));
}

}  // namespace option
}  // namespace scrutineer::cli
