#include "cli/options/arguments.h"
#include "cli/files/protocols.h"
#include "cli/options/quantities.h"

#include <fmt/format.h>
#include <CLI/CLI.hpp>

#include "cli/options/command.h"
#include "cli/options/kinds.h"
#include "cli/options/properties.h"
#include "cli/options/search.h"
#include "cli/options/target.h"
#include "cli/options/usage_fault.h"
#include "cli/system/errors.h"
#include "model/version.h"

namespace scrutineer::cli {
namespace {

constexpr const char* about =
    "Scrutineer watches every possible election: it checks a model of the rules exhaustively,\n"
    "over all interleavings of messages, timeouts, crashes and partitions.";

constexpr const char* examples = R"(
Examples:
  scrutineer check --trace found.json
  scrutineer list variants
  scrutineer help check    the options of a command

Exit status:
  0 holds   1 violated   2 incomplete (a limit)   3 expectation not met
  64 usage   65 bad configuration   70 internal error   74 output not written
  130, 143 after SIGINT, SIGTERM; the report is written first, unless a second signal follows
  after a second)";

constexpr const char* check_examples = R"(
Examples:
  scrutineer check --continue --trace found.json
  scrutineer check my.toml --json result.json --time-limit 10m
  scrutineer check --checkpoint job    and after any end: scrutineer resume job

On several machines: mpirun -n 8 scrutineer check ...; see docs/large-searches.md

Exit status: 0 holds, 1 violated, 2 incomplete, 3 expectation not met; others: scrutineer help)";

constexpr const char* list_examples = R"(
Examples:
  scrutineer list variants
  scrutineer list settings      what --set and a settings file take
  scrutineer list settings my-election.lua
  scrutineer list functions     what a protocol file may use)";

// The words of the options as they come, to be looked at after parsing.
struct RawCheck {
  std::vector<std::string> settings;
  std::string servers, max_term, another;
  PropertyWords properties;
  SearchWords search;
};

void add_check(CLI::App& app, CheckArguments& check, RawCheck& raw) {
  CLI::App* command = app.add_subcommand("check", "Check a variant, or a file of settings");
  command
      ->add_option("TARGET", check.target,
                   "name of a variant (see 'list variants'), a settings file *.toml, or a protocol "
                   "file *.lua (see 'init')")
      ->capture_default_str();
  command->add_option("--servers", raw.servers, "number of servers; as --set servers=N");
  command->add_option("--max-term", raw.max_term, "highest term; as --set max_term=T");
  command->add_option("--set", raw.settings, "a setting (see 'list settings'); repeatable")
      ->take_all()
      ->allow_extra_args(false);  // one value each, so that TARGET may follow
  declare_properties(*command, raw.properties);
  command
      ->add_option("--start", check.start,
                   "a trace file: search from its end on, with its settings; traces are told whole")
      ->excludes(command->get_option("TARGET"));
  command->add_option("--at", check.at,
                      "with --start: begin after this step, 0 for the initial state");
  command->add_flag("--dry-run", check.is_dry_run,
                    "run every function of a protocol on each local state, and search nothing");
  command->add_flag("--estimate", check.is_estimate,
                    "predict the states, memory and time of this check, within ten seconds");
  command->add_flag("--continue", check.continue_after_violation,
                    "go on after a violation, for the shortest one of each property");
  command->add_option("--another", raw.another,
                      "so many further shortest counterexamples, up to 9, that take other steps");
  declare_new_search(*command, check, raw.search);
  declare_search_options(*command, check, raw.search);
  command->footer(check_examples);
}

CheckArguments take_check(CheckArguments check, const RawCheck& raw) {
  check.settings = typed_settings(raw.servers, raw.max_term, raw.settings);
  check.properties = raw.properties.names();
  if (!raw.another.empty()) {
    check.others_max = parse_count_up_to(9, "--another", raw.another);
  }
  take_new_search(check, raw.search);
  if (check.target.empty()) throw UsageError("the name of the variant is empty");
  return check;
}

// With the examples of the protocol where it has any, and under the name of this program.
void suit_footer(CLI::App& command, std::string_view name) {
  constexpr std::string_view heading = "\nExamples:";
  std::string text = command.get_footer();
  if (const std::string_view own = default_examples(name); !own.empty()) {
    const std::size_t begin = text.find(heading) + heading.size();
    text.replace(begin, text.find("\n\n", begin) - begin, own);
  }
  constexpr std::string_view usual = "scrutineer";
  for (std::size_t at = text.find(usual); at != std::string::npos;) {
    text.replace(at, usual.size(), program_name());
    at = text.find(usual, at + program_name().size());
  }
  command.footer(text);
}

