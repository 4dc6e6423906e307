#include "checks/forecast/growth.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <initializer_list>
#include <numeric>

namespace scrutineer {
namespace {

// What was ahead of searches whose last level had grown so much, compared with the mean growth: the
// logarithm of all their states divided by those found. `doubt` has nine in ten.
struct Typical {
  double growth, ahead, doubt;
};
constexpr std::array typical = {
    Typical{0.0, 0.43, 0.22}, Typical{0.2, 0.76, 0.63}, Typical{0.4, 1.41, 1.20},
    Typical{0.6, 2.73, 1.81}, Typical{0.8, 4.20, 2.50}, Typical{1.0, 5.50, 2.90},
};

// REQUIRES: growth >= 0.
Typical typical_at(double growth) {
  const auto* const after = std::find_if(typical.begin(), typical.end(),
                                         [&](const Typical& one) { return one.growth >= growth; });
  if (after == typical.end()) return typical.back();
  if (after == typical.begin()) return typical.front();
  const Typical& before = *(after - 1);
  const double part = (growth - before.growth) / (after->growth - before.growth);
  return {growth, std::lerp(before.ahead, after->ahead, part),
          std::lerp(before.doubt, after->doubt, part)};
}

// Levels that shrink go on to shrink, mostly ever faster. So each of those to come has at most the
// same part of the one before it, and together they have no more than one and a half times what
// was found.
Typical shrinking(double last, double before, double found) {
  const double part = last / before;
  const double most = std::min(last * part / (1 - part) / found, 1.5);
  return {0, std::log1p(most) / 2, std::log1p(most) / 2};
}

// At what the states of another search, or the first ones of this, have cost. Time is the same for
// every state. Memory is not: large tables are fuller, and what is in transit grows more slowly.
// Ten times the states took between four and ten times the memory. In the end the visited set is
// all of it, and that grows with the states.
ExpectedCost expected(double states, double doubt, const SearchCost& measured, double expanded) {
  constexpr double visited_bytes = 10;  // of a state
  const double factor = states / std::max(measured.states, 1.0);
  const double least = std::min(visited_bytes * states, measured.bytes * factor);
  return {{states, measured.seconds * states / std::max(expanded, 1.0),
           std::max(measured.bytes * std::pow(factor, 0.8), least)},
          doubt,
          doubt * std::pow(std::max(factor, 1.0), 0.2)};
}

// Of a forecast from smaller searches, in so many steps.
double doubt_after(int steps) { return 1.2 + 0.3 * steps; }

// Those that get no more states.
std::vector<std::uint64_t> complete_levels(const BegunSearch& search) {
  std::vector<std::uint64_t> levels = search.levels;
  std::uint64_t before = std::accumulate(levels.begin(), levels.end(), std::uint64_t{0});
  while (!levels.empty() && (before -= levels.back()) > search.expanded) levels.pop_back();
  return levels;
}

}  // namespace

std::optional<ExpectedCost> BegunSearch::foresee() const {
  constexpr std::size_t levels_min = 4;  // the first ones show how a protocol begins, no more
  const std::vector<std::uint64_t> complete = complete_levels(*this);
  if (complete.size() < levels_min || complete.back() == 0) return std::nullopt;
  const auto last = static_cast<double>(complete.back());
  const auto before = static_cast<double>(complete[complete.size() - 2]);
  const double found =
      static_cast<double>(std::accumulate(complete.begin(), complete.end(), std::uint64_t{0}));
  const double mean = std::max(1.0, std::log(last)) / static_cast<double>(complete.size() - 1);
  const Typical usual =
      last < before ? shrinking(last, before, found) : typical_at(std::log(last / before) / mean);
  ExpectedCost cost = expected(found * std::exp(usual.ahead), std::exp(usual.doubt), so_far,
                               static_cast<double>(expanded));
  cost.is_rough = true;
  return cost;
}

void Growth::add(const Bounds& bounds, const SearchCost& cost) {
  if (known_.empty()) least_ = bounds;
  for (std::size_t x = 0; x < bounds.size(); ++x) least_[x] = std::min(least_[x], bounds[x]);
  known_[bounds] = cost;
}

// By the quotient of this pair of bounds.
std::optional<Growth::Guess> Growth::guess_by(std::size_t x, std::size_t y, const Bounds& bounds,
                                              Guesses& made) const {
  const auto lower = [&](std::initializer_list<std::size_t> places) {
    Bounds less = bounds;
    for (const std::size_t place : places) --less[place];
    return guess(less, made);
  };
  const auto less_x = lower({x});
  const auto less_y = lower({y});
  const auto less_both = lower({x, y});
  if (!less_x || !less_y || !less_both) return std::nullopt;
  double sum = 0;
  int count = 0;
  for (std::size_t z = 0; z < bounds.size(); ++z) {
    const auto all = lower({z});
    const auto all_x = lower({z, x});
    const auto all_y = lower({z, y});
    const auto all_both = lower({z, x, y});
    if (!all || !all_x || !all_y || !all_both) continue;
    sum += all->states + all_both->states - all_x->states - all_y->states;
    ++count;
  }
  if (count == 0) return std::nullopt;
  return Guess{less_x->states + less_y->states - less_both->states + sum / count,
               1 + std::max({less_x->steps, less_y->steps, less_both->steps})};
}

std::optional<Growth::Guess> Growth::guess(const Bounds& bounds, Guesses& made) const {
  if (const auto known = known_.find(bounds); known != known_.end()) {
    return Guess{std::log(known->second.states), 0};
  }
  for (std::size_t x = 0; x < bounds.size(); ++x) {
    if (bounds[x] < least_[x]) return std::nullopt;
  }
  if (const auto before = made.find(bounds); before != made.end()) return before->second;
  // Of the guesses by all pairs, those of the fewest steps count.
  std::optional<Guess> best;
  int count = 0;
  for (std::size_t x = 0; x < bounds.size(); ++x) {
    for (std::size_t y = x; y < bounds.size(); ++y) {
      const auto one = guess_by(x, y, bounds, made);
      if (!one || (best && one->steps > best->steps)) continue;
      if (!best || one->steps < best->steps) best = Guess{0, one->steps}, count = 0;
      best->states += one->states;
      ++count;
    }
  }
  if (best) best->states /= count;
  return made[bounds] = best;
}

std::optional<ExpectedCost> Growth::foresee(const Bounds& bounds) const {
  if (known_.empty()) return std::nullopt;
  Guesses made;
  const std::optional<Guess> found = guess(bounds, made);
  if (!found) return std::nullopt;
  const SearchCost& largest =
      std::max_element(known_.begin(), known_.end(), [](const auto& a, const auto& b) {
        return a.second.states < b.second.states;
      })->second;
  ExpectedCost cost =
      expected(std::exp(found->states), doubt_after(found->steps), largest, largest.states);
  constexpr int steps_max = 3;  // with more, it is a guess at guesses
  cost.is_rough = found->steps > steps_max;
  return cost;
}

std::optional<ExpectedCost> Growth::foresee(const Bounds& bounds, const BegunSearch& begun) const {
  const auto cost = foresee(bounds);
  const auto by_levels = begun.foresee();
  // It has what it has, whatever the smaller ones say.
  if (!cost || cost->is_rough || cost->states < begun.so_far.states) return by_levels;
  const auto at = [&](double states, double doubt) {
    return expected(states, doubt, begun.so_far, static_cast<double>(begun.expanded));
  };
  // Where some of the smaller ones are guesses themselves, the levels can refute them.
  if (by_levels && cost->doubt > doubt_after(1)) {
    const double states = std::clamp(cost->states, by_levels->states / by_levels->doubt,
                                     by_levels->states * by_levels->doubt);
    if (states != cost->states) {
      ExpectedCost limited = at(states, std::max(cost->doubt, by_levels->doubt));
      limited.is_rough = true;
      return limited;
    }
  }
  return at(cost->states, cost->doubt);
}

}  // namespace scrutineer
