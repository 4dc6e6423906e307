// Two leaders at one time are no fault of the election if their terms differ, and the fault of many
// an application all the same.
//
// An overlap is reported if the stamps prove it. Times are rounded down: 1 ms between two stamps of
// whole milliseconds is more than nothing, but 1 s between stamps of whole seconds can be what one
// line took; these have to differ by more. A leader that was killed says nothing, and its next line
// is that of a new process: its leadership counts up to the last line that speaks of it.
#include <algorithm>

#include <fmt/format.h>

#include "audit/cluster/history.h"
#include "audit/reading/stamp.h"

namespace scrutineer::audit {
namespace {

struct Reign {
  std::size_t win = 0;
  Time begin = 0;  // by the common clock
  Time end = 0;
};

// The shortest overlap that the stamps of both can prove.
Time provable(const ClusterNode& a, const ClusterNode& b) {
  const Time resolution = std::max(a.resolution, b.resolution);
  const Time least = resolution >= 1000 * millisecond ? 2 * resolution : resolution;
  return std::max(least, millisecond) + a.doubt + b.doubt;
}

}  // namespace

std::string overlaps_lack(const Cluster& cluster) {
  for (const ClusterNode& node : cluster.nodes) {
    const auto is_timeless = [](const Fact& fact) {
      return fact.kind == FactKind::leader && fact.time == no_time;
    };
    if (std::ranges::any_of(node.facts, is_timeless)) {
      return fmt::format("the log of {} has no times in a known form", node.name);
    }
    if (node.clock == ClockBasis::guessed) {
      return fmt::format("nothing connects the clock of {} with those of the others", node.name);
    }
    if (node.resolution >= 1000 * millisecond) {
      return fmt::format(
          "the log of {} has whole seconds only: overlaps of less than {} are not seen", node.name,
          duration_text(2 * node.resolution));
    }
  }
  return "";
}

std::vector<Overlap> find_overlaps(const Cluster& cluster, const std::vector<Win>& wins) {
  std::vector<Reign> reigns;
  for (std::size_t k = 0; k < wins.size(); ++k) {
    const Time offset = cluster.node(wins[k].node).offset;
    if (wins[k].time == no_time || wins[k].end == no_time) continue;
    reigns.push_back({k, wins[k].time + offset, wins[k].end + offset});
  }
  std::stable_sort(reigns.begin(), reigns.end(),
                   [](const Reign& a, const Reign& b) { return a.begin < b.begin; });
  std::vector<Overlap> overlaps;
  std::vector<Reign> open;
  for (const Reign& reign : reigns) {
    std::erase_if(open, [&](const Reign& one) { return one.end <= reign.begin; });
    for (const Reign& one : open) {
      const ClusterNode& a = cluster.node(wins[one.win].node);
      const ClusterNode& b = cluster.node(wins[reign.win].node);
      const Time length = std::min(one.end, reign.end) - reign.begin;
      const bool is_comparable =
          a.clock != ClockBasis::guessed && b.clock != ClockBasis::guessed && &a != &b;
      if (is_comparable && length >= provable(a, b)) {
        overlaps.push_back({one.win, reign.win, length});
      }
    }
    open.push_back(reign);
  }
  return overlaps;
}

}  // namespace scrutineer::audit
