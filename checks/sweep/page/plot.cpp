#include "checks/sweep/page/plot.h"

#include <algorithm>
#include <cmath>
#include <vector>

#include <fmt/format.h>

#include "model/contract.h"
#include "traces/text/escaping.h"

namespace scrutineer::sweep {
namespace {

// The picture is narrow, so that a phone can show its labels at a readable size.
constexpr double plot_width = 420, plot_height = 230;
constexpr double plot_left = 54, plot_right = 400, plot_top = 40, plot_bottom = 186;

// An axis that begins at 0, and has a label at each multiple of `step`.
struct Scale {
  double step = 1;
  std::size_t steps = 1;

  [[nodiscard]] double end() const { return step * static_cast<double>(steps); }
};

// The step is 1, 2 or 5 times a power of ten, and at least `step_min`.
Scale scale_for(double greatest, double step_min) {
  constexpr double steps_max = 6;
  const double least = std::max(greatest / steps_max, step_min);
  const double power = std::pow(10.0, std::floor(std::log10(least)));
  double step = 10 * power;
  for (const double factor : {5.0, 2.0, 1.0}) {
    if (factor * power >= least) step = factor * power;
  }
  return {step, static_cast<std::size_t>(std::max(std::ceil(greatest / step), 1.0))};
}

double x_of(double seconds, const Scale& across) {
  return plot_left + (plot_right - plot_left) * seconds / across.end();
}

double y_of(double count, const Scale& up) {
  return plot_bottom - (plot_bottom - plot_top) * count / up.end();
}

// A bar includes its upper end. Otherwise a lease's whole seconds would lie beyond the worst time.
std::vector<double> bar_counts(const std::vector<double>& times, const Scale& across) {
  constexpr std::size_t bars_of_step = 5;
  constexpr double rounding = 1e-9;
  std::vector<double> counts(across.steps * bars_of_step);
  const auto bars = static_cast<double>(counts.size());
  for (const double seconds : times) {
    const double nth = std::clamp(std::ceil(seconds / across.end() * bars - rounding), 1.0, bars);
    ++counts[static_cast<std::size_t>(nth) - 1];
  }
  return counts;
}

std::string plot_line(std::string_view style, double x1, double y1, double x2, double y2) {
  return fmt::format(
      "<line class=\"{}\" x1=\"{:.1f}\" y1=\"{:.1f}\" x2=\"{:.1f}\" y2=\"{:.1f}\"/>\n", style, x1,
      y1, x2, y2);
}

std::string plot_label(std::string_view anchor, double x, double y, std::string_view text) {
  return fmt::format("<text text-anchor=\"{}\" x=\"{:.1f}\" y=\"{:.1f}\">{}</text>\n", anchor, x, y,
                     markup_text(text));
}

std::string plot_axes(const Scale& across, const Scale& up, std::string_view counted) {
  std::string text;
  for (std::size_t k = 0; k <= up.steps; ++k) {
    const double count = up.step * static_cast<double>(k);
    const double y = y_of(count, up);
    text += plot_line(k == 0 ? "axis" : "grid", plot_left, y, plot_right, y);
    text += plot_label("end", plot_left - 6, y + 4, fmt::format("{:g}", count));
  }
  for (std::size_t k = 0; k <= across.steps; ++k) {
    const double seconds = across.step * static_cast<double>(k);
    const double x = x_of(seconds, across);
    text += plot_line("axis", x, plot_bottom, x, plot_bottom + 4);
    text += plot_label("middle", x, plot_bottom + 18, fmt::format("{:g}", seconds));
  }
  text += plot_label("middle", (plot_left + plot_right) / 2, plot_height - 6, "simulated seconds");
  return text + fmt::format("<g transform=\"rotate(-90)\">{}</g>\n",
                            plot_label("middle", -(plot_top + plot_bottom) / 2, 13, counted));
}

std::string plot_bars(const std::vector<double>& counts, const Scale& across, const Scale& up) {
  constexpr double height_min = 1.5;  // A single slow failover must not vanish.
  const double span = across.end() / static_cast<double>(counts.size());
  std::string text;
  for (std::size_t k = 0; k < counts.size(); ++k) {
    if (counts[k] == 0) continue;
    const double from = span * static_cast<double>(k);
    const double y = std::min(y_of(counts[k], up), plot_bottom - height_min);
    text += fmt::format(
        "<rect x=\"{:.1f}\" y=\"{:.1f}\" width=\"{:.1f}\" height=\"{:.1f}\">"
        "<title>{:g} to {:g} s: {:g}</title></rect>\n",
        x_of(from, across) + 0.5, y, x_of(span, across) - plot_left - 1, plot_bottom - y, from,
        from + span, counts[k]);
  }
  return text;
}

// The label stands on the side of the line that has more room.
std::string plot_mark(const std::string& label, double x, double y) {
  const bool is_left = x > (plot_left + plot_right) / 2;
  return plot_line("mark", x, y - 9, x, plot_bottom) +
         plot_label(is_left ? "end" : "start", is_left ? x - 4 : x + 4, y, label);
}

}  // namespace

std::string times_plot(const simulation::Durations& times, std::string_view counted) {
  SCRUTINEER_REQUIRES(times.count() > 0);
  constexpr double millisecond = 0.001;
  const Scale across = scale_for(times.worst(), millisecond);
  const std::vector<double> counts = bar_counts(times.kept(), across);
  const Scale up = scale_for(std::ranges::max(counts), 1);
  const std::string median = "median " + simulation::simulated_time_text(times.median());
  const std::string worst = "worst " + simulation::simulated_time_text(times.worst());
  return fmt::format(
      "<svg class=\"plot\" viewBox=\"0 0 {} {}\" role=\"img\" aria-label=\"{}: {}, {}\">\n"
      "{}{}{}{}</svg>\n",
      plot_width, plot_height, markup_text(counted), median, worst, plot_axes(across, up, counted),
      plot_bars(counts, across, up), plot_mark(worst, x_of(times.worst(), across), plot_top - 26),
      plot_mark(median, x_of(times.median(), across), plot_top - 9));
}

}  // namespace scrutineer::sweep
