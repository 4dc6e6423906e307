#include "traces/future.h"

#include <chrono>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "traces/amounts.h"
#include "traces/protocol_services.h"
#include "traces/trace_file.h"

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

ToldProperty as_property(std::shared_ptr<const Future> future) {
  ToldProperty one;
  one.name = future->question.name();
  one.sentence = future->question.sentence();
  one.verdict = verdict_of(*future);
  one.trace = future->trace;
  one.future = std::move(future);
  return one;
}

ToldOutcome answered(const ProtocolServices& protocol, const Settings& settings,
                     const FutureQuestion& question, const CheckOptions& options,
                     const ReductionNames& reductions) {
  const auto begin = std::chrono::steady_clock::now();
  const auto future =
      std::make_shared<Future>(protocol.foresee(settings, question, options, reductions));
  future->question = question;
  ToldOutcome outcome;
  outcome.verdict = future->verdict;
  outcome.stop = future->stop;
  outcome.distinct = future->situations;
  outcome.seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
  outcome.properties.push_back(as_property(future));
  return outcome;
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
