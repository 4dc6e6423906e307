// The store for states of any type: shards of states, and levels that are ranges in them.
//
// Places of a level are ranges of positions, one a shard; a level is read shard by shard.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <numeric>
#include <span>
#include <vector>

#include "explorer/base/state_hash.h"
#include "explorer/base/workers.h"
#include "explorer/ranks/ranks.h"
#include "explorer/store/object_shard.h"
#include "explorer/store/round.h"
#include "explorer/store/shard.h"

namespace scrutineer {

/// The members mean what they mean in `WordStore`.
template <class AnyState>
class ObjectStore {
 public:
  using State = AnyState;

  class Candidates {
   public:
    void clear() {
      for (auto& part : states_) part.clear();
    }
    [[nodiscard]] std::uint64_t bytes() const {
      std::uint64_t total = 0;
      for (const auto& part : states_) total += part.capacity();
      return total * sizeof(State);
    }

   private:
    friend ObjectStore;
    std::array<std::vector<State>, shard_count> states_;
  };

  void push(Candidates& candidates, const State& state) const {
    candidates.states_[state_hash(state) >> (64 - shard_bits)].push_back(state);
  }
  void hand_in(std::size_t /*slab*/, Candidates& /*candidates*/) {}

  /// These states have no places; `see` gets 0.
  template <class F>
  RoundEnd add(Workers& workers, const Round& round, std::span<Candidates* const> candidates,
               const F& see) {
    std::uint64_t count = 0;
    for (const Candidates* slab : candidates) {
      for (const auto& part : slab->states_) count += part.size();
    }
    // Where the state limit may be reached, shards take their turns, so that it is exact.
    std::uint64_t room = round.states_max - size();
    const bool is_parallel = count <= room && count >= 2048;
    std::array<ShardEnd, shard_count> ends{};
    workers.for_each_index(shard_count, is_parallel, [&](std::size_t s) {
      std::uint64_t ample = count;
      for (Candidates* slab : candidates) {
        if (ends[s] != ShardEnd::all_inserted) {
          slab->states_[s].clear();
          continue;
        }
        // Shards fill evenly, so each gets the same part of the memory.
        ends[s] = shards_[s].insert_all(slab->states_[s], is_parallel ? ample : room,
                                        round.bytes_max / shard_count);
      }
    });
    workers.for_each_index(candidates.size(), is_parallel, [&](std::size_t k) {
      for (const auto& part : candidates[k]->states_) {
        for (const State& state : part) see(k, state, std::uint64_t{0});
      }
    });
    RoundEnd end;
    for (const ShardEnd one : ends) {
      if (one == ShardEnd::state_limit) end.limit = StopReason::state_limit;
      if (one == ShardEnd::memory_limit) end.limit = StopReason::memory_limit;
    }
    return end;
  }

  [[nodiscard]] std::uint64_t size() const {
    std::uint64_t total = 0;
    for (const auto& shard : shards_) total += shard.size();
    return total;
  }
  [[nodiscard]] std::uint64_t bytes() const {
    std::uint64_t total = 0;
    for (const auto& shard : shards_) total += shard.bytes();
    return total;
  }

  void begin_level() {
    Bounds begin;
    for (std::size_t s = 0; s < shard_count; ++s) begin[s] = shards_[s].size();
    level_begin_.push_back(begin);
  }
  [[nodiscard]] std::size_t level_count() const { return level_begin_.size(); }
  [[nodiscard]] std::uint64_t level_begin(std::size_t level) const {
    return std::accumulate(level_begin_[level].begin(), level_begin_[level].end(),
                           std::uint64_t{0});
  }
  [[nodiscard]] std::uint64_t level_size(std::size_t level) const {
    std::uint64_t total = 0;
    for (std::size_t s = 0; s < shard_count; ++s)
      total += level_end(level, s) - level_begin(level, s);
    return total;
  }

  template <class F>
  void for_each_of_level(std::size_t level, std::uint64_t from, std::uint64_t to,
                         const F& f) const {
    std::uint64_t base = 0;
    for (std::size_t s = 0; s < shard_count && base < to; ++s) {
      const std::size_t begin = level_begin(level, s);
      const std::uint64_t count = level_end(level, s) - begin;
      const std::uint64_t first = from > base ? from - base : 0;
      const std::uint64_t last = std::min(count, to - base);
      if (first < last) {
        shards_[s].for_each(begin + static_cast<std::size_t>(first),
                            begin + static_cast<std::size_t>(last), f);
      }
      base += count;
    }
  }

  /// States of any type stay in the memory of one process.
  [[nodiscard]] Ranks& ranks() const { return Ranks::alone(); }
  [[nodiscard]] Placement placement() const { return {record_bytes(), 1}; }
  [[nodiscard]] std::size_t record_bytes() const { return sizeof(State); }
  void retire_below(std::uint64_t /*position*/) {}
  std::uint64_t drop_indices() {
    for (auto& shard : shards_) shard.drop_index();
    return bytes();
  }

 private:
  using Bounds = std::array<std::size_t, shard_count>;

  // The positions of a level in a shard.
  [[nodiscard]] std::size_t level_begin(std::size_t level, std::size_t s) const {
    return level_begin_[level][s];
  }
  [[nodiscard]] std::size_t level_end(std::size_t level, std::size_t s) const {
    return level + 1 < level_begin_.size() ? level_begin_[level + 1][s] : shards_[s].size();
  }

  std::array<ObjectShard<State>, shard_count> shards_;
  std::vector<Bounds> level_begin_;
};

}  // namespace scrutineer
