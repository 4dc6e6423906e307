// What can follow from every reachable state: the answers to questions about progress.
// `docs/models.md#liveness` explains them.
//
// *Always possible* (CTL: AG EF goal). A *trap* is a state from which the goal can no longer be
// reached by calm steps: messages are delivered, timers fire, servers restart, links heal, and
// nothing new fails. Nothing in flight is lost by itself, so it would always count as help;
// therefore a loss is a fault of its own, which comes before the calm steps. *Possible without
// repairs* leaves out restarts and healing, and asks only where a majority is up and connected.
//
// *Settles* (FG: the goal stays true and no new term begins) and *again and again* (GF goal) are
// about what a cluster ends up with once nothing fails any more. A violation is a loop, or a
// standstill, that all assumptions allow (`properties/liveness.h`). Under `chance` that is one
// which cannot be left: any other is left with probability 1.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "checks/subject/outcome.h"
#include "explorer/verdict.h"
#include "model/reductions.h"
#include "model/settings.h"
#include "properties/liveness.h"
#include "traces/story/sequel.h"
#include "traces/trace.h"

namespace scrutineer {

struct LivenessResult {
  LivenessQuestion question;  // that it answers
  Verdict verdict = Verdict::incomplete;
  StopReason stop = StopReason::exhausted;  // `violation`: another property's; it was not asked
  ReductionPlan reductions = {};  // a search fills in only what its tables have switched off
  /// What the answer and the trace are about: those of the check, with what the question adds.
  Settings settings;
  /// The states that were asked, without what cannot matter to the answer.
  std::uint64_t situations = 0;
  /// Where no search was needed: how many combinations of the states of nodes have a way, reachable
  /// or not. `situations` then counts the cases that they fall into. Else 0.
  std::uint64_t combinations = 0;
  std::uint64_t visited = 0;           // states, by a search for loops that a limit has ended
  std::uint64_t failing = 0;           // traps among them, or those that may never settle
  std::uint64_t at_bound = 0;          // where only a step that a bound withholds can tell
  std::uint64_t without_majority = 0;  // that were not asked: nobody could be elected
  std::uint32_t steps_at_most = 0;  // that it takes from a situation to the goal, where a way leads
  /// Of an answer about any number of terms: no server is so many behind another. 0 where terms
  /// have their bound.
  int span = 0;
  bool is_cut = false;        // that span was ever in the way
  bool has_far_gaps = false;  // it was not so once failures had stopped: terms could run away
  bool has_services = false;  // which have to keep up too, where messages are fast
  /// Of what has to come about again and again: it is true in every state, so nothing is proved.
  bool is_vacuous = false;

  /// Of a sample. Its `at_bound` counts the situations that it could not decide.
  std::vector<Remark> remarks = {};

  // ---- of an answer that is open
  std::string open_reason = {};              // and what may decide it
  std::vector<std::string> first_open = {};  // the steps to the nearest situation at a bound

  /// A shortest way into a trap; or into what never settles, and once around there. Empty for none.
  std::optional<Trace> trace;
  Sequel sequel = {};                             // of that trace
  std::vector<kit::LinkSet> failing_shapes = {};  // See PropertySummary.
  /// If set, each situation of this sample is one of these runs.
  std::shared_ptr<const simulation::Tally> simulated = nullptr;
  std::shared_ptr<const TraceModel> simulated_model = nullptr;  // See CheckedProperty.

  /// Of a sample.
  [[nodiscard]] std::uint64_t recovered() const { return situations - at_bound - failing; }
};

/// Adds it as the last property. The verdict of the outcome follows.
void add_answer(CheckOutcome& outcome, std::shared_ptr<const LivenessResult> answer);
/// The reverse of that, for all answers: what is left is the outcome of the ordinary search.
[[nodiscard]] std::vector<std::shared_ptr<const LivenessResult>> take_answers(
    CheckOutcome& outcome);

/// Why an outcome is open that ended with StopReason::max_term.
[[nodiscard]] std::string open_text(const CheckOutcome& outcome);

}  // namespace scrutineer
