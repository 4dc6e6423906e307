// A cover: a proof that no run breaks a property, as plain data.
//
// Call all of a state but its messages the *core*. A state *covers* another if it has the same core
// and all its messages. Where a delivered message stays in flight, more messages never forbid a
// step. So a set of states that covers the initial state, and every successor of its members,
// covers every reachable state. If its cores keep a property, then all runs do.
//
// A model in which no message is lost and each may arrive again has every real run. Each other
// network only takes messages away, or restricts their order. So does a partition, unless a rule or
// a property can detect it; then the model keeps the partitions, and delays the messages of a
// failed link. A message to a service is still delivered only once. No property may read messages.
//
// `search.h` finds a cover, and `judge.h` confirms it without reductions. With symmetry a member
// also stands for its renamings. The judge then tests that renamings compose, that each step has
// the renamed outcome, and that each property holds under every renaming. It does not test the
// claims about networks above, so the tests compare covers of random protocols with a plain search.
#pragma once

#include <array>
#include <unordered_map>
#include <vector>

#include "model/kit/machine.h"
#include "model/kit/renaming.h"

namespace scrutineer::cover {

struct Cover {
  /// By value: what it becomes under each of `names`.
  using Images = std::unordered_map<kit::Value, std::vector<kit::Value>>;

  /// Ascending. Each stands for its images too.
  std::vector<kit::World> members;
  /// All renamings of the servers, the identity first; or none, and then there are no images.
  std::vector<kit::NewNames> names = {};
  std::array<Images, servers_max + 1> nodes = {};
  Images messages = {}, marks = {};
};

/// Whether the rules have a service other than one history. No renaming changes a history.
[[nodiscard]] inline bool has_real_service(const kit::Protocol& rules) {
  const std::span<const kit::ServiceText> all = rules.services();
  return all.size() > 1 || (all.size() == 1 && !all[0].is_history);
}

}  // namespace scrutineer::cover
