// How much a case does. By default every case is small. `./bootstrap test --all` sets
// SCRUTINEER_TEST_ALL, and the same cases then run at their full size.
#pragma once

#include <cstddef>
#include <cstdlib>

namespace scrutineer::test {

/// Whether cases run at their full size.
[[nodiscard]] inline bool runs_all() {
  const char* const value = std::getenv("SCRUTINEER_TEST_ALL");
  return value != nullptr && *value != '\0';
}

/// A count or a limit: `small` by default, `large` at full size.
template <class T>
[[nodiscard]] T sized(T small, T large) {
  return runs_all() ? large : small;
}

/// For a run that must get somewhere before its time limit. Calls `is_enough(milliseconds)` with
/// ever longer limits until it returns true, so a slow machine takes longer and does not fail.
void raise_time_limit(int milliseconds, const auto& is_enough) {
  while (!is_enough(milliseconds) && milliseconds < 30'000) milliseconds *= 3;
}

/// Thins out a loop: `if (sample.skips()) continue;`. It keeps the first round and then one in
/// `step`; at full size, one in `full_step`. In nested loops, a step that shares no factor with the
/// length of the inner loop varies both.
class Sample {
 public:
  explicit Sample(std::size_t step, std::size_t full_step = 1) : step_(sized(step, full_step)) {}
  [[nodiscard]] bool skips() { return round_++ % step_ != 0; }

 private:
  std::size_t step_;
  std::size_t round_ = 0;
};

}  // namespace scrutineer::test