// Everything that there is to parse, and where its values go.
struct Program {
  /// `has_all`: else it has `check` alone. Small checks are many, and the options of all commands
  /// take a tenth of their time.
  explicit Program(bool has_all = true)
      : commands(has_all ? all_commands() : std::vector<std::unique_ptr<Command>>{}) {
    check.target = default_target();
    app.set_version_flag("--version", fmt::format("scrutineer {}", version));
    app.footer(examples);
    app.require_subcommand(1);
    add_check(app, check, raw);
    CLI::App* list_command = app.add_subcommand("list", "List what there is to choose from");
    list_command
        ->add_option("WHAT", list.what,
                     "models, variants, settings, properties, reductions, formats, or functions "
                     "(of protocol files)")
        ->check(CLI::IsMember({"models", "variants", "settings", "properties", "reductions",
                               "formats", "functions"}));
    list_command->add_option(
        "PROTOCOL", list.file,
        "a built-in one, or a protocol file *.lua; default: all that are built in");
    list_command->footer(list_examples);
    for (const auto& command : commands) declared.push_back(command->declare(app));
    app.add_subcommand("help", "Print this help, or that of a command")
        ->footer("\nExample:\n  scrutineer help check")
        ->add_option("COMMAND", help_topic, "the command; default: the program");
    suit_footer(app, "");
    for (CLI::App* command : app.get_subcommands({})) {
      label_options(*command);
      suit_footer(*command, command->get_name());
    }
    if (protocol_names().size() == 1) suit_the_only_protocol();
  }
  Program(const Program&) = delete;
  Program& operator=(const Program&) = delete;

  // Not every protocol has terms.
  void suit_the_only_protocol() {
    const bool has_terms = find_setting(protocols().front()->settings, "max_term") != nullptr;
    for (CLI::App* command : app.get_subcommands({})) {
      CLI::Option* const max_term = command->get_option_no_throw("--max-term");
      if (!has_terms && max_term != nullptr) command->remove_option(max_term);
    }
  }

  CLI::App app{about, program_name()};
  CheckArguments check;
  RawCheck raw;
  ListArguments list;
  std::string help_topic;
  std::vector<std::unique_ptr<Command>> commands;
  std::vector<CLI::App*> declared;  // by command
};

// The help of a command, or of the program where `name` is empty.
PrintArguments help_of(const CLI::App& app, const std::string& name) {
  if (name.empty()) return {Program().app.help()};  // one that has parsed tells its command's
  for (const CLI::App* command : app.get_subcommands({})) {
    if (command->get_name() == name) return {command->help(program_name())};
  }
  throw UsageError(unknown_command(app, name));
}

Arguments parsed(const std::vector<std::string>& words, bool has_all) {
  Program program(has_all);
  CLI::App& app = program.app;
  try {
    // CLI11 takes its words last first.
    app.parse(std::vector<std::string>(words.rbegin(), words.rend()));
  } catch (const CLI::CallForHelp&) {
    for (const CLI::App* command : app.get_subcommands()) {
      return PrintArguments{command->help(program_name())};
    }
    return PrintArguments{app.help()};
  } catch (const CLI::CallForVersion&) {
    return PrintArguments{fmt::format("scrutineer {}\n", version)};
  } catch (const CLI::ParseError& error) {
    if (!has_all) return parsed(words, true);  // what is wrong is told by all commands
    throw UsageError(usage_fault(app, words, error));
  }
  if (app.got_subcommand("help")) return help_of(app, program.help_topic);
  if (app.got_subcommand("list")) return program.list;
  for (std::size_t k = 0; k < program.commands.size(); ++k) {
    if (!program.declared[k]->parsed()) continue;
    refuse_empty_values(*program.declared[k]);
    return CommandCall{std::move(program.commands[k])};
  }
  refuse_empty_values(*app.get_subcommand("check"));
  return take_check(std::move(program.check), program.raw);
}

}  // namespace

Arguments parse_arguments(const std::vector<std::string>& words) {
  return parsed(words, words.empty() || words.front() != "check");
}

void describe_program(const std::function<void(const CLI::App&)>& look) { look(Program().app); }

}  // namespace scrutineer::cli
