#include "model/kit/shapes.h"

#include <algorithm>
#include <array>
#include <bit>
#include <numeric>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace scrutineer::kit {
namespace {

// A search over all sets has a table with a cell for each two of them.
constexpr int both_ways_servers_max = 5, one_way_servers_max = 4;

// A link that fails both ways counts once.
std::vector<std::string> link_texts(const LinkSet& links) {
  std::vector<std::string> all;
  for (const auto& [from, to] : all_links(servers_max)) {
    const bool is_mutual = links.contains(to, from);
    if (links.contains(from, to) && (from < to || !is_mutual))
      all.push_back(fmt::format("n{}{}n{}", from, is_mutual ? '-' : '>', to));
  }
  return all;
}

}  // namespace

void require_few_sets(const Bounds& bounds) {
  const int most = bounds.failing_links == each_set ? both_ways_servers_max : one_way_servers_max;
  if (bounds.servers <= most) return;
  throw SettingError("failing_links",
                     fmt::format("failing_links is {}, and {} servers have too many sets of "
                                 "links; accepted: at most {} servers, or named links",
                                 bounds.failing_links, bounds.servers, most));
}

std::vector<Shape> shapes_of(const Bounds& bounds) {
  const bool is_mutual = bounds.failing_links == each_set;
  auto links = all_links(bounds.servers);
  if (is_mutual) std::erase_if(links, [](const auto& one) { return one.first > one.second; });
  std::vector<Shape> shapes;
  std::set<LinkSet> seen;
  std::array<ServerId, servers_max + 1> names{};
  std::iota(names.begin(), names.end(), 0);
  const auto renamed = [&](unsigned chosen) {
    LinkSet set;
    for (; chosen != 0; chosen &= chosen - 1) {
      const auto [from, to] = links[at(std::countr_zero(chosen))];
      set.insert(names[at(from)], names[at(to)]);
      if (is_mutual) set.insert(names[at(to)], names[at(from)]);
    }
    return set;
  };
  for (unsigned chosen = 1; chosen < 1U << links.size(); ++chosen) {
    if (seen.contains(renamed(chosen))) continue;
    Shape& shape = shapes.emplace_back();
    // The last permutation leaves the names as they were.
    for (bool has_next = true; has_next;) {
      if (seen.insert(renamed(chosen)).second) shape.push_back(renamed(chosen));
      has_next = std::next_permutation(names.begin() + 1, names.begin() + 1 + bounds.servers);
    }
  }
  std::ranges::stable_sort(shapes, {}, [](const Shape& one) { return link_texts(one[0]).size(); });
  return shapes;
}

std::string setting_text(const LinkSet& links) {
  return fmt::to_string(fmt::join(link_texts(links), ","));
}

}  // namespace scrutineer::kit
