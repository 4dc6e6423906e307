#include "cli/commands/future.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <CLI/CLI.hpp>

#include "cli/commands/check.h"
#include "cli/files/protocols.h"
#include "cli/options/quantities.h"
#include "cli/options/search.h"
#include "cli/options/target.h"
#include "cli/system/errors.h"
#include "traces/formats/text/line.h"

namespace scrutineer::cli {
namespace {

constexpr const char* possible_examples = R"(
Can it still come about, whatever has happened? A trap is a state from which it cannot, even if
nothing fails any more: what is in flight is lost, then messages arrive, timers fire, servers
restart and links heal.

Examples:
  scrutineer possible --set max_crashes=1 --reaches 'a.up'

Exit status: 0 always possible, 1 there is a trap, 2 incomplete, 3 a guard is off and cannot matter;
others: scrutineer help)";

constexpr const char* settle_examples = R"(
Examples:
  scrutineer settle --fairness delivery,timers

Exit status: 0 elections come to an end, 1 they may go on for ever, or nothing happens any more,
2 incomplete, 3 a guard is off and cannot matter; others: scrutineer help)";

std::string settle_footer() {
  std::string text = R"(
Once nothing fails any more, will somebody stay elected, or do elections go on for ever? Nothing is
repaired either: a link that has failed stays so. The answer rests on what --fairness assumes:
)";
  for (const AssumptionText& one : assumption_texts) {
    std::vector<TextLine> lines = wrapped(one.sentence, 14, 14, 98, Ink::plain);
    lines.front().put(2, one.name);
    for (const TextLine& line : lines) text += line.rendered(false);
  }
  return text + settle_examples;
}

Fairness fairness_named(const std::string& names) {
  try {
    return Fairness::named(names);
  } catch (const UnknownFairness& error) {
    throw UsageError(fmt::format("--fairness: {}", error.what()));
  }
}

class FutureCommand final : public Command {
 public:
  explicit FutureCommand(LivenessKind kind) : kind_(kind) {}

  CLI::App* declare(CLI::App& program) override {
    const bool is_possible = kind_ == LivenessKind::possible;
    CLI::App* command =
        is_possible ? program.add_subcommand("possible",
                                             "Ask whether something can always still come about")
                    : program.add_subcommand("settle", "Ask whether elections come to an end");
    check_.target = default_target();
    command
        ->add_option("TARGET", check_.target,
                     "name of a variant, a settings file *.toml, or a protocol file *.lua")
        ->capture_default_str();
    command->add_option("--servers", servers_, "number of servers; as --set servers=N");
    command->add_option("--max-term", max_term_, "highest term; as --set max_term=T");
    command->add_option("--set", settings_, "a setting (see 'list settings'); repeatable")
        ->take_all()
        ->allow_extra_args(false);
    command->add_option("--property", property_,
                        "a reachable property, or a question that has a name (see 'list "
                        "properties'); default: that somebody leads a majority");
    command->add_option("--reaches", question_,
                        "what some state has: an expression over the nodes a, b and c");
    if (is_possible) {
      command->add_flag("--no-repairs", is_unrepaired_,
                        "who is down or cut off stays so; ask where a majority is connected");
      command->add_option("--within", steps_,
                          "the way may take so many steps, after what is in flight is lost");
      command
          ->add_option("--start", check_.start,
                       "a trace file: ask only of what follows from its end, with its settings")
          ->excludes(command->get_option("TARGET"));
      command->add_option("--at", check_.at, "with --start: begin after this step");
    } else {
      command->add_flag("--again", is_recurring_,
                        "it need not stay so; ask whether it comes about again and again");
      command->add_option("--fairness", fairness_,
                          "what is assumed, by commas (see below); default: chance");
    }
    declare_new_search(*command, check_, words_);
    declare_search_options(*command, check_, words_);
    for (const char* option : {"--graph", "--graph-states", "--remarks", "--no-sleep-sets"}) {
      command->remove_option(command->get_option(option));
    }
    command->footer(is_possible ? possible_examples : settle_footer());
    return command;
  }

  [[nodiscard]] bool is_for_ranks() const override { return true; }

  int run(const Streams& streams) override {
    if (!property_.empty() && !question_.empty()) {
      throw UsageError("--property and --reaches cannot go together");
    }
    LivenessQuestion question{kind_, question_.empty() ? property_ : "reaches: " + question_};
    if (is_unrepaired_) question.kind = LivenessKind::unrepaired;
    if (is_recurring_) question.kind = LivenessKind::recurs;

    if (!steps_.empty()) {
      question.steps_max =
          static_cast<std::uint32_t>(parse_count_up_to(1'000'000, "--within", steps_));
    }
    check_.properties = {question.name()};
    if (!fairness_.empty()) {  // also where it is chance, which a named question may not assume
      std::string& name = check_.properties.front();
      name.insert(std::min(name.find(": "), name.size()),
                  " if " + fairness_named(fairness_).names());
    }
    check_.settings = typed_settings(servers_, max_term_, settings_);
    take_new_search(check_, words_);
    return run_check(check_, streams);
  }

 private:
  LivenessKind kind_;
  CheckArguments check_;
  SearchWords words_;
  std::string servers_, max_term_, property_, question_, steps_;
  std::string fairness_;
  std::vector<std::string> settings_;
  bool is_unrepaired_ = false;
  bool is_recurring_ = false;
};

}  // namespace

std::unique_ptr<Command> make_future_command(LivenessKind kind) {
  return std::make_unique<FutureCommand>(kind);
}

}  // namespace scrutineer::cli
