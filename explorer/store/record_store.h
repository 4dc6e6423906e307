// The store for packed states, as records of any length: a visited set that knows them, and a log
// that keeps their order. It is compiled once; `state_store.h` gives it the types of a model.
//
// A round brings the candidates of some slabs. The visited set says which are new. These get the
// next positions, slab by slab and in the order of generation, and go to the log with what is
// asleep in them. A limit on states cuts that order, so it is exact.
//
// On several ranks each has a part of both. The owner of a state knows it (`owners.h`), and
// the holder of its position logs it, and will expand it (`record_layout.h`). The ranks agree on
// positions by telling each other how many new states each slab has.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "explorer/options.h"
#include "explorer/store/level_log.h"
#include "explorer/store/owners.h"
#include "explorer/store/record_layout.h"
#include "explorer/store/round.h"

namespace scrutineer {

class VisitedSet;
class Workers;

/// The successors of a slab, in the order of generation.
struct RecordBatch {
  Bytes states;
  Bytes asleep;  // a record for each state; empty if nothing is asleep in any
  Routes routes;

  void clear() {
    states.cut_to(0);
    asleep.cut_to(0);
  }
  [[nodiscard]] std::uint64_t bytes() const { return states.capacity() + asleep.capacity(); }
};

class RecordStore {
 public:
  RecordStore(const RecordForm& form, const SearchOptions& options);
  ~RecordStore();

  /// A slab of this rank has all its candidates. `slab`: its number in the round. Several threads.
  void hand_in(std::size_t slab, RecordBatch& batch);

  /// Gets the new states of this rank's k-th slab, and the position of the first. Several threads.
  using See = std::function<void(std::size_t k, Records states, std::uint64_t position)>;
  /// Collective. Adds the new states of a round; `batches` are those of `round.own`, all handed in.
  /// After an exception (std::bad_alloc, one of `see`) the levels are as they were before.
  RoundEnd add(Workers& workers, const Round& round, std::span<RecordBatch* const> batches,
               const See& see);

  /// States on all ranks.
  [[nodiscard]] std::uint64_t size() const { return size_; }
  /// In the memory of this rank.
  [[nodiscard]] std::uint64_t bytes() const;
  [[nodiscard]] LevelFile& file() { return file_; }
  [[nodiscard]] Ranks& ranks() const { return ranks_; }
  [[nodiscard]] const Placement& placement() const { return placement_; }
  [[nodiscard]] std::size_t record_bytes() const { return record_bytes_; }
  /// Whether it keeps what is asleep in a state. A single rank stops that if memory gets short.
  [[nodiscard]] bool keeps_sleep() const { return sleep_bytes_ > 0; }

  /// Everything added from now on belongs to the next level; the first call begins level 0.
  void begin_level() { level_begin_.push_back(size_); }
  [[nodiscard]] std::size_t level_count() const { return level_begin_.size(); }
  /// The position of a level's first state.
  [[nodiscard]] std::uint64_t level_begin(std::size_t level) const { return level_begin_[level]; }
  [[nodiscard]] std::uint64_t level_size(std::size_t level) const {
    return (level + 1 == level_count() ? size_ : level_begin_[level + 1]) - level_begin_[level];
  }

  /// Calls f(states, asleep) for those of the positions [from, to) that this rank holds, in order,
  /// some at a time. `asleep` is null unless `with_sleep`. Several threads, while nothing is added.
  void read(std::uint64_t from, std::uint64_t to, bool with_sleep,
            const std::function<void(Records, const char*)>& f) const;

  /// The states below a position are expanded: what was asleep in them is forgotten.
  void retire_below(std::uint64_t position) { asleep_.forget_below(held(position) * sleep_bytes_); }
  /// Collective. Frees what only `add` needs. Returns about how much memory the levels may still
  /// take. It is the same on all ranks, since it decides how a trace is sought.
  std::uint64_t drop_indices();

 private:
  using Batches = std::span<RecordBatch* const>;

  [[nodiscard]] std::uint64_t held(std::uint64_t below) const {
    return placement_.held_below(below, ranks_.rank());
  }
  [[nodiscard]] Records records_of(const RecordBatch& batch) const {
    return {batch.states.data(), batch.states.size() / record_bytes_};
  }
  [[nodiscard]] RoundEnd find_new(Workers& workers, const Round& round, Batches batches);
  void forget_sleep(Batches batches);
  void take_answers(Workers& workers, Batches batches);
  [[nodiscard]] std::vector<std::uint64_t> positions_of(const Round& round,
                                                        std::vector<std::uint64_t> counts) const;
  void keep_new(RecordBatch& batch, const char* is_new, std::size_t count) const;
  void log(std::uint64_t position, Records states, const char* asleep);
  void send_to_holders(Workers& workers, const Round& round, Batches batches,
                       std::span<const std::uint64_t> positions);

  std::size_t record_bytes_;
  std::size_t sleep_bytes_;
  bool spills_;
  Ranks& ranks_;
  Placement placement_;
  Owners owners_;
  std::unique_ptr<VisitedSet> visited_;
  Bytes is_new_;  // a byte for each candidate of this rank in the round
  LevelFile file_;
  LevelLog log_{file_};
  LevelLog asleep_{file_};
  std::uint64_t size_ = 0;
  std::vector<std::uint64_t> level_begin_;
};

}  // namespace scrutineer
