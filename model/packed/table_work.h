// The workers and limits under which a thread makes tables, and analyses them.
//
// Tables, reductions and properties have loops that take seconds for a large protocol, and they
// are called from many places. So a check installs one TableWork for its thread, and each such loop
// asks it. Without one, the loops run in the calling thread and to their end.
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>

#include "model/function_ref.h"
#include "model/kit/coming_turns.h"

namespace scrutineer::kit {

/// Serves the thread that makes it, until it is destroyed.
class TableWork {
 public:
  TableWork() : outer_(std::exchange(current_, this)) {}
  TableWork(const TableWork&) = delete;
  TableWork& operator=(const TableWork&) = delete;
  virtual ~TableWork() { current_ = outer_; }

  /// Null if the thread has none.
  [[nodiscard]] static TableWork* current() { return current_; }

  /// Calls body(0) ... body(count - 1) from any threads. It may throw to end the work.
  virtual void share(std::size_t count, bool is_worth_threads,
                     FunctionRef<void(std::size_t)> body) = 0;
  /// Hears how many rows there are, and what memory the work takes. It may throw to end the work.
  virtual void poll(std::uint64_t rows, std::uint64_t bytes) = 0;
  /// Throws to end the work. Any thread.
  virtual void heed_limits() const = 0;

  /// Announces turns to a node program, which answers them in batches.
  void prepare(const CostlyTurns& rules, std::vector<ComingTurn> turns) {
    const auto among_threads = [&](std::size_t count, FunctionRef<void(std::size_t)> body) {
      share(count, true, body);
    };
    prepare_turns(rules, std::move(turns), among_threads, [&] { heed_limits(); });
  }

 private:
  static inline thread_local TableWork* current_ = nullptr;
  TableWork* outer_;
};

}  // namespace scrutineer::kit
