// The rows of a node program: for each local state, its shortest history and its answers.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <vector>

#include "model/function_ref.h"
#include "programs/cache/shards.h"
#include "programs/wire/wire.h"

namespace scrutineer::node {

struct Itinerary;

/// A request with its answer, after those before it. Immutable.
struct Transition {
  const Transition* before = nullptr;  // null for a start
  Request request;
  const Answer* answer = nullptr;
  std::uint64_t local = 0;  // the local state that it leads to; 0 after a panic
  /// What the code had taken when it was asked; null if that was the history `before`.
  const Itinerary* asked_after = nullptr;
  ServerId server = no_server;
  std::uint32_t length = 1;

  [[nodiscard]] bool is_idle() const { return before != nullptr && before->local == local; }
};

/// Any thread. The starts count as the rows of the local state 0.
class TransitionCache {
 public:
  /// The shortest history of a local state; null if there is none.
  [[nodiscard]] const Transition* history_of(std::uint64_t local) const;
  [[nodiscard]] const Transition* find(std::uint64_t local, const Request& request) const;
  /// Returns the rows that lead from this local state to another one.
  [[nodiscard]] std::vector<const Transition*> outgoing(std::uint64_t local) const;
  /// Whether a history of this local state has been replayed, and its last answer compared.
  [[nodiscard]] bool is_tested(std::uint64_t local) const;
  void note_tested(std::uint64_t local);
  /// The shortest histories of the local states that have rows, and are not tested.
  [[nodiscard]] std::vector<const Transition*> untested() const;
  /// Returns the kept row, which another thread may have added first. `compare` hears an earlier
  /// history of the local state that the row leads to; if it throws, nothing is kept.
  const Transition* add(const Transition& transition, FunctionRef<void(const Transition&)> compare);

  /// By local state and request; so their order is the same in every run.
  [[nodiscard]] std::vector<const Transition*> all() const;
  [[nodiscard]] std::uint64_t size() const { return size_; }
  [[nodiscard]] std::uint64_t local_count() const { return local_count_; }
  [[nodiscard]] std::uint64_t bytes() const;

 private:
  struct Local {
    const Transition* shortest = nullptr;
    std::vector<const Transition*> transitions;         // by request
    std::vector<std::unique_ptr<Transition>> incoming;  // for 0: the rows that end in a panic
    bool is_tested = false;
  };
  Shards<Local> locals_;
  std::atomic<std::uint64_t> size_{0}, local_count_{0};
};

}  // namespace scrutineer::node
