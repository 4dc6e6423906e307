#include "traces/formats/html_shapes.h"

#include <algorithm>
#include <complex>
#include <numbers>

#include <fmt/format.h>

#include "model/kit/shapes.h"
#include "traces/text/escaping.h"

namespace scrutineer::html {
namespace {

using Point = std::complex<double>;

constexpr double circle_radius = 48, server_radius = 13;

Point place_of(ServerId i, int servers) {
  return std::polar(circle_radius, std::numbers::pi * (2.0 * (i - 1) / servers - 0.5));
}

// A link that works only one way has an arrow in that direction.
std::string link_element(const kit::LinkSet& failed, ServerId from, ServerId to, int servers) {
  if (failed.contains(from, to)) std::swap(from, to);
  const Point begin = place_of(from, servers), end = place_of(to, servers);
  const Point unit = (end - begin) / std::abs(end - begin), tip = end - server_radius * unit;
  const auto text = [](Point one) { return fmt::format("{:.1f},{:.1f}", one.real(), one.imag()); };
  const std::string line = fmt::format("M{} {}", text(begin), text(tip));
  if (!failed.contains(to, from)) return fmt::format("<path d=\"{}\"/>", line);
  if (failed.contains(from, to)) return fmt::format("<path class=\"cut\" d=\"{}\"/>", line);
  return fmt::format("<path class=\"one-way\" d=\"{} M{} {} {}\"/>", line,
                     text(tip - unit * Point(8, 4)), text(tip), text(tip - unit * Point(8, -4)));
}

std::string shape_figure(const kit::LinkSet& failed, int servers) {
  std::string elements;
  for (const auto& [from, to] : kit::all_links(servers)) {
    if (from < to) elements += link_element(failed, from, to, servers);
  }
  for (ServerId i = 1; i <= servers; ++i) {
    const Point place = place_of(i, servers);
    elements += fmt::format(
        "<circle cx=\"{0:.1f}\" cy=\"{1:.1f}\" r=\"{2}\"/><text x=\"{0:.1f}\" "
        "y=\"{1:.1f}\">n{3}</text>",
        place.real(), place.imag(), server_radius, i);
  }
  std::string name = kit::setting_text(failed);
  std::ranges::replace(name, ',', ' ');
  return fmt::format(
      "<figure><svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"-65 -65 130 130\" role=\"img\" "
      "aria-label=\"{0}\">{1}</svg><figcaption>{0}</figcaption></figure>\n",
      markup_text(name), elements);
}

}  // namespace

std::string shapes_section(const Story& story) {
  if (story.failing_shapes.empty()) return "";
  const auto is_server = [&](const Lane& one) {
    return one.name == fmt::format("n{}", &one - story.lanes.data() + 1);
  };
  const auto servers = std::ranges::count_if(story.lanes, is_server);
  std::string figures;
  for (const kit::LinkSet& one : story.failing_shapes)
    figures += shape_figure(one, static_cast<int>(servers));
  return fmt::format(
      "<section class=\"below shapes\"><h2>Failed links that break it ({})</h2>\n"
      "<p class=\"aside\">The simplest shape comes first. A dashed link has failed both ways, and "
      "a "
      "link with an arrow works only in that direction.</p>\n<div>\n{}</div></section>\n",
      story.failing_shapes.size(), figures);
}

}  // namespace scrutineer::html
