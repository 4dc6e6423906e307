// The driver of all random runs: it takes them in parallel, with the answer of a single thread.
//
// A run depends only on its number. So threads may take the runs in any order, if the caller reads
// the results by number and ignores all that follow the first decisive one. Rejected: the result
// that comes first in time, which differs from one command to the next.
#pragma once

#include <atomic>
#include <cstddef>
#include <exception>
#include <vector>

#include "explorer/base/workers.h"
#include "model/function_ref.h"

namespace scrutineer {

/// One batch of runs, numbered from 0.
class NumberedRuns {
 public:
  explicit NumberedRuns(std::size_t count) : errors_(count), end_(count) {}

  /// Calls `run` for each number, until one call returns true or throws. Returns how many runs
  /// count, including that last one. A second call works on only these runs, and skips a run that
  /// has thrown.
  std::size_t take(Workers& workers, FunctionRef<bool(std::size_t)> run) {
    std::atomic<std::size_t> next{0};
    workers.for_each_index(workers.threads(), true, [&](std::size_t) {
      for (std::size_t number = next++; counts(number); number = next++) {
        try {
          if (!has_thrown(number) && run(number)) end_after(number);
        } catch (...) {
          errors_[number] = std::current_exception();
          end_after(number);
        }
      }
    });
    return end_;
  }

  /// Returns false once an earlier run has ended the batch. A long run may then give up.
  [[nodiscard]] bool counts(std::size_t number) const { return number < end_; }
  [[nodiscard]] bool has_thrown(std::size_t number) const { return errors_[number] != nullptr; }
  /// Call this before you read the result of a run.
  void rethrow(std::size_t number) const {
    if (has_thrown(number)) std::rethrow_exception(errors_[number]);
  }

 private:
  void end_after(std::size_t number) {
    std::size_t end = end_;
    while (number + 1 < end && !end_.compare_exchange_weak(end, number + 1)) {
    }
  }

  std::vector<std::exception_ptr> errors_;
  std::atomic<std::size_t> end_;
};

/// Takes one batch, and returns how many of its runs count. Throws what the last of them has
/// thrown.
inline std::size_t take_until(Workers& workers, std::size_t count,
                              FunctionRef<bool(std::size_t)> run) {
  NumberedRuns batch(count);
  const std::size_t taken = batch.take(workers, run);
  if (taken > 0) batch.rethrow(taken - 1);
  return taken;
}

}  // namespace scrutineer
