#include "cli/terminal/explore_session.h"

#include <array>
#include <charconv>
#include <filesystem>
#include <optional>
#include <ostream>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/check.h"
#include "cli/files/output.h"
#include "cli/files/trace_source.h"
#include "cli/system/errors.h"
#include "model/kit/actions.h"
#include "model/kit/condition.h"
#include "model/user_text.h"
#include "traces/text/amounts.h"

namespace scrutineer::cli {
namespace {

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
std::optional<std::string> go_until(Exploration& walk, const std::string& expression) {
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
      search_from(protocol_of(walk.trace()).starting(start), walk.model().settings, expression);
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

}  // namespace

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
      {"state", "state", "the state again", false, [](S& s, Words) { s.show_state(); }},
      {"actions", "actions", "the enabled actions, numbered", false,
       [](S& s, Words) { s.show_actions(); }},
      {"back", "back [N]", "one step back, or N", true, [](S& s, Words rest) { s.back(rest); }},
      {"next", "next [N]", "one step on along the history, or N", true,
       [](S& s, Words rest) { s.next(rest); }},
      {"goto", "goto K", "to the state after step K, 0 for the initial one", true,
       [](S& s, Words rest) { s.go_to(rest); }},
      {"until", "until EXPR", "on to where it is true: along the history, else the shortest way",
       true, [](S& s, Words rest) { s.until(rest); }},
      {"diff", "diff", "what the last step changed", false, [](S& s, Words) { s.show_diff(); }},
      {"properties", "properties", "which properties hold up to here", false,
       [](S& s, Words) { s.show_properties(); }},
      {"history", "history", "the steps, > for where you are", false,
       [](S& s, Words) { s.show_history(); }},
      {"why-not", "why-not ACTION", "each condition of an action with its value here", true,
       [](S& s, Words rest) { s.why_not(rest); }},
      {"save", "save FILE", "write the steps up to here as a trace file, a new one", true,
       [](S& s, Words rest) { s.save(rest, false); }},
      {"save!", "save! FILE", "the same, over a file that exists", true,
       [](S& s, Words rest) { s.save(rest, true); }},
      {"help", "help", "this list", false, [](S& s, Words) { s.show_help(); }},
      {"quit", "quit", "the end; so is the end of input", false,
       [](S& s, Words) { s.has_quit_ = true; }},
      {"exit", "exit", "as quit", false, [](S& s, Words) { s.has_quit_ = true; }},
  }};
  return all;
}

void ExploreSession::greet() {
  const TraceFile& trace = exploration_.trace();
  out_ << printable(trace.variant)
       << (trace.description.empty() ? "" : ": " + printable(trace.description)) << "\n  "
       << protocol_of(trace).bounds_text(trace.model->settings) << "\n";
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
    throw Refusal(fmt::format("unknown command '{}'{}; accepted: a number, an action as {}, {}",
                              line, did_you_mean(verb, names),
                              exploration_.model().example_action(), fmt::join(names, ", ")));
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
  if (expression.empty()) throw Refusal("until what? accepted: until EXPR, as until not a.up");
  if (const auto refusal = go_until(exploration_, expression)) throw Refusal(*refusal);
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
                      "take it, as " + exploration_.model().example_action());
  for (const Verb& verb : verbs()) out_ << fmt::format("  {:<18} {}\n", verb.form, verb.sentence);
}

}  // namespace scrutineer::cli
