// Whether two sets of rules behave alike: nobody who sees messages, and the answers of properties,
// can tell which one is in force.
//
// Idea: both run side by side and take the same steps. A pair of states that allow different steps,
// or after which other messages are in flight or a property has another answer, tells them apart.
// What servers know may differ: a rule that leaves votes behind which nobody counts is no other
// behaviour. Rejected: comparing what servers know, for which any such remainder is a difference.
//
// `compare` visits plain pairs of states, so it is exact and slow. `find_parting` makes one
// protocol of both sets of rules and gives it to the ordinary search, with all reductions that its
// tables allow. It reaches much further, but it may report a parting that nobody could observe.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "model/kit/machine.h"
#include "properties/property.h"

namespace scrutineer::served {

/// One set of rules, and the properties as they are under these rules.
struct Twin {
  const kit::Machine& machine;
  std::vector<Property<kit::Cluster>> properties;
};

/// REQUIRES: the machines have the same bounds, their protocols the same members, and the lists the
/// same properties.
struct Twins {
  Twin one;
  Twin other;
  const std::atomic<bool>* stop_requested = nullptr;
};

enum class Likeness : std::uint8_t {
  alike,      // in every state that can be reached
  different,  // in some state
  unknown     // there are more states than were looked at
};

/// Steps from the initial state.
using Way = std::vector<kit::Action>;

/// Looks at `pairs_max` pairs of states: first the pairs along these ways, then the nearest others.
[[nodiscard]] Likeness compare(const Twins& twins, std::size_t pairs_max,
                               const std::vector<Way>& ways = {});

struct Parting {
  bool is_impossible = false;  // the twins are alike
  std::vector<Way> ways = {};  // to where they may differ; none if a limit came first
};

/// Gives up after `turns_max` turns for the tables, or `states_max` representatives.
[[nodiscard]] Parting find_parting(const Twins& twins, std::size_t turns_max,
                                   std::uint64_t states_max);

}  // namespace scrutineer::served
