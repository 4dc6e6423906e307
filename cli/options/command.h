// A command of the program. Its constructor binds rows of the table of options to its members, the
// parser fills them, and `run` does the work.
//
// A new command is one file in `cli/commands/` and one line in the list of `commands.h`.
#pragma once

#include <algorithm>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "cli/options/table.h"
#include "cli/system/errors.h"
#include "cli/system/streams.h"

namespace scrutineer::cli {

/// What --help says about a command, apart from its options. Each line of the three longer texts
/// follows a newline. In `examples` and `ending`, {0} is the name of the program.
struct CommandHelp {
  const char* name;
  const char* summary;
  const char* notes = "";
  std::string (*more_notes)() = nullptr;  // notes that come from a table
  const char* examples = "";              // shown unless the default protocol has its own
  const char* ending = "";                // usually the exit statuses
};

/// An option of one command, and the variable that receives it.
struct BoundOption {
  using Variable = std::variant<bool*, std::string*, std::vector<std::string>*>;

  Option row;
  std::string name;
  std::string help;
  Variable variable;
  std::string text = {};  // for a parsed option: what the user typed
  std::function<void(const std::string&)> parse = {};
  bool is_hidden = false;

  [[nodiscard]] bool is_positional() const { return !name.starts_with('-'); }
};

class Command {
 public:
  explicit Command(const CommandHelp& help) : help_(help) {}
  Command(const Command&) = delete;
  Command& operator=(const Command&) = delete;
  virtual ~Command() = default;

  /// Takes an option. The variable's type says whether it is a flag, has one value, or is
  /// repeatable. `own_help` replaces the row's text.
  BoundOption& add(const Option& row, BoundOption::Variable variable, std::string own_help = {}) {
    if (own_help.empty()) own_help = row.help;
    return bound_.emplace_back(BoundOption{row, row.name, std::move(own_help), variable});
  }

  /// Takes an option that has a parser. `parse_values` sets the variable if the user typed it.
  template <class T, class Variable>
  BoundOption& add(const ParsedOption<T>& parsed, Variable* variable, std::string own_help = {}) {
    BoundOption& bound = add(parsed.row, BoundOption::Variable(), std::move(own_help));
    bound.variable = &bound.text;
    bound.parse = [&parsed, variable](const std::string& text) {
      *variable = parsed.parse(parsed.row.name, text);
    };
    return bound;
  }

  /// Leaves an option out of help and completion. It is still parsed, so a refusal can say why.
  void hide(const std::string& name) {
    for (BoundOption& one : bound_) {
      if (one.name == name) one.is_hidden = true;
    }
  }

  /// Runs the parsers of the options that the user typed. Throws UsageError.
  void parse_values() {
    for (const BoundOption& one : bound_) {
      if (!one.text.empty()) one.parse(one.text);
    }
  }

  /// The same, but it leaves a faulty value for `parse_values` to report.
  void parse_sound_values() {
    try {
      parse_values();
    } catch (const UsageError&) {
    }
  }

  template <class T>
  [[nodiscard]] bool was_typed(const ParsedOption<T>& parsed) const {
    return std::ranges::any_of(bound_, [&](const BoundOption& one) {
      return one.name == parsed.row.name && !one.text.empty();
    });
  }

  /// Whether the user has left the lines of progress on, and as text.
  [[nodiscard]] bool wants_progress() const {
    return std::ranges::none_of(bound_, [](const BoundOption& one) {
      if (one.name == option::quiet.name) return *std::get<bool*>(one.variable);
      return one.name == option::progress.row.name && !one.text.empty() && one.text != "text";
    });
  }

  [[nodiscard]] const CommandHelp& help() const { return help_; }
  [[nodiscard]] const std::deque<BoundOption>& bound_options() const { return bound_; }

  /// Whether it may run in a job of several ranks.
  [[nodiscard]] virtual bool is_for_ranks() const { return false; }

  /// Whether it may use the whole machine, so that nobody wants it repeated on every rank.
  [[nodiscard]] virtual bool is_search() const { return false; }

  /// Finishes the parsing, before `run`. Throws UsageError. A command that must read a file first
  /// overrides it, and calls `parse_values` in `run`.
  virtual void prepare() { parse_values(); }

  /// Does the work and returns the exit status. `run.cpp` turns exceptions into exit statuses.
  virtual int run(const Streams& streams) = 0;

  /// The command line that has made it, with the name of the program first.
  std::vector<std::string> command_line;
  /// Its heading in --help.
  const char* group = "";

 private:
  const CommandHelp& help_;
  std::deque<BoundOption> bound_;  // a deque, because `variable` may point into its own element
};

using Commands = std::vector<std::unique_ptr<Command>>;

/// Returns one object of each command, in the order of --help.
[[nodiscard]] Commands all_commands();

}  // namespace scrutineer::cli
