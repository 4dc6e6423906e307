// What a search will take, from smaller searches of the same kind and from its own first levels.
//
// **Smaller searches.** To raise a bound multiplies the number of states. That factor itself grows
// with the bounds, by a factor that hardly changes. So with n(b) states for the bounds b, and b-x
// for b with its bound x one lower, the quotient
//
//   q(b, x, y) = n(b) n(b-x-y) / (n(b-x) n(b-y))
//
// is nearly the same for b and for b with any one bound lower, and n(b) follows from smaller
// bounds. x and y may be one bound. Where several pairs of bounds say something, the mean is
// taken. Smaller searches that are not known are foreseen first, in the same way; each of these
// steps adds doubt.
//
// **First levels**, where there are too few smaller searches. The levels of a search grow ever more
// slowly and then shrink. So the growth of the last level, compared with the mean growth since the
// beginning, shows how far the search is. Until levels shrink, this is rough: often it is wrong by
// a factor of two.
//
// `growth_test.cpp` holds the accuracy to recorded searches.
//
// Rejected: a curve fitted to the first levels (its end depends on noise in its beginning); how far
// a smaller search was when its levels grew as fast (better than the levels alone, but not by
// enough to pay for a third method).
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "explorer/options.h"

namespace scrutineer {

/// What a search took, or will take.
struct SearchCost {
  double states = 0;
  double seconds = 0;
  double bytes = 0;
};

/// In nine cases of ten the true numbers are at most `doubt` times as large, or as small.
struct ExpectedCost : SearchCost {
  double doubt = 1;
  double doubt_of_bytes = 1;
  bool is_rough = false;
};

/// A search that is not at its end.
struct BegunSearch {
  std::vector<std::uint64_t> levels;  // states by depth; the last one may get more
  std::uint64_t expanded = 0;
  SearchCost so_far;

  /// From these levels alone. Nothing if it is too early to say.
  [[nodiscard]] std::optional<ExpectedCost> foresee() const;
};

class Growth {
 public:
  /// The values of the bounds that are raised, always in the same order.
  using Bounds = std::vector<int>;

  /// A search that came to its end.
  void add(const Bounds& bounds, const SearchCost& cost);
  [[nodiscard]] bool has(const Bounds& bounds) const { return known_.count(bounds) == 1; }
  /// REQUIRES: has(bounds).
  [[nodiscard]] double states(const Bounds& bounds) const { return known_.at(bounds).states; }

  /// From the searches with smaller bounds; nothing if there are too few.
  [[nodiscard]] std::optional<ExpectedCost> foresee(const Bounds& bounds) const;
  /// The same of a search that was begun: where that is rough, from its levels.
  [[nodiscard]] std::optional<ExpectedCost> foresee(const Bounds& bounds,
                                                    const BegunSearch& begun) const;

 private:
  struct Guess {
    double states = 0;  // their logarithm
    int steps = 0;      // 0: known
  };
  using Guesses = std::map<Bounds, std::optional<Guess>>;

  [[nodiscard]] std::optional<Guess> guess(const Bounds& bounds, Guesses& made) const;
  [[nodiscard]] std::optional<Guess> guess_by(std::size_t x, std::size_t y, const Bounds& bounds,
                                              Guesses& made) const;

  std::map<Bounds, SearchCost> known_;
  Bounds least_;  // of each bound, among those known
};

}  // namespace scrutineer

// -------------------------------------------------------------------------------------------------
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

// -------------------------------------------------------------------------------------------------
// The growth of a search as a picture: states over a bound, on a logarithmic scale.

namespace scrutineer {

struct PlottedSearch {
  std::string line;  // those with one name are joined: "servers 3"
  int value = 0;     // of the bound below
  double states = 0;
  bool is_foreseen = false;
};

/// A stand-alone SVG 1.1 document. `bound`: what is told below. REQUIRES: searches, each with a
/// state or more; those of a line in the order of their values.
[[nodiscard]] std::string growth_svg(const std::string& title, const std::string& bound,
                                     const std::vector<PlottedSearch>& searches);

}  // namespace scrutineer
