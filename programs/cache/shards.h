// A concurrent map. It is split into shards with one lock each, so threads seldom contend.
#pragma once

#include <array>
#include <cstdint>
#include <mutex>
#include <unordered_map>

#include "model/function_ref.h"

namespace scrutineer::node {

/// The keys must be hashes. References to values stay valid. The class is thread-safe.
template <class Value>
class Shards {
 public:
  using Map = std::unordered_map<std::uint64_t, Value>;

  /// Locks the shard for this key, and returns use(map).
  template <class Use>
  auto with(std::uint64_t key, const Use& use) const {
    Shard& shard = shards_[(key >> 20U) % shards_.size()];
    const std::lock_guard lock(shard.mutex);
    return use(shard.map);
  }
  /// Use this only for values that never change, since the caller reads them without the lock.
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
