// `scrutineer explore`: the user steps through the model.
#include <array>
#include <charconv>
#include <filesystem>
#include <functional>
#include <istream>
#include <optional>
#include <ostream>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/check.h"
#include "checks/subject/exit_status.h"
#include "checks/subject/outcome.h"
#include "cli/commands/commands.h"
#include "cli/files/output.h"
#include "cli/files/protocols.h"
#include "cli/files/trace_source.h"
#include "cli/options/target.h"
#include "cli/system/errors.h"
#include "cli/terminal/line_editor.h"
#include "model/kit/actions.h"
#include "model/kit/condition.h"
#include "model/user_text.h"
#include "traces/replay/exploration.h"
#include "traces/replay/replay.h"
#include "traces/replay/trace_file.h"
#include "traces/text/amounts.h"
#include "traces/text/decoding.h"

namespace scrutineer::cli {
namespace {

// ---- The session: a line in, its answer out

// One line at a time. An answer goes to `out`, whether it is a state or what is wrong with the
// line: a conversation reads in one piece.
class ExploreSession {
 public:
  // All must outlive it.
  ExploreSession(const Subject& subject, Exploration& exploration, std::ostream& out)
      : subject_(subject), exploration_(exploration), out_(out) {}

  // Says what is explored, and shows the state with its actions.
  void greet();

  // Carries out a line; false after `quit`. Wrong input is answered and changes nothing.
  bool obey(const std::string& line);

  // What can be typed here: the enabled actions, and the commands.
  [[nodiscard]] std::vector<std::string> offers() const;

 private:
  struct Verb;
  static std::span<const Verb> verbs();
  void obey_words(const std::string& line, std::string_view verb, const std::string& rest);

  void choose(std::size_t number);
  void take(const std::string& words);
  void back(const std::string& rest);
  void next(const std::string& rest);
  void go_to(const std::string& rest);
  void until(const std::string& expression);
  void save(const std::string& path, bool may_replace);
  void why_not(const std::string& words);
  void show_here();
  void show_state();
  void show_actions();
  void show_diff();
  void show_properties();
  void show_history();
  void show_help();

