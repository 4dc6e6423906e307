// `scrutineer possible` and `scrutineer settle`: each checks one liveness question.
#include <algorithm>

#include <fmt/format.h>

#include "cli/commands/check.h"
#include "cli/commands/commands.h"
#include "cli/files/node_programs.h"
#include "cli/system/errors.h"
#include "properties/liveness.h"
#include "traces/formats/text/line.h"

namespace scrutineer::cli {
namespace {

std::string assumption_lines() {
  std::string text = "\n";
  for (const AssumptionText& one : assumption_texts) {
    std::vector<TextLine> lines = wrapped(one.sentence, 14, 14, 98, Ink::plain);
    lines.front().put(2, one.name);
    for (const TextLine& line : lines) text += line.rendered(false);
  }
  text.pop_back();  // the last newline
  return text;
}

constexpr CommandHelp possible_help = {.name = "possible",
                                       .summary = "Ask whether a goal always stays reachable",
                                       .notes = R"(
Can the goal still be reached, whatever has happened? A trap is a state from which it cannot, even
if nothing fails any more: the messages in flight are lost, then new messages arrive, timers fire,
servers restart and links heal.)",
                                       .examples = R"(
  {0} possible --set max_crashes=1 --reaches 'a.up')",
                                       .ending = R"(
Exit status: 0 always possible, 1 there is a trap, 2 incomplete, 3 a guard is off and cannot matter;
others: {0} help)"};

constexpr CommandHelp settle_help = {.name = "settle",
                                     .summary = "Ask whether elections come to an end",
                                     .notes = R"(
Once nothing fails any more, will somebody stay elected, or do elections go on for ever? Nothing is
repaired either: a link that has failed stays down. The answer depends on --fairness:)",
                                     .more_notes = assumption_lines,
                                     .examples = R"(
  {0} settle --fairness delivery,timers)",
                                     .ending = R"(
Exit status: 0 elections come to an end, 1 they may go on for ever, or nothing happens any more,
2 incomplete, 3 a guard is off and cannot matter; others: {0} help)"};

constexpr const char* start_of_question_help =
    "ask only about what can follow the end of this trace file, with its settings";

Fairness fairness_named(const std::string& names) {
  try {
    return Fairness::named(names);
  } catch (const UnknownFairness& error) {
    throw UsageError(fmt::format("--fairness: {}", error.what()));
  }
}

// A check of one question about a goal.
class LivenessCommand : public CheckCommand {
 public:
  void prepare() override {
    if (!property_.empty() && !expression_.empty()) {
      throw UsageError("--property and --reaches cannot go together");
    }
    CheckCommand::prepare();
    const std::string goal = expression_.empty() ? property_ : "reaches: " + expression_;
    arguments.properties.named = {question_about(goal)};
  }

 protected:
  explicit LivenessCommand(const CommandHelp& text) : CheckCommand(text) {
    add(option::property, &property_,
        "the goal: a reachable property or a named question (see 'list properties'); default: "
        "somebody leads a majority");
    add(option::reaches, &expression_, "the goal as an expression over the nodes a, b and c");
  }

 private:
  // Returns the question as the name of a property.
  [[nodiscard]] virtual std::string question_about(const std::string& goal) const = 0;

  std::string property_;
  std::string expression_;
};

class PossibleCommand final : public LivenessCommand {
 public:
  PossibleCommand() : LivenessCommand(possible_help) {
    add(option::no_repairs, &is_unrepaired_);
    add(option::within_steps, &steps_max_);
    add_start_options(*this, arguments.target, start_of_question_help);
    add_search_options(*this, arguments, SearchKind::liveness);
  }

 private:
  [[nodiscard]] std::string question_about(const std::string& goal) const override {
    LivenessQuestion question{is_unrepaired_ ? LivenessKind::unrepaired : LivenessKind::possible,
                              goal};
    if (steps_max_ != 0) question.steps_max = static_cast<std::uint32_t>(steps_max_);
    return question.name();
  }

  bool is_unrepaired_ = false;
  std::uint64_t steps_max_ = 0;  // 0: any number
};

class SettleCommand final : public LivenessCommand {
 public:
  SettleCommand() : LivenessCommand(settle_help) {
    add(option::again, &is_recurring_);
    add(option::fairness, &fairness_);
    add_start_options(*this, arguments.target, start_of_question_help);
    add_search_options(*this, arguments, SearchKind::liveness);
    // Only a model can answer this question.
    for (const std::string_view key : program_keys) hide(fmt::format("--{}", key));
    hide("--node-timeout");
    hide("--coverage");
  }

 private:
  [[nodiscard]] std::string question_about(const std::string& goal) const override {
    const LivenessKind kind = is_recurring_ ? LivenessKind::recurs : LivenessKind::settles;
    std::string name = LivenessQuestion{kind, goal}.name();
    if (fairness_.empty()) return name;
    // Even "chance" is spelled out, because a named question may assume something else.
    return name.insert(std::min(name.find(": "), name.size()),
                       " if " + fairness_named(fairness_).names());
  }

  bool is_recurring_ = false;
  std::string fairness_;
};

}  // namespace

std::unique_ptr<Command> make_possible_command() { return std::make_unique<PossibleCommand>(); }
std::unique_ptr<Command> make_settle_command() { return std::make_unique<SettleCommand>(); }

}  // namespace scrutineer::cli
