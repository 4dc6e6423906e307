#include "cli/commands/explore.h"

#include <istream>
#include <optional>
#include <ostream>
#include <utility>

#include <fmt/format.h>
#include <CLI/CLI.hpp>

#include "checks/subject/outcome.h"
#include "cli/files/protocols.h"
#include "cli/files/trace_source.h"
#include "cli/options/target.h"
#include "cli/system/errors.h"
#include "cli/terminal/explore_session.h"
#include "cli/terminal/line_editor.h"
#include "model/user_text.h"
#include "traces/replay/replay.h"
#include "traces/replay/trace_file.h"
#include "traces/text/decoding.h"

namespace scrutineer::cli {
namespace {

constexpr const char* explore_examples = R"(
Type help for the commands; Tab completes, the arrows go back, Ctrl-C empties the line.
Commands may come through a pipe; the end of input ends it.

Examples:
  scrutineer explore found.json
  scrutineer explore --start found.json --at 1

Exit status: 0 however it went; 64, 65 if it could not begin)";

// A line without its end; false at the end of input. Of a line that nobody types the rest is left
// out, and `is_cut` says so; after a line that no text has, nothing more is read.
bool read_line(TextDecoder& in, std::string& line, bool& is_cut) {
  constexpr std::size_t length_max = 4096;
  constexpr std::size_t bytes_max = std::size_t{1} << 24U;
  line.clear();
  std::size_t bytes = 0;
  char c = '\0';
  while (bytes < bytes_max && in.read(&c, 1) == 1 && c != '\n') {
    if (++bytes <= length_max) line += c;
  }
  if (bytes == bytes_max) in = TextDecoder([](char*, std::size_t) { return std::size_t{0}; });
  is_cut = bytes > length_max;
  return bytes > 0 || c == '\n';
}

// A faulty trace is explored up to its fault; what the file says of itself is no hindrance.
Exploration replayable_part(const std::string& name, const TraceFile& trace,
                            const Streams& streams) {
  const auto warn = [&](const std::string& text) {
    streams.err << fmt::format("scrutineer: {}: {}\n", printable(shown_name(name)),
                               printable(text));
  };
  const Replay replay = scrutineer::replay(trace, false);
  if (replay.fault && replay.fault->kind == ReplayFaultKind::initial_state) {
    throw ConfigurationError(fmt::format("{}: {}", shown_name(name), replay.fault->text));
  }
  for (const Contradiction& one : trace.contradictions) warn(one.text);
  if (!replay.fault) return {trace, trace.length()};
  warn(replay.fault->text);
  if (!replay.fault->step) return {trace, trace.length()};
  warn(fmt::format("the steps from {} on are left out", *replay.fault->step));
  return {trace, *replay.fault->step - 1};
}

class ExploreCommand : public Command {
 public:
  CLI::App* declare(CLI::App& program) override {
    CLI::App* command =
        program.add_subcommand("explore", "Step through the model, choosing each action");
    command
        ->add_option("TARGET", target_,
                     "a variant, a settings file *.toml, or a trace file *.json to begin with")
        ->capture_default_str();
    command->add_option("--servers", servers_, "number of servers; as --set servers=N");
    command->add_option("--max-term", max_term_, "highest term; as --set max_term=T");
    command->add_option("--set", set_, "a setting (see 'list settings'); repeatable")
        ->take_all()
        ->allow_extra_args(false);
    command->add_option("--property", property_,
                        "which trace of a result of check --json to begin with");
    command->add_option("--start", start_, "a trace file: begin at its end, under its settings")
        ->excludes(command->get_option("TARGET"));
    command->add_option("--at", at_,
                        "with --start: begin after this step, 0 for the initial state");
    command->footer(explore_examples);
    return command;
  }

  int run(const Streams& streams) override {
    Exploration exploration = beginning(streams);
    ExploreSession session(exploration, streams.out);
    session.greet();
    if (streams.is_in_terminal && streams.out_terminal.is_terminal) {
      converse(session, streams);
      return exit_holds;
    }
    std::string line;
    bool is_cut = false;
    // It takes one line at a time, because the writer of a pipe may wait for the answer.
    TextDecoder in([&](char* to, std::size_t size) {
      std::size_t count = 0;
      while (count < size && streams.in->get(to[count]) && to[count++] != '\n') continue;
      return count;
    });
    while (streams.in != nullptr && streams.out) {
      if (streams.is_in_terminal) streams.out << "> " << std::flush;
      if (!read_line(in, line, is_cut)) {
        if (streams.is_in_terminal) streams.out << "\n";
        break;
      }
      if (is_cut) {
        streams.out << "? the line is longer than any command\n";
      } else if (!session.obey(line)) {
        break;
      }
    }
    return exit_holds;
  }

 private:
  static void converse(ExploreSession& session, const Streams& streams) {
    LineEditor editor([&] { return session.offers(); });
    while (streams.out << std::flush) {
      const std::optional<std::string> line = editor.read();
      if (!line) streams.out << "\n";
      if (!line || !session.obey(*line)) break;
    }
  }

  [[noreturn]] static void refuse_standard_input() {
    throw UsageError("a trace on standard input cannot be explored; commands come from there");
  }

  static Exploration explored(const Check& check) {
    const Subject& protocol = *check.protocol;
    return {protocol.first_trace(check.variant, check.description, check.settings),
            protocol.start().size()};
  }

  [[nodiscard]] Exploration beginning(const Streams& streams) const {
    const TypedSettings settings = typed_settings(servers_, max_term_, set_);
    if (start_.empty() && !at_.empty()) throw UsageError("--at goes with --start");
    if (!start_.empty()) {
      if (start_ == "-") refuse_standard_input();
      if (!property_.empty()) throw UsageError("--property goes with a trace as TARGET");
      return explored(check_from(start_, at_, settings, streams));
    }
    if (target_ == "-") refuse_standard_input();
    if (is_trace_name(target_)) {
      if (settings.empty()) {
        return replayable_part(target_, read_trace(target_, property_, streams), streams);
      }
      throw UsageError(fmt::format("{} cannot be set; {} has its own settings",
                                   settings.front().first, target_));
    }
    if (!property_.empty()) throw UsageError("--property goes with a trace");
    return explored(check_of_target(target_, settings));
  }

  std::string target_ = default_target();
  std::string servers_;
  std::string max_term_;
  std::vector<std::string> set_;
  std::string property_;
  std::string start_, at_;
};

}  // namespace

std::unique_ptr<Command> make_explore_command() { return std::make_unique<ExploreCommand>(); }

}  // namespace scrutineer::cli
