#include "checks/forecast/growth.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <initializer_list>
#include <numeric>

#include <fmt/format.h>

#include "traces/text/escaping.h"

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

namespace scrutineer::cli {
namespace {

constexpr double window = 30;  // seconds

double rate(double before, double after, double seconds) {
  return seconds > 0 ? std::max(0.0, after - before) / seconds : 0;
}

}  // namespace

std::optional<std::pair<double, double>> seconds_left(const Progress& progress,
                                                      double expanded_per_second) {
  const BegunSearch begun{progress.level_sizes, progress.expanded, {}};
  const auto expected = begun.foresee();
  constexpr double doubt_max = 6;  // a wider range says nothing
  if (!expected || expected->doubt > doubt_max || expanded_per_second <= 0) return std::nullopt;
  const auto until = [&](double states) {
    // What was found has to be expanded, whatever comes.
    const double all = std::max(states, static_cast<double>(progress.distinct));
    return (all - static_cast<double>(progress.expanded)) / expanded_per_second;
  };
  return std::pair(until(expected->states / expected->doubt),
                   until(expected->states * expected->doubt));
}

Forecast::Sample Forecast::at(double seconds) const {
  const auto after = std::find_if(samples_.begin(), samples_.end(),
                                  [&](const Sample& sample) { return sample.seconds >= seconds; });
  if (after == samples_.begin()) return samples_.front();
  if (after == samples_.end()) return samples_.back();
  const Sample& a = *(after - 1);
  const Sample& b = *after;
  const double part = (seconds - a.seconds) / (b.seconds - a.seconds);
  return {seconds, a.distinct + part * (b.distinct - a.distinct),
          a.expanded + part * (b.expanded - a.expanded)};
}

Outlook Forecast::look(const Progress& progress) {
  Outlook outlook;
  outlook.memory_bytes_max = memory_bytes_max_;
  if (progress.is_restoring || progress.table_rows) return outlook;
  const Sample now{progress.elapsed.count(), static_cast<double>(progress.distinct),
                   static_cast<double>(progress.expanded)};
  // A search with fewer states than before is another one, such as the next round of a check.
  if (!samples_.empty() && now.distinct < samples_.back().distinct) samples_ = {now};
  // The run began with what was restored; how long that took is not known here, hence the first
  // sample of a resumed search is its first progress.
  if (samples_.empty() && progress.restored == 0) samples_.push_back({});
  if (samples_.empty() || now.seconds > samples_.back().seconds) samples_.push_back(now);
  while (samples_.size() > 2 && samples_[1].seconds < now.seconds - 2 * window) {
    samples_.pop_front();
  }

  const double half = std::min(window, (now.seconds - samples_.front().seconds) / 2);
  constexpr double halves_min = 2;  // seconds; below, the whole is told and no trend
  const double span = half < halves_min ? 2 * half : half;
  const Sample recent = at(now.seconds - span);
  outlook.states_per_second = rate(recent.distinct, now.distinct, span);
  if (half >= halves_min) {
    const double before = rate(at(now.seconds - 2 * half).distinct, recent.distinct, half);
    if (before > 0) outlook.trend = outlook.states_per_second / before - 1;
  }
  const auto& sizes = progress.level_sizes;
  if (progress.level > 0 && sizes.size() > progress.level) {
    outlook.growth = static_cast<double>(sizes[progress.level]) /
                     static_cast<double>(std::max<std::uint64_t>(sizes[progress.level - 1], 1));
  }
  if (progress.distinct > 0 && progress.memory_bytes > 0) {
    outlook.bytes_per_state =
        static_cast<double>(progress.memory_bytes) / static_cast<double>(progress.distinct);
  }
  if (memory_bytes_max_ && outlook.bytes_per_state && outlook.states_per_second > 0) {
    const std::uint64_t room =
        *memory_bytes_max_ - std::min(*memory_bytes_max_, progress.memory_bytes);
    outlook.seconds_to_memory_limit =
        static_cast<double>(room) / (*outlook.bytes_per_state * outlook.states_per_second);
  }
  outlook.seconds_left = seconds_left(progress, rate(recent.expanded, now.expanded, span));
  return outlook;
}

}  // namespace scrutineer::cli

