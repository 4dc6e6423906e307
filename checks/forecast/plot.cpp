#include "checks/forecast/plot.h"

#include <algorithm>
#include <array>
#include <cmath>

#include <fmt/format.h>

#include "traces/text/escaping.h"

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
