#include "cli/options/usage_fault.h"

#include <algorithm>
#include <string_view>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <CLI/CLI.hpp>

#include "model/user_text.h"

namespace scrutineer::cli {
namespace {

// CLI11's messages may have several lines; ours have one.
std::string one_line(std::string text) {
  const std::size_t newline = text.find('\n');
  if (newline != std::string::npos) text.resize(newline);
  return text;
}

std::vector<std::string> commands_of(const CLI::App& app) {
  std::vector<std::string> names;
  for (const CLI::App* command : app.get_subcommands({})) names.push_back(command->get_name());
  return names;
}

std::vector<std::string> positionals_of(const CLI::App& command, bool only_missing) {
  std::vector<std::string> names;
  for (const CLI::Option* option : command.get_options()) {
    if (!option->get_positional()) continue;
    if (only_missing && (!option->get_required() || option->count() > 0)) continue;
    names.push_back(option->get_single_name());
  }
  return names;
}

// Of the words that nothing took, an option is the cause: its value may have been left over too.
std::string unexpected(const CLI::App& command, const std::vector<std::string>& left) {
  const auto option = std::find_if(left.begin(), left.end(),
                                   [](const auto& word) { return word.starts_with('-'); });
  const std::string name = command.get_name();
  if (option == left.end()) {
    const std::vector<std::string> taken = positionals_of(command, false);
    return fmt::format("unexpected word '{}'; accepted: {} {} [OPTION ...]", left.front(), name,
                       fmt::join(taken, " "));
  }
  const std::string given = option->substr(0, option->find('='));
  std::vector<std::string> names;
  for (const CLI::Option* known : command.get_options()) {
    for (const std::string& one : known->get_lnames()) names.push_back("--" + one);
  }
  const std::vector<std::string_view> accepted(names.begin(), names.end());
  const std::string hint = did_you_mean(given, accepted);
  if (!hint.empty()) return fmt::format("unknown option '{}' of {}{}", given, name, hint);
  return fmt::format("unknown option '{}' of {}; accepted: {}", given, name,
                     fmt::join(names, ", "));
}

}  // namespace

std::string unknown_command(const CLI::App& app, const std::string& word) {
  const std::vector<std::string> names = commands_of(app);
  const std::vector<std::string_view> accepted(names.begin(), names.end());
  return fmt::format("unknown {} '{}'{}; accepted: {}",
                     word.starts_with('-') ? "option" : "command", word,
                     did_you_mean(word, accepted), fmt::join(names, ", "));
}

std::string usage_fault(const CLI::App& app, const std::vector<std::string>& words,
                        const CLI::ParseError& error) {
  const std::vector<CLI::App*> chosen = app.get_subcommands();
  if (words.empty()) {
    return fmt::format("a subcommand is required; accepted: {}", fmt::join(commands_of(app), ", "));
  }
  if (chosen.empty()) return unknown_command(app, words.front());
  const CLI::App& command = *chosen.front();
  const std::vector<std::string> left = command.remaining();
  if (!left.empty()) return unexpected(command, left);
  if (const auto before = app.remaining(); !before.empty()) {
    return unknown_command(app, before.front());
  }
  const std::vector<std::string> missing = positionals_of(command, true);
  const bool is_missing = dynamic_cast<const CLI::RequiredError*>(&error) != nullptr;
  if (!is_missing || missing.empty()) return one_line(error.what());
  return fmt::format("missing: {}; accepted: {} {} [OPTION ...]", fmt::join(missing, ", "),
                     command.get_name(), fmt::join(positionals_of(command, false), " "));
}

}  // namespace scrutineer::cli
