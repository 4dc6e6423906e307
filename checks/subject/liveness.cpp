#include "checks/subject/liveness.h"

#include <algorithm>
#include <array>
#include <tuple>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/subject/subject.h"
#include "traces/replay/trace_file.h"
#include "traces/text/amounts.h"

namespace scrutineer {
namespace {

PropertyVerdict verdict_of(const Future& future) {
  if (future.verdict == Verdict::incomplete) return PropertyVerdict::undecided;
  if (future.is_vacuous) return PropertyVerdict::vacuous;
  return future.verdict == Verdict::holds ? PropertyVerdict::holds : PropertyVerdict::violated;
}

}  // namespace

std::string open_text(const ToldOutcome& outcome) {
  std::vector<std::string_view> undecided;
  for (const ToldProperty& one : outcome.properties) {
    if (one.verdict == PropertyVerdict::undecided) undecided.push_back(one.name);
    if (!one.future || one.future->open_reason.empty()) continue;
    const Future& future = *one.future;
    if (future.failing > 0 || future.at_bound == 0) return future.open_reason;
    return fmt::format("{} within the bounds, {} situation{} undecided: {}",
                       future.question.is_of_end() ? "no loop" : "possible",
                       count_text(future.at_bound), future.at_bound == 1 ? "" : "s",
                       future.open_reason);
  }
  return fmt::format("only terms beyond max_term decide {}; a higher one shows how",
                     fmt::join(undecided, ", "));
}

void add_answer(ToldOutcome& outcome, std::shared_ptr<const Future> answer) {
  if (!outcome.before_answers) outcome.before_answers.emplace(outcome.verdict, outcome.stop);
  constexpr std::array worst_first = {Verdict::violated, Verdict::incomplete,
                                      Verdict::expectation_not_met, Verdict::holds};
  outcome.verdict = *std::ranges::find_if(
      worst_first, [&](Verdict one) { return one == outcome.verdict || one == answer->verdict; });
  // A limit that a user has set says more than a bound that was met.
  const bool is_told = is_limit(outcome.stop) && outcome.stop != StopReason::max_term;
  if (is_limit(answer->stop) && !is_told) outcome.stop = answer->stop;
  ToldProperty& one = outcome.properties.emplace_back();
  one.name = answer->question.name();
  one.sentence = answer->question.sentence();
  one.verdict = verdict_of(*answer);
  one.trace = answer->trace;
  one.future = std::move(answer);
}

std::vector<std::shared_ptr<const Future>> take_answers(ToldOutcome& outcome) {
  std::vector<std::shared_ptr<const Future>> answers;
  for (const ToldProperty& one : outcome.properties) {
    if (one.future) answers.push_back(one.future);
  }
  outcome.properties.resize(outcome.properties.size() - answers.size());
  if (const auto before = std::exchange(outcome.before_answers, std::nullopt)) {
    std::tie(outcome.verdict, outcome.stop) = *before;
  }
  return answers;
}

Story told(const ProtocolServices& protocol, TraceSubject subject, const ToldProperty& one,
           const Trace& trace, const std::optional<ShortestCount>& shortest) {
  if (one.future) {
    subject.settings = one.future->settings;
    subject.property = no_property;  // which the end of the trace alone does not decide
    subject.sequel = one.future->sequel;
  }
  return protocol.tell(subject, trace, shortest);
}

}  // namespace scrutineer
