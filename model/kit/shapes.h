// Every set of links that can fail, grouped by *shape*. Two sets have the same shape if renaming
// the servers turns one into the other. So the shapes are the graphs on so many vertices (OEIS
// A000088), or the directed graphs (A000273), without the empty one.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "model/kit/links.h"

namespace scrutineer::kit {

/// These values of `failing_links` name every set. With the second, a link may fail one way too.
inline constexpr std::string_view each_set = "each", each_one_way_set = "each-one-way";

[[nodiscard]] inline bool names_every_set(std::string_view failing_links) {
  return failing_links == each_set || failing_links == each_one_way_set;
}

/// A shape is the list of its sets. The first one uses the lowest numbers of servers.
using Shape = std::vector<LinkSet>;

/// Returns "n1-n2,n3>n1", which is a value of `failing_links`.
[[nodiscard]] std::string setting_text(const LinkSet& links);

// ---- REQUIRES: names_every_set(bounds.failing_links)

/// Throws SettingError if the servers have too many sets.
void require_few_sets(const Bounds& bounds);
/// Returns the shapes with the fewest links first.
[[nodiscard]] std::vector<Shape> shapes_of(const Bounds& bounds);

}  // namespace scrutineer::kit
