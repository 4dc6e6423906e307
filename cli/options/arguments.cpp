#include "cli/options/arguments.h"

#include <algorithm>
#include <set>
#include <string_view>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <CLI/CLI.hpp>

#include "checks/subject/exit_status.h"
#include "cli/files/protocols.h"
#include "cli/system/errors.h"
#include "model/user_text.h"
#include "model/version.h"

namespace scrutineer::cli {
namespace {

// The library lists the options that one excludes by their addresses, so its help would vary.
struct SteadyFormatter final : CLI::Formatter {
  std::string make_option_opts(const CLI::Option* option) const override {
    std::string text = Formatter::make_option_opts(option);
    std::set<std::string> names;
    for (const CLI::Option* other : option->get_excludes()) names.insert(other->get_name());
    if (names.size() < 2) return text;
    return fmt::format("{}: {}", text.substr(0, text.rfind(':')), fmt::join(names, " "));
  }
};

constexpr CommandHelp program_help = {
    .name = "",
    .summary =
        "Scrutineer checks an election, in your own code or in a model, over all orders of\n"
        "messages, timeouts, crashes and partitions.",
    .examples = R"(
  {0} check --trace found.json
  {0} list variants
  {0} help check    the options of a command)",
    .ending = R"(
The manual is the folder docs/, in Scrutineer's source or installed in PREFIX/share/doc/scrutineer.
Begin with docs/votes.md. If a check is refused or does not end, see docs/verdicts.md.

Exit status:
  0 holds   1 violated   2 incomplete (a limit)   3 expectation not met
  64 usage   65 bad configuration   70 internal error   74 output not written
  130, 143 after SIGINT, SIGTERM; the report is written first, unless another signal arrives
  a second or more later)"};

constexpr const char* help_flag_text = "Print this help message and exit";
constexpr const char* version_flag_text = "Display program version information and exit";

// What --help and --version do.
class PrintCommand final : public Command {
 public:
  explicit PrintCommand(std::string text) : Command(program_help), text_(std::move(text)) {}

  [[nodiscard]] bool is_for_ranks() const override { return true; }

  int run(const Streams& streams) override {
    streams.out << text_;
    return exit_holds;
  }

