// The sweep of a program with a service: how slow a call, how long a pause and how late a clock it
// survives.
//
// Idea: a client with a flag falls to a long enough pause, and every lease to enough drift. So a
// bare *violated* tells little, and no fixed bound suits all. Each bound on time rises alone, from
// the user's bounds if they hold, else from 0. Orphans, crashes, races, the events of `faults.h`
// and a third node follow one at a time, within bounds on time that are known to hold.
#pragma once

#include "checks/sweep/sweep.h"
#include "model/function_ref.h"

namespace scrutineer::sweep {

/// Sets the rungs, the margins and the verdict of the climb. `on_finding` hears the first violation
/// that counts: one within the user's bounds on time, or any if the user has set none.
void find_margins(Climb& climb, const Searches& searches, Clock::time_point end,
                  FunctionRef<void(const Finding&)> on_finding);

}  // namespace scrutineer::sweep
