#include "programs/simulation/runs/mutual_waits.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace scrutineer::simulation {

bool MutualWaits::closes_ring(std::vector<ServerId>& ring) const {
  if (!cluster_[ring.back()].preempted.empty()) return false;
  for (const std::size_t k : cluster_[ring.back()].open_calls) {
    const Message& call = cluster_.messages[k];
    if (call.deliveries == 0 || call.is_answered || !prompt_kinds_.contains(call.kind)) continue;
    if (call.to == ring.front()) return true;
    if (std::ranges::count(ring, call.to) > 0) continue;
    ring.push_back(call.to);
    if (closes_ring(ring)) return true;
    ring.pop_back();
  }
  return false;
}

void MutualWaits::before(const Step& step) {
  suspicion_.clear();
  // A node that has gone down leaves calls unanswered, although it does not wait.
  const bool has_restart = cluster_.faults[Fault::crash] + cluster_.faults[Fault::signal] +
                               cluster_.faults[Fault::failed_write] >
                           0;
  if (step.kind != Step::Kind::timer || !warning.empty() || has_restart) return;
  std::vector<ServerId> ring = {step.node};
  if (!closes_ring(ring)) return;
  std::ranges::sort(ring);
  suspicion_ =
      fmt::format("n{} wait for each other until a deadline passes. In n{}, {}",
                  fmt::join(ring, " and n"), step.node, fmt::join(cluster_.waits(step.node), "; "));
}

void MutualWaits::after(const Step& step) {
  if (step.kind == Step::Kind::deliver && cluster_.messages[step.message].is_answered)
    prompt_kinds_.insert(cluster_.messages[step.message].kind);
  if (suspicion_.empty() || !cluster_[step.node].is_up || !cluster_[step.node].preempted.empty())
    return;
  if (std::vector<ServerId> ring = {step.node}; !closes_ring(ring)) warning = suspicion_;
}

}  // namespace scrutineer::simulation
