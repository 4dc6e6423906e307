// `scrutineer manual` and `scrutineer help`: the program describes itself.
#include <cctype>
#include <ostream>
#include <sstream>

#include <fmt/format.h>

#include "checks/subject/exit_status.h"
#include "cli/commands/commands.h"
#include "cli/files/protocols.h"
#include "cli/options/arguments.h"
#include "model/version.h"

namespace scrutineer::cli {
namespace {

// Text for roff: a backslash, a hyphen that is a minus, and what would begin a request.
std::string roff(const std::string& text) {
  std::string result;
  for (const char c : text) {
    const bool begins_line = result.empty() || result.back() == '\n';
    if (begins_line && (c == '.' || c == '\'')) result += "\\&";
    if (c == '\\') {
      result += "\\e";
    } else if (c == '-') {
      result += "\\-";
    } else {
      result += c;
    }
  }
  return result;
}

std::string option_entry(const OptionText& option) {
  const bool is_told = option.takes_value && !option.is_positional;
  const std::string value = is_told ? fmt::format(" \\fI{}\\fR", option.value) : "";
  std::string text =
      fmt::format(".TP\n\\fB{}\\fR{}\n{}\n", roff(option.name), value, roff(option.sentence));
  if (!option.words.empty()) {
    text += ".br\nOne of:";
    for (const std::string& word : option.words) text += " " + roff(word);
    text += ".\n";
  }
  return text;
}

// Examples and exit statuses, as they are laid out.
std::string footer_block(const std::string& footer) {
  std::istringstream lines(footer);
  std::string text;
  for (std::string line; std::getline(lines, line);) {
    if (text.empty() && line.empty()) continue;
    text += roff(line) + "\n";
  }
  return text.empty() ? "" : ".PP\n.nf\n" + text + ".fi\n";
}

// The page is in the language of man(7).
std::string manual_page() {
  const std::vector<CommandText> tree = command_tree();
  const std::string program = roff(program_name());
  std::string title = program;
  for (char& c : title) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  std::string text = fmt::format(
      ".TH {} 1 \"\" \"scrutineer {}\" \"User Commands\"\n.SH NAME\n"
      "{} \\- check an election exhaustively\n.SH SYNOPSIS\n",
      title, roff(std::string(version)), program);
  for (const CommandText& command : tree) {
    if (command.name.empty()) continue;
    text += fmt::format(".B {} {}\n[\\fIOPTION\\fR ...]", program, roff(command.name));
    for (const OptionText& option : command.options) {
      if (option.is_positional) text += fmt::format(" \\fI{}\\fR", roff(option.name));
    }
    text += "\n.br\n";
  }
  text += fmt::format(".SH DESCRIPTION\n{}\n", roff(tree.front().sentence));
  text += ".SH COMMANDS\n";
  for (const CommandText& command : tree) {
    if (command.name.empty()) continue;
    text += fmt::format(".SS {}\n{}.\n", roff(command.name), roff(command.sentence));
    for (const OptionText& option : command.options) text += option_entry(option);
    text += footer_block(command.footer);
  }
  return text + ".SH EXAMPLES AND EXIT STATUS\n" + footer_block(tree.front().footer);
}

constexpr CommandHelp manual_help = {
    .name = "manual", .summary = "Print the manual page, for man", .examples = R"(
  {0} manual > {0}.1 && man ./{0}.1)"};

class ManualCommand : public Command {
 public:
  ManualCommand() : Command(manual_help) {}

  int run(const Streams& streams) override {
    streams.out << manual_page();
    return exit_holds;
  }
};

constexpr CommandHelp help_help = {
    .name = "help", .summary = "Print this help, or the help of a command", .examples = R"(
  {0} help check)"};

class HelpCommand final : public Command {
 public:
  HelpCommand() : Command(help_help) { add(option::command_name, &name_); }

  [[nodiscard]] bool is_for_ranks() const override { return true; }

  int run(const Streams& streams) override {
    streams.out << help_text(name_);
    return exit_holds;
  }

 private:
  std::string name_;
};

}  // namespace

std::unique_ptr<Command> make_manual_command() { return std::make_unique<ManualCommand>(); }

std::unique_ptr<Command> make_help_command() { return std::make_unique<HelpCommand>(); }

}  // namespace scrutineer::cli
