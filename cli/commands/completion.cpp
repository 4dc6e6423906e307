// `scrutineer completion`: scripts that teach bash, zsh and fish the commands and options.
#include <ostream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/subject/exit_status.h"
#include "cli/commands/commands.h"
#include "cli/files/protocols.h"
#include "cli/options/arguments.h"
#include "cli/options/table.h"

namespace scrutineer::cli {
namespace {

// In single quotes of a shell; `also` are characters that get a backslash before them.
std::string in_quotes(const std::string& text, const std::string& also = "") {
  std::string result = "'";
  for (const char c : text) {
    if (c == '\'') {
      result += "'\\''";
    } else {
      if (also.find(c) != std::string::npos) result += '\\';
      result += c;
    }
  }
  return result + "'";
}

// With "network=duplicating" beside "network=", for shells that take it for one word.
std::vector<std::string> with_values(const OptionText& option) {
  std::vector<std::string> words = option.words;
  if (option.name != "--set") return words;
  for (const SettingWords& setting : setting_words()) {
    for (const std::string& value : setting.values) words.push_back(setting.key + "=" + value);
  }
  return words;
}

// ---- bash

// The case of one command: what an option's value may be, else options, else positionals.
std::string bash_command(const CommandText& command) {
  std::vector<std::string> options;
  std::string values;
  std::string positional_words;
  bool takes_files = false;
  for (const OptionText& option : command.options) {
    if (option.is_positional) {
      positional_words += fmt::format(" {}", fmt::join(option.words, " "));
      takes_files |= option.is_file;
      continue;
    }
    options.push_back(option.name);
    if (!option.takes_value) continue;
    const std::string files = option.is_file ? "_scrutineer_files" : ":";
    values += fmt::format("        {}) _scrutineer_words {}; {}; return ;;\n", option.name,
                          in_quotes(fmt::format("{}", fmt::join(option.words, " "))), files);
  }
  return fmt::format(
      "    {})\n      case $previous in\n{}      esac\n"
      "      if [[ $current == -* ]]; then _scrutineer_words {}\n"
      "      else _scrutineer_words {}; {}; fi ;;\n",
      command.name, values, in_quotes(fmt::format("{}", fmt::join(options, " "))),
      in_quotes(positional_words), takes_files ? "_scrutineer_files" : ":");
}

// The values of the settings, each by its key; bash takes "network=dup" for three words.
std::string bash_settings() {
  std::string text;
  for (const SettingWords& setting : setting_words()) {
    if (setting.values.empty()) continue;
    text += fmt::format("      {}) _scrutineer_words {}; return ;;\n", setting.key,
                        in_quotes(fmt::format("{}", fmt::join(setting.values, " "))));
  }
  return text;
}

std::string bash_script(const std::vector<CommandText>& tree) {
  std::string cases;
  for (const CommandText& command : tree) {
    if (!command.name.empty()) cases += bash_command(command);
  }
  return fmt::format(
      "# bash completion for {3}\n"
      "_scrutineer_words() {{ COMPREPLY+=($(compgen -W \"$1\" -- \"$current\")); }}\n"
      "_scrutineer_files() {{ COMPREPLY+=($(compgen -f -- \"$current\")); }}\n"
      "_{3}() {{\n"
      "  local current=${{COMP_WORDS[COMP_CWORD]}} previous=${{COMP_WORDS[COMP_CWORD-1]}}\n"
      "  COMPREPLY=()\n"
      "  local key=\n"
      "  if [[ $current == = ]]; then key=$previous current=\n"
      "  elif [[ $previous == = ]]; then key=${{COMP_WORDS[COMP_CWORD-2]}}; fi\n"
      "  if [[ $key == --* ]]; then previous=$key\n"
      "  elif [[ $key ]]; then\n    case $key in\n{0}    esac\n    return\n  fi\n"
      "  if ((COMP_CWORD == 1)); then\n    _scrutineer_words {1}\n    return\n  fi\n"
      "  case ${{COMP_WORDS[1]}} in\n{2}  esac\n"
      "  if [[ ${{COMPREPLY[0]-}} == *= ]] && type compopt >/dev/null 2>&1; then\n"
      "    compopt -o nospace 2>/dev/null\n  fi\n"
      "  return 0\n}}\n"
      "complete -o filenames -F _{3} {3}\n",
      bash_settings(),
      in_quotes(fmt::format("{} --help --version", fmt::join(option::command_choices(), " "))),
      cases, program_name());
}

// ---- zsh

std::string zsh_action(const OptionText& option) {
  if (option.words.empty()) return option.is_file ? "_files" : " ";
  const std::string words = fmt::format("({})", fmt::join(with_values(option), " "));
  return option.is_file ? fmt::format("_alternative \"files:file:_files\" \"words:word:{}\"", words)
                        : words;
}

std::string zsh_command(const CommandText& command) {
  std::string text = fmt::format("    {})\n      _arguments", command.name);
  for (const OptionText& option : command.options) {
    // Brackets and colons mean something to _arguments.
    const std::string sentence = in_quotes(option.sentence, "[]:\\");
    const std::string plain = sentence.substr(1, sentence.size() - 2);
    if (option.is_positional) {
      text += fmt::format(" \\\n        '*:{}:{}'", option.name, zsh_action(option));
    } else if (option.takes_value) {
      text +=
          fmt::format(" \\\n        '*{}[{}]:value:{}'", option.name, plain, zsh_action(option));
    } else {
      text += fmt::format(" \\\n        '{}[{}]'", option.name, plain);
    }
  }
  return text + " ;;\n";
}

std::string zsh_script(const std::vector<CommandText>& tree) {
  std::string commands;
  std::string cases;
  for (const CommandText& command : tree) {
    if (command.name.empty()) continue;
    commands +=
        fmt::format("    {}\n", in_quotes(fmt::format("{}:{}", command.name, command.sentence)));
    cases += zsh_command(command);
  }
  return fmt::format(
      "#compdef {2}\n"
      "_{2}() {{\n  local -a commands=(\n{0}  )\n"
      "  if ((CURRENT == 2)); then\n    _describe command commands\n    return\n  fi\n"
      "  local command=$words[2]\n  shift words\n  ((CURRENT--))\n"
      "  case $command in\n{1}  esac\n}}\n"
      "if [[ $funcstack[1] == _{2} ]]; then _{2} \"$@\"\n"
      "else compdef _{2} {2}; fi\n",
      commands, cases, program_name());
}

// ---- fish

std::string fish_script(const std::vector<CommandText>& tree) {
  std::string text = fmt::format("# fish completion for {0}\ncomplete -c {0} -f\n", program_name());
  for (const CommandText& command : tree) {
    if (command.name.empty()) continue;
    text += fmt::format("complete -c {} -n __fish_use_subcommand -a {} -d {}\n", program_name(),
                        command.name, in_quotes(command.sentence, "\\"));
    const std::string seen = in_quotes("__fish_seen_subcommand_from " + command.name);
    for (const OptionText& option : command.options) {
      const std::string words =
          option.words.empty()
              ? ""
              : fmt::format(" -a {}",
                            in_quotes(fmt::format("{}", fmt::join(with_values(option), " "))));
      const std::string files = option.is_file ? " -F" : "";
      if (option.is_positional) {
        if (!words.empty() || option.is_file) {
          text += fmt::format("complete -c {} -n {}{}{}\n", program_name(), seen, files, words);
        }
        continue;
      }
      text += fmt::format("complete -c {} -n {} -l {}{}{}{} -d {}\n", program_name(), seen,
                          option.name.substr(2), option.takes_value ? " -r" : "", files, words,
                          in_quotes(option.sentence, "\\"));
    }
  }
  return text;
}

std::string completion_script(const std::string& shell) {
  const std::vector<CommandText> tree = command_tree();
  if (shell == "zsh") return zsh_script(tree);
  return shell == "fish" ? fish_script(tree) : bash_script(tree);
}

constexpr CommandHelp completion_help = {
    .name = "completion", .summary = "Print a completion script for a shell", .examples = R"(
  {0} completion bash > ~/.local/share/bash-completion/completions/{0}
  {0} completion fish > ~/.config/fish/completions/{0}.fish)"};

class CompletionCommand : public Command {
 public:
  CompletionCommand() : Command(completion_help) { add(option::shell, &shell_); }

  int run(const Streams& streams) override {
    streams.out << completion_script(shell_);
    return exit_holds;
  }

 private:
  std::string shell_;
};

}  // namespace

std::unique_ptr<Command> make_completion_command() { return std::make_unique<CompletionCommand>(); }

}  // namespace scrutineer::cli
