// The cache of a node program's transitions, with the shortest history of each local state.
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

/// One request in one local state, with its answer. Through `before`, a transition also represents
/// the *history* that ends with it. A cached transition never changes.
struct Transition {
  const Transition* before = nullptr;  // It is null for a start.
  Request request;
  const Answer* answer = nullptr;
  std::uint64_t local = 0;  // The resulting local state, or 0 if the node no longer runs.
  /// The requests that the process had really handled before this one. Null means the history
  /// `before`.
  const Itinerary* asked_after = nullptr;
  ServerId server = no_server;
  std::uint32_t length = 1;

  [[nodiscard]] bool is_idle() const { return before != nullptr && before->local == local; }
};

/// The class is thread-safe. Starts are stored as transitions from the local state 0.
class TransitionCache {
 public:
  /// Returns the last transition of a local state's shortest history, or null for an unknown state.
  [[nodiscard]] const Transition* history_of(std::uint64_t local) const;
  [[nodiscard]] const Transition* find(std::uint64_t local, const Request& request) const;
  /// Returns the transitions that lead from this local state to another one.
  [[nodiscard]] std::vector<const Transition*> outgoing(std::uint64_t local) const;
  /// Returns whether a history of this local state has been replayed, and its last answer compared.
  [[nodiscard]] bool is_tested(std::uint64_t local) const;
  void note_tested(std::uint64_t local);
  /// Returns the shortest history of each untested local state that has transitions.
  [[nodiscard]] std::vector<const Transition*> untested() const;
  /// Returns the cached transition, which another thread may have added first. If the resulting
  /// local state is known, `compare` gets its shortest history. If `compare` throws, nothing is
  /// added.
  const Transition* add(const Transition& transition, FunctionRef<void(const Transition&)> compare);

  /// Returns all transitions, sorted by local state and request so that the order is reproducible.
  [[nodiscard]] std::vector<const Transition*> all() const;
  [[nodiscard]] std::uint64_t size() const { return size_; }
  [[nodiscard]] std::uint64_t local_count() const { return local_count_; }
  [[nodiscard]] std::uint64_t bytes() const;

 private:
  struct Local {
    const Transition* shortest = nullptr;
    std::vector<const Transition*> transitions;  // They are sorted by request.
    /// The state 0 owns the transitions after which the node no longer runs.
    std::vector<std::unique_ptr<Transition>> incoming;
    bool is_tested = false;
  };
  Shards<Local> locals_;
  std::atomic<std::uint64_t> size_{0}, local_count_{0};
};

}  // namespace scrutineer::node
