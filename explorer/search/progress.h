// When a search tells how far it is, and what it tells.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <vector>

#include "explorer/options.h"
#include "explorer/search/result.h"
#include "explorer/store/state_store.h"
#include "explorer/work_clock.h"

namespace scrutineer {

template <class Model>
class SearchProgress {
 public:
  using Clock = WorkClock;
  using Store = StateStore<typename Model::State>;

  /// `options` must outlive it.
  explicit SearchProgress(const SearchOptions& options) : options_(options) {}

  /// The search begins now.
  void begin() { begin_ = last_ = Clock::now(); }
  /// It goes on from a checkpoint with so many states.
  void set_restored(std::uint64_t states) { restored_ = states; }
  [[nodiscard]] Clock::time_point begun() const { return begin_; }
  [[nodiscard]] std::chrono::duration<double> elapsed() const { return Clock::now() - begin_; }

  /// Between two rounds in which the states of a checkpoint are restored.
  void tell_restoring(const Store& store) {
    auto progress = due();
    if (!progress) return;
    progress->is_restoring = true;
    progress->distinct = store.size();
    options_.on_progress(*progress);
  }

  /// Between two rounds: of `level` the states below `from` are expanded.
  void tell(const Store& store, const SearchResult<Model>& result,
            const std::vector<RankLoad>& ranks, std::size_t level, std::uint64_t from) {
    auto progress = due();
    if (!progress) return;
    progress->distinct = store.size();
    for (const std::uint64_t count : result.actions) progress->generated += count;
    progress->expanded = result.expanded;
    progress->level = static_cast<std::uint32_t>(level);
    for (std::size_t l = 0; l < store.level_count(); ++l) {
      progress->level_sizes.push_back(store.level_size(l));
    }
    progress->frontier = progress->level_sizes[level];
    progress->frontier_left = progress->frontier - from;
    progress->memory_bytes = result.memory_bytes;
    progress->ranks = ranks;
    options_.on_progress(*progress);
  }

 private:
  [[nodiscard]] std::optional<Progress> due() {
    std::optional<Progress> progress = due_progress(options_, begin_, last_);
    if (progress) progress->restored = restored_;
    return progress;
  }

  const SearchOptions& options_;
  Clock::time_point begin_;
  Clock::time_point last_;
  std::uint64_t restored_ = 0;
};

}  // namespace scrutineer
