#include "cli/options/command_tree.h"

#include <CLI/CLI.hpp>

#include "cli/options/arguments.h"
#include "cli/options/kinds.h"

namespace scrutineer::cli {
namespace {

std::string first_line(const std::string& text) { return text.substr(0, text.find('\n')); }

OptionText option_text(const CLI::Option& option, const std::string& command) {
  OptionText text;
  text.is_positional = option.get_positional();
  text.name = text.is_positional ? option.get_single_name() : option.get_name(false, false);
  const std::size_t comma = text.name.find(',');
  if (comma != std::string::npos) text.name.erase(0, comma + 1);  // "-h,--help"
  text.sentence = first_line(option.get_description());
  text.takes_value = option.get_items_expected_max() > 0;
  const OptionKind kind = kind_of(text.name, command);
  text.words = kind.words;
  text.is_file = text.takes_value && kind.is_file();
  if (text.takes_value) text.value = kind.value.empty() ? "VALUE" : kind.value;
  return text;
}

CommandText command_text(const CLI::App& app, const std::string& name) {
  CommandText text{name, app.get_description(), app.get_footer(), {}};
  for (const CLI::Option* option : app.get_options()) {
    text.options.push_back(option_text(*option, name));
  }
  return text;
}

}  // namespace

std::vector<CommandText> command_tree() {
  std::vector<CommandText> tree;
  describe_program([&](const CLI::App& program) {
    tree.push_back(command_text(program, ""));
    for (const CLI::App* command : program.get_subcommands([](const CLI::App*) { return true; })) {
      tree.push_back(command_text(*command, command->get_name()));
    }
  });
  for (OptionText& option : tree.back().options) {  // of help
    if (option.name != "COMMAND") continue;
    for (const CommandText& command : tree) {
      if (!command.name.empty()) option.words.push_back(command.name);
    }
  }
  return tree;
}

}  // namespace scrutineer::cli
