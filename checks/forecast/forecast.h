// What a search's progress lets one expect, and no more than that.
//
// Rates are of the last half minute, not of the whole run: a search slows down as its tables
// outgrow the caches, and what counts is how it goes now. The trend compares with the half minute
// before; in a younger run the two halves of what there is.
//
// The time to the memory limit takes the bytes a state has cost so far and the rate of now. Tables
// grow in steps, so it is good to a fifth or so.
//
// How long a search will still take follows from how many states it is expected to have
// (`checks/forecast/growth.h`), at the rate of now. The range is wide while the levels grow; its
// lower end is never below the time for the states that are found and not expanded.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <utility>

#include "explorer/options.h"

namespace scrutineer::cli {

/// What is not known is empty. Times in seconds from now.
struct Outlook {
  double states_per_second = 0;
  std::optional<double> trend;   // of that rate: -0.1 for a tenth less than before
  std::optional<double> growth;  // the frontier's states by those of the level before
  std::optional<double> bytes_per_state;
  std::optional<std::uint64_t> memory_bytes_max;
  std::optional<double> seconds_to_memory_limit;
  std::optional<std::pair<double, double>> seconds_left;  // at least, at most
};

class Forecast {
 public:
  /// `memory_bytes_max`: the limit in force.
  explicit Forecast(std::optional<std::uint64_t> memory_bytes_max)
      : memory_bytes_max_(memory_bytes_max) {}

  /// To be called with each progress of one search, about once a second.
  [[nodiscard]] Outlook look(const Progress& progress);

 private:
  struct Sample {
    double seconds = 0;
    double distinct = 0;
    double expanded = 0;
  };

  [[nodiscard]] Sample at(double seconds) const;

  std::optional<std::uint64_t> memory_bytes_max_;
  std::deque<Sample> samples_;  // of the last minute, and one before
};

/// At least and at most, in nine cases of ten. Empty if it is too early to say.
[[nodiscard]] std::optional<std::pair<double, double>> seconds_left(const Progress& progress,
                                                                    double expanded_per_second);

}  // namespace scrutineer::cli
