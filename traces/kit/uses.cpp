#include "traces/kit/uses.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

namespace scrutineer::served {
namespace {

// The messages of one link, in the order in which they were sent.
class SentOnLink {
 public:
  void send(kit::Value message) { sent_.emplace_back(message, false); }

  // Returns nothing if the delivery is in order.
  std::optional<kit::Fault> deliver(kit::Value message) {
    const std::pair waiting(message, false);
    std::optional<kit::Fault> use;
    auto found = std::find(sent_.begin() + next_, sent_.end(), waiting);
    if (found != sent_.end()) {
      next_ = found - sent_.begin() + 1;
    } else {
      found = std::ranges::find(sent_, waiting);
      use = found == sent_.end() ? kit::Fault::duplicate : kit::Fault::reordering;
    }
    if (found != sent_.end()) found->second = true;
    return use;
  }

 private:
  std::vector<std::pair<kit::Value, bool>> sent_;  // with whether it has arrived
  std::ptrdiff_t next_ = 0;                        // the place after the latest that has arrived
};

}  // namespace

bool is_fault(const kit::Machine& machine, unsigned kind, kit::Fault fault) {
  const kit::ActionKinds& kinds = machine.kinds();
  if (fault == kit::Fault::crash) return kinds.is_crash[kind];
  if (kinds.is_step_variant(kind) && kit::step_variant_faults[kinds.step_variant[kind]] == fault)
    return true;
  return kit::row_of(fault).has_budget() && machine.spends(kind, kit::row_of(fault).budget);
}

Uses uses_of(const Settings& settings, const Path<Model>& path) {
  const kit::Machine& machine = *settings.machine;
  const kit::Protocol& rules = *settings.rules;
  Uses uses;
  std::map<std::pair<ServerId, ServerId>, SentOnLink> links;
  const auto link_of = [&](kit::Value message) -> SentOnLink& {
    const kit::Envelope way = machine.envelope_of(message);
    return links[{way.from, way.to}];
  };
  for (ServerId i = 1; i <= rules.servers(); ++i) {
    for (const kit::Value message : rules.begin(i).sent) link_of(message).send(message);
  }
  for (std::size_t k = 0; k < path.steps.size(); ++k) {
    const auto note = [&](std::size_t& first) { first = first == 0 ? k + 1 : first; };
    const kit::World& before = state_after(path, k);
    const kit::Action& action = path.steps[k].first;
    for (const kit::FaultRow& row : kit::faults) {
      if (is_fault(machine, action.kind, row.fault)) note(uses.fault[row.fault]);
    }
    if (machine.kinds().is_delivery(action.kind)) {
      if (const auto fault = link_of(action.message).deliver(action.message))
        note(uses.fault[*fault]);
    }
    for (const auto& [i, event] : machine.events_of(before, action)) {
      const bool goes_down = i != no_server && rules.is_up(before.node[at(i)]) &&
                             !rules.is_up(path.steps[k].second.node[at(i)]);
      if (goes_down) note(uses.going_down);
      for (const kit::Value message : rules.turn(i, before.node[at(i)], event).sent) {
        link_of(message).send(message);
      }
    }
  }
  return uses;
}

}  // namespace scrutineer::served
