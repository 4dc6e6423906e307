// The values that learned tables cover: local states, states of services, messages and marks.
//
// `checks/safety/learner.h` chooses the values that the tables cover:
//
// 1. It takes the *closure*, in which every local state meets every message, if that has at most
//    `Protocol::turns_max` rows. A sample of the rows shows early that it has more. The learner
//    also gives up a closure with eight times the local states of a finished guess.
// 2. Otherwise a search by novelty, the one behind `hunt` (`checks/safety/novelty.h`), *guesses*
//    which values runs reach. Rows that lead elsewhere are marked.
// 3. A search that meets a marked row ends with that level. The learner adds the row's result,
//    guesses on from there, and begins the next *round*. It adds renamed values while the rules
//    look symmetric. For a program with a store, a *scout* first searches far past the marked rows,
//    so that one round learns what many levels lack. The search for `handover` begins with all
//    these values.
// 4. If the tables still do not fit, the search runs the handlers on numbered states
//    (`model/packed/numbered_model.h`).
//
// `checks/safety/thresholds.h` has the numbers that end each stage. All pairs of known values get a
// row. A checkpoint stores the known values.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <new>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "model/contract.h"
#include "model/kit/condition.h"
#include "model/kit/machine.h"

namespace scrutineer::kit {

struct Known {
  std::array<std::set<Value>, servers_max + 1> locals;
  std::array<std::set<Value>, services_max> services;
  std::set<Value> messages;
  std::set<Value> marks;

  void add(const Protocol& protocol, const World& world);
  /// Adds what a turn leads to. The protocol may throw.
  void add(const Machine& machine, Value node, const Machine::NodeEvent& what);
  [[nodiscard]] std::size_t local_count() const;
  bool operator==(const Known&) const = default;

  /// Adds the images of all values under every renaming of the servers. Gives up, and returns
  /// false, once there are more than `values_max`.
  [[nodiscard]] bool add_renamed(const Machine& machine, std::size_t values_max);

  /// Appends the values as numbers, for a checkpoint.
  void write(const Protocol& protocol, std::vector<std::uint64_t>& numbers) const;
  /// Adds the values that `write` wrote. Returns false if the numbers do not fit the protocol.
  [[nodiscard]] bool read(const Machine& machine, std::span<const std::uint64_t> numbers);

  /// Names the member and the type of message that have the most values: "the member log (214
  /// values) and the message Append (3120 values)".
  [[nodiscard]] std::string widest(const Protocol& protocol) const;
};

/// Whether the steps out of this state stay the same when two servers are exchanged. A guess about
/// the whole protocol may rest on it; a reduction needs `Symmetry`, which compares every row.
[[nodiscard]] bool has_symmetric_steps(const Machine& machine, const World& world);

/// Whether the protocol fails in this call. Memory that runs out is not its failure.
template <class Call>
[[nodiscard]] bool fails(const Call& call) {
  try {
    call();
    return false;
  } catch (const std::bad_alloc&) {
    throw;
  } catch (const Refusal&) {
    throw;
  } catch (const BrokenContract&) {
    throw;
  } catch (const std::exception&) {
    return true;
  }
}

/// Throws what the protocol throws for this local state, beside the events: its signal, for one.
void require_sound_node(const Protocol& protocol, ServerId i, Value node);
/// Throws RuleFault for a message that the network cannot carry.
void require_sound_message(const Machine& machine, Value message);
/// Asks both of all that a state has.
void require_sound(const Machine& machine, const World& world);

}  // namespace scrutineer::kit
