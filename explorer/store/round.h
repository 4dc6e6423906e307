// What a search tells its store about a round, and how the round ends there.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "explorer/store/record_layout.h"
#include "explorer/verdict.h"

namespace scrutineer {

struct Round {
  /// Of all ranks, in order. A slab's rank is the one that has its candidates.
  std::vector<SlabRange> slabs;
  std::vector<std::size_t> own = {};             // the numbers of this rank's slabs, ascending
  std::uint64_t states_max = ~std::uint64_t{0};  // of the store, on all ranks together
  std::uint64_t bytes_max = ~std::uint64_t{0};   // of the store on this rank
};

/// A round that expanded the positions [from, to). Its new states begin at `first_new`.
struct Origin {
  std::uint64_t first_new = 0;
  std::uint64_t from = 0;
  std::uint64_t to = 0;
};

/// The same on all ranks. After a limit the store takes no more rounds.
struct RoundEnd {
  StopReason limit = StopReason::exhausted;  // that was reached; this if none was
  std::size_t rank = 0;                      // whose memory or disk is full
  bool operator==(const RoundEnd&) const = default;
};

// -------------------------------------------------------------------------------------------------
// What all kinds of shards share: how many there are, and how an insertion phase ends in one.

inline constexpr int shard_bits = 6;
inline constexpr std::size_t shard_count = std::size_t{1} << shard_bits;

enum class ShardEnd : std::uint8_t { all_inserted, state_limit, memory_limit };

}  // namespace scrutineer
