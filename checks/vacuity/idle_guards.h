// Guards that are off and make no difference within the bounds.
//
// A broken rule that is never put to the test proves nothing by holding: without a crash it does
// not matter whether a vote survives one. So the rules with the guard off run beside the rules with
// the guard on (`twins.h`).
//
// Rejected: asking in the check's own search. Its reductions drop just the messages that would tell
// (a reply does nothing where nobody heeds it), and every check would pay.
#pragma once

#include <atomic>
#include <string>
#include <vector>

#include "checks/subject/outcome.h"
#include "properties/property_choice.h"
#include "traces/kit/terms.h"

namespace scrutineer::served {

/// A check, as far as its guards are concerned.
struct GuardQuestion {
  const Services& services;
  const scrutineer::Settings& values;
  const PropertyChoice& properties;
  const std::atomic<bool>* stop_requested = nullptr;
  bool is_exhausted = false;  // the check has visited every state, so a remark may be decisive
  bool holds = false;         // so far; only then is a long search worth its time
  std::vector<std::string> holding = {};  // the properties that hold
  /// The actions of the check's counterexamples, along which a guard usually shows its effect.
  std::vector<std::vector<std::string>> traces = {};
};

/// At most one remark for each guard that is off, in the order of the settings. The answer is the
/// same in every run, unless a stop is requested.
[[nodiscard]] std::vector<Remark> remarks_on_guards(const GuardQuestion& question);

}  // namespace scrutineer::served
