// The shrinker of all random runs: delta debugging over steps.
//
// It leaves out half of the steps, then quarters, down to single ones, and keeps what still fails
// (Zeller and Hildebrandt, "Simplifying and isolating failure-inducing input", IEEE TSE 2002). As
// in Lithium and Hypothesis, it never tries a part alone, since the last steps alone are hardly a
// run.
#pragma once

#include <algorithm>
#include <cstddef>

namespace scrutineer {

/// A subclass owns the failing run, and knows how to replay it. The run fails at all times, so an
/// exception may end any function.
class Shrinker {
 public:
  virtual ~Shrinker() = default;

 protected:
  [[nodiscard]] virtual std::size_t size() const = 0;
  /// Returns whether the time or the budget has run out.
  [[nodiscard]] virtual bool is_over() const = 0;
  /// Leaves out the steps [begin, end) and the later step `also`, if the rest still fails. Steps
  /// that are then impossible go too. `also` may be `size()`, which is no step.
  virtual bool drop(std::size_t begin, std::size_t end, std::size_t also) = 0;

  /// Bisects for a short beginning that fails, for a failure that shows only after the last step.
  void drop_tail() {
    for (std::size_t low = 0; low < size() && !is_over();) {
      const std::size_t middle = (low + size() - 1) / 2;
      if (!drop(middle, size(), size())) low = middle + 1;
    }
  }

  /// Afterwards no single step can be left out, unless `is_over`.
  void drop_chunks() {
    for (std::size_t chunk = std::max<std::size_t>(size() / 2, 1); !is_over();) {
      bool is_shorter = false;
      for (std::size_t begin = 0; begin < size() && !is_over();) {
        const bool is_dropped = drop(begin, std::min(begin + chunk, size()), size());
        is_shorter |= is_dropped;
        if (!is_dropped) begin += chunk;
      }
      if (chunk == 1 && !is_shorter) return;
      if (!is_shorter || chunk > size()) chunk = std::max<std::size_t>(chunk / 2, 1);
    }
  }

  /// Some steps can only go together, such as a crash and its restart.
  bool drop_a_pair() {
    for (std::size_t a = 0; a < size(); ++a) {
      for (std::size_t b = a + 1; b < size(); ++b) {
        if (is_over()) return false;
        if (drop(a, a + 1, b)) return true;
      }
    }
    return false;
  }
};

}  // namespace scrutineer
