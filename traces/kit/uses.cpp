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

  // Returns what the delivery uses; null if it is in order.
  std::size_t Uses::* deliver(kit::Value message) {
    const std::pair waiting(message, false);
    std::size_t Uses::* use = nullptr;
    auto found = std::find(sent_.begin() + next_, sent_.end(), waiting);
    if (found != sent_.end()) {
      next_ = found - sent_.begin() + 1;
    } else {
      found = std::ranges::find(sent_, waiting);
      use = found == sent_.end() ? &Uses::duplicate : &Uses::reordering;
    }
    if (found != sent_.end()) found->second = true;
    return use;
  }

 private:
  std::vector<std::pair<kit::Value, bool>> sent_;  // with whether it has arrived
  std::ptrdiff_t next_ = 0;                        // the place after the latest that has arrived
};

}  // namespace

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
    const auto note = [&](std::size_t Uses::* use) {
      if (use != nullptr && uses.*use == 0) uses.*use = k + 1;
    };
    const kit::World& before = state_after(path, k);
    const kit::Action& action = path.steps[k].first;
    if (machine.kinds().is_crash[action.kind]) note(&Uses::crash);
    if (machine.spends(action.kind, kit::signal_budget)) note(&Uses::signal);
    if (machine.spends(action.kind, kit::break_budget)) note(&Uses::broken_connection);
    if (machine.kinds().is_step_variant(action.kind)) {
      std::size_t& first = uses.step_variant[machine.kinds().step_variant[action.kind]];
      if (first == 0) first = k + 1;
    }
    if (machine.kinds().is_delivery(action.kind)) {
      note(link_of(action.message).deliver(action.message));
    }
    for (const auto& [i, event] : machine.events_of(before, action)) {
      const bool goes_down = i != no_server && rules.is_up(before.node[at(i)]) &&
                             !rules.is_up(path.steps[k].second.node[at(i)]);
      if (goes_down) note(&Uses::going_down);
      for (const kit::Value message : rules.turn(i, before.node[at(i)], event).sent) {
        link_of(message).send(message);
      }
    }
  }
  return uses;
}

}  // namespace scrutineer::served
