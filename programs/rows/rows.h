// What a node program has answered: each answer once, and the rows that lead to them.
//
// Idea: most answers repeat a known `state`, which is most of their text. So a state is parsed and
// kept once, and an answer keeps the rest of its line. Every map is split by its keys' hashes, and
// each part has its own lock, so threads seldom meet.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <unordered_map>
#include <vector>

#include "model/function_ref.h"
#include "programs/wire/wire.h"

namespace scrutineer::node {

/// A request with its answer, after those before it. Immutable.
struct History {
  const History* before = nullptr;  // null for a start
  Request request;
  const Answer* answer = nullptr;
  std::uint64_t local = 0;  // the local state that it leads to; 0 after a panic
  /// The idle row of the same local state that the code was asked just before; null after a replay.
  const History* asked_after = nullptr;
  ServerId server = no_server;
  std::uint32_t length = 1;

  [[nodiscard]] bool is_idle() const { return before != nullptr && before->local == local; }
};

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

/// Any thread. Its functions throw as `read_answer`.
class AnswerStore {
 public:
  /// What Answer has under these names.
  struct Digest {
    std::uint64_t effect, whole_state;
  };

  explicit AnswerStore(const Dialect& dialect) : dialect_(dialect) {}

  /// `is_end`: the line is a panic in the name of a process that has ended.
  [[nodiscard]] const Answer* keep(std::string line, bool is_end = false);
  /// Keeps nothing but spellings.
  [[nodiscard]] Digest digest_of(std::string line);
  /// The first two ways in which the program has written a body or a disk.
  [[nodiscard]] std::vector<std::string> spellings_of(std::uint64_t datum) const;
  /// The request, with its datum as the program wrote it first.
  [[nodiscard]] std::string line_of(const Request& request, bool is_replay = false) const;

  [[nodiscard]] bool any_of(FunctionRef<bool(const Answer&)> is_so) const;
  [[nodiscard]] bool has_state() const { return has_state_; }
  [[nodiscard]] std::uint64_t longest_line() const { return longest_line_; }
  [[nodiscard]] std::uint64_t bytes() const { return bytes_; }

 private:
  [[nodiscard]] Answer read(std::string line, bool keeps_state);
  void note_spellings(const std::string& line);

  const Dialect& dialect_;
  Shards<Answer> answers_;                      // by the hash of their line
  Shards<StateText> states_;                    // by the hash of their text
  Shards<std::vector<std::string>> spellings_;  // by datum
  Shards<bool> spelled_;                        // the hashes of all texts that were looked at
  std::atomic<bool> has_state_{false};
  std::atomic<std::uint64_t> bytes_{0}, longest_line_{1};
};

/// Any thread. The starts count as the rows of the local state 0.
class RowStore {
 public:
  /// The shortest history of a local state; null if there is none.
  [[nodiscard]] const History* history_of(std::uint64_t local) const;
  [[nodiscard]] const History* find(std::uint64_t local, const Request& request) const;
  [[nodiscard]] bool has_rows(std::uint64_t local) const;
  /// Returns the kept row, which another thread may have added first. `compare` hears an earlier
  /// history of the local state that the row leads to; if it throws, nothing is kept.
  const History* add(const History& row, FunctionRef<void(const History&)> compare);

  /// By local state and request; so their order is the same in every run.
  [[nodiscard]] std::vector<const History*> all() const;
  [[nodiscard]] std::uint64_t size() const { return size_; }
  [[nodiscard]] std::uint64_t local_count() const { return local_count_; }
  [[nodiscard]] std::uint64_t bytes() const;

 private:
  struct Local {
    const History* shortest = nullptr;
    std::vector<const History*> rows;               // by request
    std::vector<std::unique_ptr<History>> ways_in;  // for 0: the rows that end in a panic
  };
  Shards<Local> locals_;
  std::atomic<std::uint64_t> size_{0}, local_count_{0};
};

}  // namespace scrutineer::node
