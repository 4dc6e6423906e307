// What a result is worth, for every protocol of the kit: guards that make no difference, properties
// that nothing can break, actions that never happen, a bound that cuts behaviour.
//
// Three findings refute a "holds": a guard that is off and cannot matter, a property whose
// premise is never met, and a step whose messages never fit their queue (`cuts.h`). Such a check
// has not answered its question, so its verdict is *expectation not met*, unless the user allows
// the finding by name. The other findings only inform.
#pragma once

#include <atomic>
#include <set>
#include <string>
#include <vector>

#include "checks/subject/subject.h"
#include "properties/property_choice.h"
#include "traces/kit/rulebook.h"

namespace scrutineer::served {

/// Takes the witnesses out of the outcome, and adds the remarks.
void check_vacuity(const Rulebook& rulebook, const Check& check, const CheckOptions& options,
                   CheckOutcome& outcome);

/// Returns the outcomes of `choice`'s witnesses and removes them. The verdict becomes that of the
/// properties alone.
[[nodiscard]] std::vector<CheckedProperty> take_witnesses(CheckOutcome& outcome,
                                                          const PropertyChoice& choice);

/// Whether the settings allow actions of this kind, so that their absence is worth a remark.
[[nodiscard]] bool is_expected(const Settings& settings, std::size_t kind);

/// A check, as far as its guards are concerned.
struct GuardQuestion {
  const Subject& subject;
  const Rulebook& rulebook;
  const scrutineer::Settings& values;
  const PropertyChoice& properties;
  const std::atomic<bool>* stop_requested = nullptr;
  bool is_exhausted = false;  // the check has visited every state, so a remark may be decisive
  bool holds = false;         // so far; only then is a long search worth its time
  std::vector<std::string> holding = {};  // the properties that hold
  /// The actions of the check's counterexamples, along which a guard usually shows its effect.
  std::vector<std::vector<std::string>> traces = {};
  bool may_make_tables = true;
  std::set<std::string> allowed = {};  // a guard among these is not worth a long search
};

/// At most one remark for each guard that is off, in the order of the settings. The answer is the
/// same in every run, unless a stop is requested.
[[nodiscard]] std::vector<Remark> remarks_on_guards(const GuardQuestion& question);

}  // namespace scrutineer::served
