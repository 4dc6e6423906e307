// What a search has met at the edge of its tables.
//
// For each marked row it keeps the least state in which the row was reached. So the result depends
// on the set of states that were expanded, and not on threads.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <map>
#include <mutex>
#include <span>
#include <unordered_map>
#include <vector>

#include <oneapi/tbb/enumerable_thread_specific.h>

#include "model/kit/machine.h"
#include "model/packed/state_bits.h"

namespace scrutineer::kit {

/// Any thread may add. `rows` and `strays` require that none does.
class Encounters {
 public:
  struct Row {
    std::uint64_t mark;  // Effect::gain of the row
    WideState state;
    auto operator<=>(const Row&) const = default;
  };

  void add(std::uint32_t mark, std::span<const std::uint64_t> words) {
    WideState state{};
    std::ranges::copy(words, state.begin());
    keep_least(rows_.local(), mark, state);
  }
  /// A state was to be packed, and the tables lack this value of it.
  void add(Value lacking, const World& world) {
    const std::lock_guard lock(straying_);
    keep_least(strays_, lacking, world);
  }
  [[nodiscard]] bool is_any() const { return is_any_.load(); }

  /// A row may come once for each thread.
  [[nodiscard]] std::vector<Row> rows() const {
    std::vector<Row> all;
    for (const auto& some : rows_) {
      for (const auto& [mark, state] : some) all.push_back({mark, state});
    }
    return all;
  }
  [[nodiscard]] const std::map<Value, World>& strays() const { return strays_; }

 private:
  void keep_least(auto& map, auto key, const auto& value) {
    const auto [place, is_new] = map.try_emplace(key, value);
    if (is_new) is_any_ = true;
    if (value < place->second) place->second = value;
  }

  tbb::enumerable_thread_specific<std::unordered_map<std::uint32_t, WideState>> rows_;
  std::mutex straying_;
  std::map<Value, World> strays_;
  std::atomic<bool> is_any_{false};
};

}  // namespace scrutineer::kit
