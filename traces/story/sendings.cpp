#include "traces/story/sendings.h"

#include <algorithm>
#include <deque>
#include <map>

namespace scrutineer {
namespace {

// A receiver cannot tell equal messages apart, so any match describes the run. This one has the
// shortest delays, keeps the order, and has a duplicate only if more arrive than were sent.
std::vector<std::size_t> latest_sendings(const kit::Machine& machine, const WorldPath& path) {
  std::map<kit::Value, std::vector<std::size_t>> sendings;
  for (const kit::Value message : path.initial.messages) sendings[message].push_back(0);
  for (std::size_t k = 1; k <= path.steps.size(); ++k) {
    for (const kit::Value one : sent_by(machine, state_after(path, k - 1), path.steps[k - 1].first))
      sendings[one].push_back(k);
  }
  std::vector<std::size_t> sent_at(path.steps.size() + 1);
  for (std::size_t k = path.steps.size(); k > 0; --k) {
    const kit::Action& action = path.steps[k - 1].first;
    if (!machine.kinds().is_delivery(action.kind)) continue;
    std::vector<std::size_t>& left = sendings.at(action.message);
    while (left.back() >= k) left.pop_back();
    sent_at[k] = left.back();
    if (left.size() > 1) left.pop_back();
  }
  return sent_at;
}

}  // namespace

std::vector<kit::Value> sent_by(const kit::Machine& machine, const kit::World& before,
                                const kit::Action& action) {
  std::vector<kit::Value> all;
  for (const auto& [node, event] : machine.events_of(before, action)) {
    const kit::Outcome outcome = machine.protocol().turn(node, before.node[at(node)], event);
    all.insert(all.end(), outcome.sent.begin(), outcome.sent.end());
  }
  return all;
}

std::vector<std::size_t> sending_steps(const kit::Machine& machine, const WorldPath& path) {
  if (machine.protocol().tells_sendings_apart()) return latest_sendings(machine, path);
  std::vector<std::size_t> sent_at = {0};
  std::map<kit::Value, std::deque<std::size_t>> since;  // of what is in flight; several in queues
  for (const kit::Value message : path.initial.messages) since[message].push_back(0);
  for (std::size_t k = 1; k <= path.steps.size(); ++k) {
    const auto& [action, after] = path.steps[k - 1];
    sent_at.push_back(0);
    if (machine.kinds().is_delivery(action.kind)) {
      std::deque<std::size_t>& same = since[action.message];
      sent_at.back() = same.front();
      const unsigned type = machine.protocol().envelope(action.message).type;
      const bool is_post = machine.protocol().service_of(type) >= 0;
      if (is_post || machine.bounds().network != kit::Network::duplicating) same.pop_front();
    }
    for (const kit::Value message : after.messages) since.try_emplace(message);
    for (auto& [message, same] : since) {
      const auto count = static_cast<std::size_t>(
          std::count(after.messages.begin(), after.messages.end(), message));
      same.resize(std::min(same.size(), count));
      while (same.size() < count) same.push_back(k);
    }
  }
  return sent_at;
}

}  // namespace scrutineer
