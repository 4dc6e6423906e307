#include "cli/options/kinds.h"

#include <algorithm>
#include <array>
#include <string_view>

#include <CLI/CLI.hpp>

#include "cli/files/protocols.h"
#include "traces/formats/format_list.h"

namespace scrutineer::cli {
namespace {

struct Row {
  std::string_view option, value, group;
};

constexpr const char* what_is_checked = "What is checked";
constexpr const char* effort = "Limits and resources";
constexpr const char* results = "Results";
constexpr const char* telling = "How a trace is told";

constexpr std::array option_rows = {
    Row{"--servers", "N", what_is_checked},
    Row{"--max-term", "N", what_is_checked},
    Row{"--set", "KEY=VALUE", what_is_checked},
    Row{"--property", "NAME", what_is_checked},
    Row{"--holds", "EXPR", what_is_checked},
    Row{"--reaches", "EXPR", what_is_checked},
    Row{"possible --within", "N", what_is_checked},
    Row{"--within", "EXPR", what_is_checked},
    Row{"--start", "FILE", what_is_checked},
    Row{"--at", "N", what_is_checked},
    Row{"--dry-run", "", what_is_checked},
    Row{"--estimate", "", effort},
    Row{"--again", "", what_is_checked},
    Row{"--fairness", "NAMES", what_is_checked},
    Row{"--continue", "", what_is_checked},
    Row{"--another", "N", what_is_checked},
    Row{"--reduction", "NAMES", what_is_checked},
    Row{"--no-reduction", "", what_is_checked},
    Row{"--no-sleep-sets", "", what_is_checked},
    Row{"--only", "PATTERN", what_is_checked},
    Row{"--by", "KEYS", what_is_checked},
    Row{"--threads", "N", effort},
    Row{"--jobs", "N", effort},
    Row{"--max-states", "N", effort},
    Row{"--max-memory", "SIZE", effort},
    Row{"--time-limit", "DURATION", effort},
    Row{"--deadline", "DURATION", effort},
    Row{"--spill", "FOLDER", effort},
    Row{"--checkpoint", "FOLDER", effort},
    Row{"--checkpoint-every", "DURATION", effort},
    Row{"--cache", "FOLDER", effort},
    Row{"--no-cache", "", effort},
    Row{"--seed", "N", effort},
    Row{"--walks", "N", effort},
    Row{"--depth", "N", effort},
    Row{"--json", "FILE", results},
    Row{"--trace", "FILE", results},
    Row{"--graph", "FILE", results},
    Row{"--graph-states", "N", results},
    Row{"--plot", "FILE", results},
    Row{"--follow", "", what_is_checked},
    Row{"--node-from", "REGEX", what_is_checked},
    Row{"--log-format", "NAME", what_is_checked},
    Row{"--variant", "NAME", what_is_checked},
    Row{"--junit", "FILE", results},
    Row{"--sarif", "FILE", results},
    Row{"--svg", "FILE", results},
    Row{"--mermaid", "FILE", results},
    Row{"--shiviz", "FILE", results},
    Row{"--markdown", "FILE", results},
    Row{"--html", "FOLDER", results},
    Row{"--baseline", "FILE", results},
    Row{"--update-baseline", "", results},
    Row{"--github", "", results},
    Row{"--strict", "", results},
    Row{"--allow", "NAME", results},
    Row{"--remarks", "", results},
    Row{"--progress", "KIND", results},
    Row{"--quiet", "", results},
    Row{"--show", "EXPR", telling},
    Row{"--format", "NAME", telling},
    Row{"--output", "FILE", telling},
    Row{"--full", "", telling},
    Row{"--outlook", "", telling},
    Row{"--server", "NAMES", telling},
    Row{"audit --from", "TIME", telling},
    Row{"audit --to", "TIME", telling},
    Row{"audit --html", "FILE", results},
    Row{"--from", "N", telling},
    Row{"--to", "N", telling},
    Row{"--step", "N", telling},
    Row{"--color", "WHEN", telling},
    Row{"--columns", "N", telling},
    Row{"--ascii", "", telling},
    Row{"TARGET", "FILE", ""},
    Row{"LOG", "FILE", ""},
    Row{"FILE", "FILE", ""},
    Row{"PROTOCOL", "FILE", ""},
    Row{"TRACE", "FILE", ""},
    Row{"FOLDER", "FOLDER", ""},
};

// Of all protocols, each once.
template <class List>
std::vector<std::string> names_in(const List& list) {
  std::vector<std::string> words;
  for (const Subject* protocol : protocols()) {
    for (const auto& text : list(*protocol)) {
      const bool is_known = std::find(words.begin(), words.end(), text.name) != words.end();
      if (!is_known) words.emplace_back(text.name);
    }
  }
  return words;
}

std::vector<std::string> words_of(const std::string& option) {
  using P = Subject;
  if (option == "TARGET") return names_in([](const P& p) { return p.variants; });
  if (option == "--property") {
    std::vector<std::string> names = names_in([](const P& p) { return p.properties; });
    const std::vector<std::string> questions = names_in([](const P& p) { return p.questions; });
    names.insert(names.end(), questions.begin(), questions.end());
    return names;
  }
  if (option == "--reduction") return names_in([](const P& p) { return p.reductions; });
  if (option == "--progress") return {"none", "text", "json"};
  if (option == "--color") return {"auto", "always", "never"};
  if (option == "SHELL") return {"bash", "zsh", "fish"};
  if (option == "WHAT") {
    return {"models", "variants", "settings", "properties", "reductions", "formats", "functions"};
  }
  std::vector<std::string> keys;
  if (option == "--format") {
    for (const TraceFormat& format : trace_formats()) keys.emplace_back(format.name);
  }
  if (option == "--fairness") {
    for (const AssumptionText& one : assumption_texts) keys.emplace_back(one.name);
  }
  if (option != "--set") return keys;
  for (const SettingWords& setting : setting_words()) keys.push_back(setting.key + "=");
  return keys;
}

// Without its words.
OptionKind label_of(const std::string& option, const std::string& command) {
  const auto find = [](const std::string& name) {
    return std::find_if(option_rows.begin(), option_rows.end(),
                        [&](const Row& one) { return one.option == name; });
  };
  const auto* const own = find(command + " " + option);
  const auto* const row = own == option_rows.end() ? find(option) : own;
  if (row == option_rows.end()) return {};
  return {std::string(row->value), std::string(row->group), {}};
}

}  // namespace

bool OptionKind::is_file() const { return value == "FILE" || value == "FOLDER"; }

OptionKind kind_of(const std::string& option, const std::string& command) {
  OptionKind kind = label_of(option, command);
  kind.words = words_of(option);
  return kind;
}

void label_options(CLI::App& command) {
  for (CLI::Option* option : command.get_options()) {
    if (option->get_positional()) {
      option->type_name("");
      continue;
    }
    if (option->get_lnames().empty()) continue;
    const OptionKind kind = label_of("--" + option->get_lnames().front(), command.get_name());
    const bool takes_value = option->get_items_expected_max() > 0;
    if (takes_value && !kind.value.empty()) option->type_name(kind.value);
    if (!kind.group.empty()) option->group(kind.group);
  }
}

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

}  // namespace scrutineer::cli
