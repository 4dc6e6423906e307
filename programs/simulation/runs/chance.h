// The random choices of one run.
#pragma once

#include <initializer_list>
#include <iterator>

#include "explorer/walks/random_walk.h"
#include "programs/simulation/cluster/step.h"

namespace scrutineer::simulation {

/// It uses only integers, so that a seed gives the same run on every processor.
class Chance {
 public:
  explicit Chance(std::uint64_t seed) : source_(seed, 0) {}

  [[nodiscard]] int below(int count) { return static_cast<int>(source_.below(at(count))); }
  [[nodiscard]] bool percent(int odds) { return odds > 0 && below(100) < odds; }
  /// Returns a number that the wire accepts as a seed.
  [[nodiscard]] std::uint32_t seed() {
    return 1 + static_cast<std::uint32_t>(source_.below(1U << 30U));
  }

  template <class List = std::initializer_list<int>>
  [[nodiscard]] auto one_of(const List& all) {
    SCRUTINEER_REQUIRES(all.begin() != all.end());
    return *std::next(all.begin(), below(static_cast<int>(all.size())));
  }

  [[nodiscard]] Time up_to(Time most) {
    return Time(source_.below(static_cast<std::uint64_t>(most.count()) + 1));
  }
  /// Each doubling of the time is equally likely.
  [[nodiscard]] Time between(Time least, Time most) {
    least = std::max(least, Time(1));
    int doublings = 1;
    while (least * (std::int64_t{2} << doublings) <= most) ++doublings;
    const int k = below(doublings);
    const Time from = least * (std::int64_t{1} << k);
    return from + up_to(k + 1 == doublings ? std::max(most - from, Time()) : from);
  }

 private:
  RandomSource source_;
};

}  // namespace scrutineer::simulation