 private:
  std::string text_;
};

// ---- Declaring the commands to CLI11, which no other file includes

std::string version_line() { return fmt::format("scrutineer {}", version); }

CLI::Option* add_variable(CLI::App& app, const BoundOption& bound) {
  if (const auto* const flag = std::get_if<bool*>(&bound.variable)) {
    return app.add_flag(bound.name, **flag, bound.help);
  }
  if (const auto* const text = std::get_if<std::string*>(&bound.variable)) {
    return app.add_option(bound.name, **text, bound.help);
  }
  CLI::Option* const list =
      app.add_option(bound.name, *std::get<std::vector<std::string>*>(bound.variable), bound.help);
  if (bound.is_positional()) return list;
  if (bound.row.rules.splits_at_commas) return list->delimiter(',');
  return list->take_all()->allow_extra_args(false);  // one value each, so that TARGET may follow
}

void declare_option(CLI::App& app, const BoundOption& bound) {
  const Option& row = bound.row;
  CLI::Option* const declared = add_variable(app, bound);
  declared->type_name(bound.is_positional() ? "" : row.value);
  if (!bound.is_positional()) declared->group(bound.is_hidden ? "" : row.group);
  if (row.rules.is_required) declared->required();
  if (row.rules.shows_default) declared->capture_default_str();
  if (row.rules.takes_only_choices) declared->check(CLI::IsMember(row.choices()));
  for (const char* other : row.rules.excludes) {
    if (other != nullptr) declared->excludes(app.get_option(other));
  }
  if (row.rules.excludes[1] != nullptr) app.formatter(std::make_shared<SteadyFormatter>());
}

void declare_commands(CLI::App& app, const Commands& commands) {
  app.set_help_flag("-h,--help", help_flag_text);
  app.set_version_flag("--version", version_line(), version_flag_text);
  app.require_subcommand(1);
  for (const auto& command : commands) {
    CLI::App* const declared = app.add_subcommand(command->help().name, command->help().summary);
    declared->group(command->group);
    for (const BoundOption& bound : command->bound_options()) declare_option(*declared, bound);
  }
}

// ---- Help

std::string footer_of(const CommandHelp& help) {
  const auto named = [](const char* text) {
    return fmt::format(fmt::runtime(text), program_name());
  };
  std::string examples(default_examples(help.name));
  if (examples.empty()) examples = named(help.examples);
  std::vector<std::string> parts = {help.notes + (help.more_notes ? help.more_notes() : ""),
                                    examples.empty() ? "" : "\nExamples:" + examples,
                                    named(help.ending)};
  std::erase(parts, "");
  return fmt::format("{}", fmt::join(parts, "\n"));
}

OptionText option_text(const BoundOption& bound) {
  const std::string value = bound.row.value;
  return {.name = bound.name.substr(0, bound.name.find(',')),
          .sentence = bound.help,
          .takes_value = !std::holds_alternative<bool*>(bound.variable),
          .value = value,
          .is_positional = bound.is_positional(),
          .words = bound.row.choices ? bound.row.choices() : Choices(),
          .is_file = value == "FILE" || value == "FOLDER"};
}

CommandText command_text(const CommandHelp& help) {
  return {help.name, help.summary, footer_of(help), {{"--help", help_flag_text}}};
}

// ---- Errors, in our own words

// CLI11's messages may have several lines; ours have one.
std::string one_line(std::string text) {
  const std::size_t newline = text.find('\n');
  if (newline != std::string::npos) text.resize(newline);
  return text;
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

// Blames an option among the leftover words first, because its value may be left over too.
std::string unexpected(const CLI::App& command, const std::vector<std::string>& left) {
  const auto option = std::find_if(left.begin(), left.end(),
                                   [](const auto& word) { return word.starts_with('-'); });
  const std::string& name = command.get_name();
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

std::string unknown_command(const std::string& word) {
  const std::vector<std::string> names = option::command_choices();
  const std::vector<std::string_view> accepted(names.begin(), names.end());
  return fmt::format("unknown {} '{}'{}; accepted: {}",
                     word.starts_with('-') ? "option" : "command", word,
                     did_you_mean(word, accepted), fmt::join(names, ", "));
}

// Describes the error in one line. `app` has parsed `words` up to `error`.
std::string usage_fault(const CLI::App& app, const std::vector<std::string>& words,
                        const CLI::ParseError& error) {
  const std::vector<CLI::App*> chosen = app.get_subcommands();
  if (words.empty()) {
    return fmt::format("a subcommand is required; accepted: {}",
                       fmt::join(option::command_choices(), ", "));
  }
  if (chosen.empty()) return unknown_command(words.front());
  const CLI::App& command = *chosen.front();
  const std::vector<std::string> left = command.remaining();
  if (!left.empty()) return unexpected(command, left);
  if (const auto before = app.remaining(); !before.empty()) {
    return unknown_command(before.front());
  }
  const std::vector<std::string> missing = positionals_of(command, true);
  const bool is_missing = dynamic_cast<const CLI::RequiredError*>(&error) != nullptr;
  if (!is_missing || missing.empty()) return one_line(error.what());
  return fmt::format("missing: {}; accepted: {} {} [OPTION ...]", fmt::join(missing, ", "),
                     command.get_name(), fmt::join(positionals_of(command, false), " "));
}

// An unset variable in a script leaves an empty value, which must not mean the default. Repeatable
// options report an empty value themselves.
void refuse_empty_values(const CLI::App& command) {
  for (const CLI::Option* option : command.get_options()) {
    if (option->get_positional() || option->get_expected_max() > 1) continue;
    const std::vector<std::string>& values = option->results();
    if (std::find(values.begin(), values.end(), "") == values.end()) continue;
    throw UsageError(fmt::format("{} is ''; accepted: a value", option->get_name()));
  }
}

// ---- Parsing

// Returns null for an error if `only_first`: its message may have to name the other commands.
std::unique_ptr<Command> parse_words(const std::vector<std::string>& words, bool only_first) {
  Commands commands = all_commands();
  if (only_first) {
    std::erase_if(commands, [&](const auto& one) { return one->help().name != words.front(); });
    if (commands.empty()) return nullptr;
  }
  CLI::App app(program_help.summary, program_name());
  declare_commands(app, commands);
  try {
    // CLI11 takes its words last first.
    app.parse(std::vector<std::string>(words.rbegin(), words.rend()));
  } catch (const CLI::CallForHelp&) {
    const std::vector<CLI::App*> chosen = app.get_subcommands();
    return std::make_unique<PrintCommand>(help_text(chosen.empty() ? "" : chosen[0]->get_name()));
  } catch (const CLI::CallForVersion&) {
    return std::make_unique<PrintCommand>(version_line() + "\n");
  } catch (const CLI::ParseError& error) {
    if (only_first) return nullptr;
    throw UsageError(usage_fault(app, words, error));
  }
  const CLI::App& chosen = *app.get_subcommands().front();
  refuse_empty_values(chosen);
  return std::move(*std::ranges::find_if(
      commands, [&](const auto& one) { return one->help().name == chosen.get_name(); }));
}

}  // namespace

std::unique_ptr<Command> parse_arguments(const std::vector<std::string>& words) {
  // Declaring all commands would take a tenth of the time of a small check.
  std::unique_ptr<Command> command = words.empty() ? nullptr : parse_words(words, true);
  if (!command) command = parse_words(words, false);
  command->command_line = {program_name()};
  command->command_line.insert(command->command_line.end(), words.begin(), words.end());
  command->prepare();
  return command;
}

std::string help_text(const std::string& name) {
  const Commands commands = all_commands();
  CLI::App app(program_help.summary, program_name());
  declare_commands(app, commands);
  if (name.empty()) return app.footer(footer_of(program_help))->help();
  for (const auto& command : commands) {
    if (command->help().name != name) continue;
    return app.get_subcommand(name)->footer(footer_of(command->help()))->help(program_name());
  }
  throw UsageError(unknown_command(name));
}

std::vector<CommandText> command_tree() {
  std::vector<CommandText> tree = {command_text(program_help)};
  tree.back().options.push_back({"--version", version_flag_text});
  for (const auto& command : all_commands()) {
    tree.push_back(command_text(command->help()));
    for (const BoundOption& bound : command->bound_options()) {
      if (!bound.is_hidden) tree.back().options.push_back(option_text(bound));
    }
  }
  return tree;
}

}  // namespace scrutineer::cli