namespace scrutineer {
namespace {

constexpr double plot_left = 70, plot_right = 610, plot_top = 50, plot_bottom = 370;
// To be told apart in grey and by those who see no red or no green (Okabe and Ito).
constexpr std::array colours = {"#0072b2", "#d55e00", "#009e73", "#cc79a7", "#56b4e9", "#e69f00"};

class Plot {
 public:
  explicit Plot(const std::vector<PlottedSearch>& searches) : searches_(searches) {
    for (const PlottedSearch& one : searches) {
      first_ = std::min(first_, one.value);
      last_ = std::max(last_, one.value);
      decades_ = std::max(decades_, std::ceil(std::log10(one.states)));
    }
  }

  std::string drawn(const std::string& title, const std::string& bound) {
    text_ = fmt::format(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 760 420\" "
        "font-family=\"sans-serif\" font-size=\"13\">\n"
        "<rect width=\"760\" height=\"420\" fill=\"#ffffff\"/>\n"
        "<text x=\"{}\" y=\"28\" font-size=\"15\">{}</text>\n",
        plot_left, markup_text(title));
    for (int decade = 0; decade <= static_cast<int>(decades_); ++decade) draw_decade(decade);
    for (int value = first_; value <= last_; ++value) {
      add_text(x_of(value), plot_bottom + 20, "middle", fmt::format("{}", value));
    }
    add_text((plot_left + plot_right) / 2, plot_bottom + 42, "middle", bound);
    std::size_t colour = 0;
    for (std::size_t k = 0; k < searches_.size(); ++colour) k = draw_line(k, colour);
    return text_ + "</svg>\n";
  }

 private:
  [[nodiscard]] double x_of(int value) const {
    return first_ == last_
               ? (plot_left + plot_right) / 2
               : plot_left + (plot_right - plot_left) * (value - first_) / (last_ - first_);
  }
  [[nodiscard]] double y_of(double states) const {
    return plot_bottom - (plot_bottom - plot_top) * std::log10(states) / decades_;
  }

  void add_text(double x, double y, const char* anchor, const std::string& text) {
    text_ += fmt::format("<text x=\"{:.1f}\" y=\"{:.1f}\" text-anchor=\"{}\">{}</text>\n", x, y,
                         anchor, markup_text(text));
  }
  void draw_decade(int decade) {
    const double y = y_of(std::pow(10, decade));
    text_ +=
        fmt::format("<line x1=\"{}\" y1=\"{:.1f}\" x2=\"{}\" y2=\"{:.1f}\" stroke=\"#dddddd\"/>\n",
                    plot_left, y, plot_right, y);
    static constexpr std::array units = {"", "k", "M", "G", "T", "P"};
    const auto unit = std::min(static_cast<std::size_t>(decade) / 3, units.size() - 1);
    add_text(
        plot_left - 8, y + 4, "end",
        fmt::format("{:.0f} {}", std::pow(10, decade - 3 * static_cast<int>(unit)), units[unit]));
  }

  // From the search at `begin` on; returns the place after the last one of its line.
  std::size_t draw_line(std::size_t begin, std::size_t number) {
    const char* const colour = colours[number % colours.size()];
    std::size_t k = begin;
    for (; k < searches_.size() && searches_[k].line == searches_[begin].line; ++k) {
      const PlottedSearch& one = searches_[k];
      const double x = x_of(one.value);
      const double y = y_of(one.states);
      if (k > begin) {
        text_ += fmt::format(
            "<line x1=\"{:.1f}\" y1=\"{:.1f}\" x2=\"{:.1f}\" y2=\"{:.1f}\" stroke=\"{}\"{}/>\n",
            x_of(searches_[k - 1].value), y_of(searches_[k - 1].states), x, y, colour,
            one.is_foreseen ? " stroke-dasharray=\"4 4\"" : "");
      }
      text_ +=
          fmt::format("<circle cx=\"{:.1f}\" cy=\"{:.1f}\" r=\"4\" fill=\"{}\" stroke=\"{}\"/>\n",
                      x, y, one.is_foreseen ? "#ffffff" : colour, colour);
    }
    add_text(x_of(searches_[k - 1].value) + 10, y_of(searches_[k - 1].states) + 4, "start",
             searches_[begin].line);
    return k;
  }

  const std::vector<PlottedSearch>& searches_;
  int first_ = 1 << 30;
  int last_ = 0;
  double decades_ = 1;
  std::string text_;
};

}  // namespace

std::string growth_svg(const std::string& title, const std::string& bound,
                       const std::vector<PlottedSearch>& searches) {
  return Plot(searches).drawn(title, bound);
}

}  // namespace scrutineer
