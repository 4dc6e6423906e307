// States and actions of the machine as a search has them, in words; and back.
#pragma once

#include <compare>
#include <cstdint>
#include <span>

#include "model/packed/tables.h"

namespace scrutineer::kit {

/// An action in four bytes. `parameter` is the server (and in the lowest `peer_bits` whom or which
/// number the action is about), the number of the message, the index of the partition, that of the
/// link, or the mask of those chosen. Ordered as actions are enumerated.
struct PackedAction {
  std::uint16_t kind = 0;  // see ActionKinds
  std::uint16_t parameter = 0;
  auto operator<=>(const PackedAction&) const = default;
};

inline constexpr unsigned peer_bits = 3;

/// Writes `world`; throws PackedOverflow if it has something that no behaviour under these bounds
/// has. Learned tables note a value that they lack instead. REQUIRES: as many words as the layout
/// has, all zero.
void pack(const Tables& tables, const World& world, std::span<std::uint64_t> words);
[[nodiscard]] World unpack(const Tables& tables, std::span<const std::uint64_t> words);
[[nodiscard]] Action unpack(const Tables& tables, const PackedAction& action);

/// Puts a message, by its number, at the end of its queue; false if the queue is full. REQUIRES:
/// links are queues.
bool enqueue(const Tables& tables, std::uint16_t message, std::span<std::uint64_t> words);

/// The part of `unpack` that most properties speak of: without the messages in flight.
[[nodiscard]] Cluster unpack_cluster(const Tables& tables, std::span<const std::uint64_t> words);

}  // namespace scrutineer::kit
