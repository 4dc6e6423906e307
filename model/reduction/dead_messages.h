// Messages that can make no difference any more, found in a protocol's tables.
//
// Idea: a message is dead for its receiver if its delivery changes nothing now, and in no local
// state that the receiver may still come to. (Dead variables, as in Bozga, Fernandez and Ghirvu,
// "State Space Reduction Based on Live Variables Analysis", SAS 1999, here for single messages.)
// Both are in the tables: deliveries that change something are alive, and so is what is alive in
// some next local state, until nothing is added. Dropping a dead message changes no behaviour; sent
// again, it is as dead as before.
//
// Nothing is dead where links are queues or calls: there a message holds its place.
#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "model/packed/state_bits.h"
#include "model/packed/tables.h"
#include "model/reduction/local_steps.h"

namespace scrutineer::kit {

/// Immutable; any thread.
class DeadMessages {
 public:
  explicit DeadMessages(const Tables& tables, const Withheld& withheld = nullptr);

  /// Whether any message ever dies.
  [[nodiscard]] bool is_any() const { return is_any_; }
  /// The state without its dead messages.
  template <std::size_t Count>
  [[nodiscard]] Words<Count> removed_from(const Words<Count>& state) const {
    StateBits<Count> alive(state);
    for (std::size_t i = 1; i <= servers_; ++i) {
      alive.keep({&alive_[i][node_[i].read(state) * word_count_], Count});
    }
    return alive.words();
  }

 private:
  std::size_t servers_;
  std::size_t word_count_;
  std::array<BitField, servers_max + 1> node_;
  // By local state, all words of a state: what is not a dead message to this node. Spare words at
  // the end allow a wider read.
  std::array<std::vector<std::uint64_t>, servers_max + 1> alive_;
  bool is_any_ = false;
};

}  // namespace scrutineer::kit
