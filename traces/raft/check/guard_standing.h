// Whether a guard that is switched off makes any difference within the bounds.
//
// A broken rule that is never put to the test proves nothing by holding: without a crash it does
// not matter whether a vote survives one. So after a search that found no violation, each guard
// that is off is put to the question: is there a reachable state in which its condition would have
// decided otherwise (`model/kit/guard_watch.h`)? Such states lie close to the initial one, if
// there are any, and are sought breadth first on the rules themselves. To prove that there is none,
// every state has to be visited; of those that differ in the numbering of servers, or in messages
// that are dead with the guard on *and* with it off, one is enough (`common_premises`).
//
// Rejected: asking in the search itself. Its reductions drop just the messages that would tell (a
// reply with a higher term does nothing where nobody heeds it), and every check would pay.
#pragma once

#include <atomic>
#include <cstdint>
#include <string>
#include <vector>

#include "model/raft/settings.h"

namespace scrutineer::raft {

enum class GuardEffect : std::uint8_t {
  matters,        // in some reachable state it would have decided otherwise
  same_value,     // "quorum" is another rule, and asks for as many votes with this many servers
  cannot_matter,  // there is no such state: every one was visited
  not_seen,       // none was found, and not every state was visited
};

struct GuardStanding {
  std::string guard;  // without "guards."
  GuardEffect effect = GuardEffect::not_seen;
  /// Where it cannot matter: the guards that were switched on with it, itself among them.
  std::vector<std::string> together;
};

/// Of each guard that is off, in the order of the settings. Guards that cannot matter one by one
/// are switched on together too: if that makes a difference, all of them matter. Visits at most
/// `states_max` states for each question; the answer is the same in every run unless
/// `stop_requested` ends it early.
[[nodiscard]] std::vector<GuardStanding> standing_of_guards(
    const Settings& settings, std::uint64_t states_max,
    const std::atomic<bool>* stop_requested = nullptr);

}  // namespace scrutineer::raft
