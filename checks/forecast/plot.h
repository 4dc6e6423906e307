// The growth of a search as a picture: states over a bound, on a logarithmic scale.
#pragma once

#include <string>
#include <vector>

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
