// A map that many threads share. It is split by its keys, and each part has its own lock, so
// threads seldom meet.
#pragma once

#include <array>
#include <cstdint>
#include <mutex>
#include <unordered_map>

#include "model/function_ref.h"

namespace scrutineer::node {

/// A map from hashes. Its values stay where they are. Any thread.
template <class Value>
class Shards {
 public:
  using Map = std::unordered_map<std::uint64_t, Value>;

  /// Returns use(map) for the map that may have this key, under its lock.
  template <class Use>
  auto with(std::uint64_t key, const Use& use) const {
    Shard& shard = shards_[(key >> 20U) % shards_.size()];
    const std::lock_guard lock(shard.mutex);
    return use(shard.map);
  }
  /// For values that never change.
  [[nodiscard]] const Value* find(std::uint64_t key) const {
    return with(key, [&](const Map& map) {
      const auto found = map.find(key);
      return found == map.end() ? nullptr : &found->second;
    });
  }
  void for_each(FunctionRef<void(std::uint64_t, const Value&)> see) const {
    for (Shard& shard : shards_) {
      const std::lock_guard lock(shard.mutex);
      for (const auto& [key, value] : shard.map) see(key, value);
    }
  }

 private:
  struct Shard {
    std::mutex mutex;
    Map map;
  };
  mutable std::array<Shard, 64> shards_;
};

}  // namespace scrutineer::node