  const Subject& subject_;
  Exploration& exploration_;
  std::ostream& out_;
  bool has_quit_ = false;
};

// What is wrong with a line.
class Refusal : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

std::string trimmed(const std::string& text) {
  constexpr const char* blanks = " \t\r";
  const std::size_t begin = text.find_first_not_of(blanks);
  if (begin == std::string::npos) return "";
  return text.substr(begin, text.find_last_not_of(blanks) + 1 - begin);
}

std::optional<std::size_t> number_in(const std::string& text) {
  std::size_t number = 0;
  const char* const text_end = text.data() + text.size();
  const auto [end, error] = std::from_chars(text.data(), text_end, number);
  if (error != std::errc{} || end != text_end) return std::nullopt;
  return number;
}

// A count of steps, 1 if none is given.
std::size_t steps_in(std::string_view verb, const std::string& rest, std::size_t max) {
  const auto number = rest.empty() ? std::size_t{1} : number_in(rest);
  if (max == 0) throw Refusal(fmt::format("there is no step to go {}", verb));
  if (number && *number >= 1 && *number <= max) return *number;
  throw Refusal(fmt::format("{} '{}'; accepted: {} [N], N from 1 to {}", verb, rest, verb, max));
}

std::string standing_text(const PropertyStanding& one) {
  switch (one.standing) {
    case Standing::holds: return "holds so far";
    case Standing::open: return "no witness so far";
    case Standing::violated: return fmt::format("violated at step {}", *one.decided_at);
    case Standing::witnessed: break;
  }
  return fmt::format("witnessed at step {}", *one.decided_at);
}

CheckOutcome search_from(const Subject& from, const Settings& values,
                         const std::string& expression) {
  const std::vector<std::string> question = {"reaches: " + expression};
  Check check{&from.asking(question), "", "", {}};
  check.settings = moved_to(check.protocol->settings, values);
  check.properties = check.protocol->choose(check.settings, question);
  plan_reductions(check);
  CheckOptions options;
  options.search.limits.states_max = 2'000'000;  // some seconds
  return run_searches(check, options);
}

// Goes to the next state in which the expression is true of some nodes: along the history if such a
// state lies ahead, else by a shortest way. If it stays, it returns why. Throws kit::RuleFault.
std::optional<std::string> go_until(const Subject& subject, Exploration& walk,
                                    const std::string& expression) {
  const std::size_t here = walk.position();
  StartPoint start{"here", actions_of(walk.trace().path)};
  const auto readings = walk.model().evaluate({&expression, 1}, start.actions);
  for (std::size_t k = here; k < readings.size(); ++k) {
    if (!readings[k].front().is_true) continue;
    if (k == here) return "it is true here";
    walk.go_to(k);
    return std::nullopt;
  }
  start.actions.resize(here);
  const CheckOutcome found =
      search_from(subject.starting(start), walk.model().settings, expression);
  const std::optional<Trace>& trace = found.properties.front().trace;
  if (!trace) {
    return found.stop == StopReason::exhausted
               ? "no such state can follow within these bounds"
               : fmt::format("no such state among the first {} that can follow",
                             count_text(found.distinct));
  }
  for (std::size_t k = here; k < trace->steps.size(); ++k) {
    (void)walk.take(trace->steps[k].first.text);
  }
  return std::nullopt;
}

struct ExploreSession::Verb {
  std::string_view name;
  std::string_view form;
  std::string_view sentence;
  bool has_argument;
  void (*run)(ExploreSession&, const std::string& rest);
};

std::span<const ExploreSession::Verb> ExploreSession::verbs() {
  using S = ExploreSession;
  using Words = const std::string&;
  static constexpr std::array<Verb, 15> all = {{
      {"state", "state", "show the state again", false, [](S& s, Words) { s.show_state(); }},
      {"actions", "actions", "list the enabled actions with their numbers", false,
       [](S& s, Words) { s.show_actions(); }},
      {"back", "back [N]", "go back one step, or N steps", true,
       [](S& s, Words rest) { s.back(rest); }},
      {"next", "next [N]", "go forward in the history by one step, or N steps", true,
       [](S& s, Words rest) { s.next(rest); }},
      {"goto", "goto K", "go to the state after step K; 0 is the initial state", true,
       [](S& s, Words rest) { s.go_to(rest); }},
      {"until", "until EXPR",
       "go to where EXPR is true: along the history, or else by a shortest path", true,
       [](S& s, Words rest) { s.until(rest); }},
      {"diff", "diff", "show what the last step changed", false,
       [](S& s, Words) { s.show_diff(); }},
      {"properties", "properties", "show which properties hold up to here", false,
       [](S& s, Words) { s.show_properties(); }},
      {"history", "history", "list the steps; > marks where you are", false,
       [](S& s, Words) { s.show_history(); }},
      {"why-not", "why-not ACTION", "show each condition of an action with its value here", true,
       [](S& s, Words rest) { s.why_not(rest); }},
      {"save", "save FILE", "write the steps up to here to a new trace file", true,
       [](S& s, Words rest) { s.save(rest, false); }},
      {"save!", "save! FILE", "like save, but replace the file if it exists", true,
       [](S& s, Words rest) { s.save(rest, true); }},
      {"help", "help", "show this list", false, [](S& s, Words) { s.show_help(); }},
      {"quit", "quit", "end the session; the end of input does too", false,
       [](S& s, Words) { s.has_quit_ = true; }},
      {"exit", "exit", "same as quit", false, [](S& s, Words) { s.has_quit_ = true; }},
  }};
  return all;
}

void ExploreSession::greet() {
  const TraceFile& trace = exploration_.trace();
  out_ << printable(trace.variant)
       << (trace.description.empty() ? "" : ": " + printable(trace.description)) << "\n  "
       << subject_.bounds_text(trace.model->settings) << "\n";
  show_here();
}

bool ExploreSession::obey(const std::string& line) {
  const std::string text = trimmed(line);
  const std::size_t verb_end = std::min(text.find_first_of(" \t"), text.size());
  if (text.empty()) return true;
  try {
    obey_words(text, std::string_view(text).substr(0, verb_end), trimmed(text.substr(verb_end)));
  } catch (const Refusal& refusal) {
    out_ << "? " << printable(refusal.what()) << "\n";
  } catch (const kit::UnreadableAction& error) {
    out_ << "? " << printable(error.what()) << "\n";
  } catch (const kit::RuleFault& error) {
    out_ << "? " << printable(error.what()) << "\n";
  } catch (const SettingError& error) {
    out_ << "? " << printable(error.what()) << "\n";
  } catch (const ConfigurationError& error) {
    out_ << "? " << printable(error.what()) << "\n";
  } catch (const OutputError& error) {
    out_ << "? " << printable(error.what()) << "\n";
  }
  return !has_quit_;
}

std::vector<std::string> ExploreSession::offers() const {
  std::vector<std::string> all;
  for (const Exploration::Offer& one : exploration_.enabled()) all.push_back(one.action);
  for (const Verb& verb : verbs()) all.emplace_back(verb.name);
  return all;
}

void ExploreSession::obey_words(const std::string& line, std::string_view verb,
                                const std::string& rest) {
  std::vector<std::string_view> names;
  for (const Verb& known : verbs()) {
    names.push_back(known.name);
    if (known.name != verb) continue;
    if (!known.has_argument && !rest.empty()) {
      throw Refusal(fmt::format("{} '{}'; accepted: {}", verb, rest, known.form));
    }
    known.run(*this, rest);
    return;
  }
  if (const auto number = number_in(line)) {
    choose(*number);
  } else if (exploration_.model().begins_with_action(line)) {
    take(line);
  } else {
    throw Refusal(fmt::format(
        "unknown command '{}'{}; accepted: a number, an action such as {}, {}", line,
        did_you_mean(verb, names), exploration_.model().example_action(), fmt::join(names, ", ")));
  }
}

void ExploreSession::choose(std::size_t number) {
  const auto& enabled = exploration_.enabled();
  if (enabled.empty()) throw Refusal("no action is enabled here; accepted: back, goto, quit");
  if (number < 1 || number > enabled.size()) {
    throw Refusal(fmt::format("action {}; accepted: 1 to {}", number, enabled.size()));
  }
  exploration_.take(number - 1);
  show_here();
}

void ExploreSession::take(const std::string& words) {
  if (const auto refusal = exploration_.take(std::string_view(words))) throw Refusal(*refusal);
  show_here();
}

void ExploreSession::back(const std::string& rest) {
  exploration_.go_to(exploration_.position() - steps_in("back", rest, exploration_.position()));
  show_here();
}

void ExploreSession::next(const std::string& rest) {
  const std::size_t ahead = exploration_.length() - exploration_.position();
  exploration_.go_to(exploration_.position() + steps_in("next", rest, ahead));
  show_here();
}

void ExploreSession::go_to(const std::string& rest) {
  const auto step = number_in(rest);
  if (!step || *step > exploration_.length()) {
    throw Refusal(
        fmt::format("goto '{}'; accepted: goto K, K from 0 to {}", rest, exploration_.length()));
  }
  exploration_.go_to(*step);
  show_here();
}

void ExploreSession::until(const std::string& expression) {
  if (expression.empty()) throw Refusal("until what? accepted: until EXPR, such as until not a.up");
  if (const auto refusal = go_until(subject_, exploration_, expression)) throw Refusal(*refusal);
  show_here();
}

void ExploreSession::save(const std::string& path, bool may_replace) {
  if (path.empty()) throw Refusal("save to which file?");
  require_writable(path);
  std::error_code error;
  if (!may_replace && std::filesystem::exists(path, error)) {
    throw Refusal(fmt::format("{} exists; accepted: another name, or save! to replace it", path));
  }
  const Exploration::Saved saved = exploration_.saved();
  write_file(path, saved.text);
  out_ << fmt::format("saved {} to {}; property: {}\n", steps_text(exploration_.position()),
                      printable(path), saved.property);
}

void ExploreSession::why_not(const std::string& words) {
  out_ << why_not_text(exploration_.trace(), exploration_.position(), words);
}

void ExploreSession::show_here() {
  show_state();
  show_actions();
}

void ExploreSession::show_state() {
  const std::size_t k = exploration_.position();
  out_ << fmt::format("step {}: {}\n", k, k == 0 ? "(initial)" : exploration_.action(k))
       << exploration_.state_lines();
  for (const PropertyStanding& one : exploration_.standings()) {
    if (one.decided_at != k) continue;
    out_ << fmt::format("  {} is {} here\n", one.name,
                        one.standing == Standing::violated ? "violated" : "witnessed");
  }
  const auto& sequel = exploration_.trace().sequel;
  if (!sequel) return;
  const std::size_t last = exploration_.length();
  if (k == last) out_ << fmt::format("  the end: {}\n", printable(claim_text(*sequel, last)));
  if (sequel->round == 0) return;
  if (k == last) out_ << fmt::format("  this is like step {}\n", last - sequel->round);
  if (k + sequel->round == last)
    out_ << fmt::format("  a loop begins: {}\n", round_text(*sequel, last));
}

void ExploreSession::show_actions() {
  const auto& enabled = exploration_.enabled();
  out_ << (enabled.empty() ? "no action is enabled\n" : "actions\n");
  for (std::size_t k = 0; k < enabled.size(); ++k) {
    out_ << fmt::format("{:>4}  {}{}\n", k + 1, enabled[k].action,
                        enabled[k].changes_nothing ? "  (changes nothing)" : "");
  }
  for (const std::string& fault : exploration_.faults()) {
    out_ << "   !  " << printable(fault) << "\n";
  }
}

void ExploreSession::show_diff() {
  if (exploration_.position() == 0) throw Refusal("there is no step before the initial state");
  const auto changes = exploration_.changes();
  if (changes.empty()) out_ << "  nothing changed\n";
  for (const kit::Change& change : changes) {
    out_ << fmt::format("  {}: {} -> {}\n", change.what, change.before, change.after);
  }
}

void ExploreSession::show_properties() {
  for (const PropertyStanding& one : exploration_.standings()) {
    out_ << fmt::format("  {:<18} {}\n", one.name, standing_text(one));
  }
}

void ExploreSession::show_history() {
  const auto& sequel = exploration_.trace().sequel;
  const std::size_t round = sequel ? sequel->round : 0;
  const std::size_t last = exploration_.length();
  for (std::size_t k = 0; k <= last; ++k) {
    out_ << fmt::format("{}{:>4} {}{}\n", k == exploration_.position() ? ">" : " ", k,
                        k + round > last ? "| " : " ",
                        k == 0 ? "(initial)" : exploration_.action(k));
  }
  if (round > 0) out_ << fmt::format("      {}\n", round_text(*sequel, last));
}

void ExploreSession::show_help() {
  out_ << fmt::format("  {:<18} {}\n  {:<18} {}\n", "a number", "take that action", "an action",
                      "take it, for example " + exploration_.model().example_action());
  for (const Verb& verb : verbs()) out_ << fmt::format("  {:<18} {}\n", verb.form, verb.sentence);
}

// ---- The command

constexpr CommandHelp explore_help = {.name = "explore",
                                      .summary = "Step through the model, choosing each action",
                                      .notes = R"(
Type help for the commands. Tab completes, the arrow keys recall earlier lines, and Ctrl-C clears
the line. Commands may come through a pipe; the session ends with the input.)",
                                      .examples = R"(
  {0} explore found.json
  {0} explore --start found.json --at 1)",
                                      .ending = R"(
Exit status: 0 after any session; 64, 65 if the session could not start)"};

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
  ExploreCommand() : Command(explore_help) {
    add_target_options(*this, target_,
                       "a variant, a settings file *.toml, or a trace file *.json to start from");
    add(option::property_of_trace, &property_);
    add_start_options(*this, target_, "start from the end of this trace file, with its settings");
  }

  int run(const Streams& streams) override {
    auto [subject, exploration] = beginning(streams);
    ExploreSession session(*subject, exploration, streams.out);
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

  [[nodiscard]] std::pair<const Subject*, Exploration> beginning(const Streams& streams) const {
    const TypedSettings settings = target_.settings();
    const std::string& name = target_.name;
    const bool has_start = !target_.start.empty();
    require_start_for_at(target_);
    if ((has_start ? target_.start : name) == "-") {
      throw UsageError("a trace on standard input cannot be explored; commands come from there");
    }
    if (!has_start && is_trace_name(name)) {
      if (settings.empty()) {
        const OpenTrace trace = read_live_trace(name, property_, streams);
        return {trace.subject, replayable_part(name, trace, streams)};
      }
      throw UsageError(
          fmt::format("{} cannot be set; {} has its own settings", settings.front().first, name));
    }
    if (!property_.empty()) throw UsageError("--property goes with a trace as TARGET");
    const Check check = check_of_target(target_, streams);
    const Subject& protocol = *check.protocol;
    return {&protocol,
            Exploration(protocol.first_trace(check.variant, check.description, check.settings),
                        protocol.start().size())};
  }

  Target target_;
  std::string property_;
};

}  // namespace

std::unique_ptr<Command> make_explore_command() { return std::make_unique<ExploreCommand>(); }

}  // namespace scrutineer::cli
