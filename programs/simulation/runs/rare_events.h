// The first halves of runs with an event that random faults never cause.
#pragma once

#include <optional>

#include "programs/simulation/runs/driver.h"

namespace scrutineer::simulation {

// A driver must be fault-free, and its cluster without steps. The functions throw what it throws.

/// Lets the clocks jump to just before this time since the start, and runs on beyond it.
void jump_to(Driver& driver, Time far);

/// Changes the store from outside while a node leads. Returns how long two nodes then lead, or
/// nothing if the store has no such change.
std::optional<Time> change_store(Driver& driver, Trouble::Form form);

/// Loses all messages for a while, so that recovery begins with several candidates.
void fail_first_elections(Driver& driver);

/// Returns whether a cluster of one elects its node, or nothing if the adapter cannot make one.
[[nodiscard]] std::optional<bool> elects_alone(const Setup& setup, Time election,
                                               const Deadline& deadline);

/// Runs until the node has just sent a call with a fitting label. Returns false if none comes
/// within an election. REQUIRES: the setup has sockets.
bool await_call(Driver& driver, ServerId i, FunctionRef<bool(std::string_view)> fits);

/// Returns whether a leader stays in office if one call about its lease never gets an answer, or
/// nothing if it makes no such call. REQUIRES: the setup has sockets and the terms of a lease.
[[nodiscard]] std::optional<bool> survives_one_lost_call(const Setup& setup, Time election,
                                                         const Deadline& deadline);

}  // namespace scrutineer::simulation
