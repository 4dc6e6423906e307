#include "programs/cache/transitions.h"

#include <algorithm>
#include <utility>

namespace scrutineer::node {
namespace {

auto place_among(const std::vector<const Transition*>& transitions, const Request& request) {
  return std::ranges::lower_bound(transitions, request, {}, &Transition::request);
}

}  // namespace

const Transition* TransitionCache::history_of(std::uint64_t local) const {
  return locals_.with(local, [&](const Shards<Local>::Map& map) {
    const auto found = map.find(local);
    return found == map.end() ? nullptr : found->second.shortest;
  });
}

const Transition* TransitionCache::find(std::uint64_t local, const Request& request) const {
  return locals_.with(local, [&](const Shards<Local>::Map& map) -> const Transition* {
    const auto found = map.find(local);
    if (found == map.end()) return nullptr;
    const auto transition = place_among(found->second.transitions, request);
    return transition != found->second.transitions.end() && (*transition)->request == request
               ? *transition
               : nullptr;
  });
}

std::vector<const Transition*> TransitionCache::outgoing(std::uint64_t local) const {
  std::vector<const Transition*> transitions;
  locals_.with(local, [&](const Shards<Local>::Map& map) {
    for (const Transition* transition : map.at(local).transitions) {
      if (transition->local != 0 && transition->local != local) transitions.push_back(transition);
    }
  });
  return transitions;
}

bool TransitionCache::is_tested(std::uint64_t local) const {
  return locals_.with(local, [&](Shards<Local>::Map& map) { return map[local].is_tested; });
}

void TransitionCache::note_tested(std::uint64_t local) {
  locals_.with(local, [&](Shards<Local>::Map& map) { map[local].is_tested = true; });
}

std::vector<const Transition*> TransitionCache::untested() const {
  std::vector<const Transition*> all;
  locals_.for_each([&](std::uint64_t key, const Local& one) {
    if (key != 0 && !one.is_tested && !one.transitions.empty()) all.push_back(one.shortest);
  });
  return all;
}

// Adds the resulting local state first, so that a thread that finds the transition finds the state.
const Transition* TransitionCache::add(const Transition& transition,
                                       FunctionRef<void(const Transition&)> compare) {
  const Transition* const added = locals_.with(transition.local, [&](Shards<Local>::Map& map) {
    Local& there = map[transition.local];
    if (there.shortest != nullptr) compare(*there.shortest);
    const Transition* const kept =
        there.incoming.emplace_back(std::make_unique<Transition>(transition)).get();
    if (transition.local == 0) return kept;
    if (there.shortest == nullptr) ++local_count_;
    if (there.shortest == nullptr || transition.length < there.shortest->length)
      there.shortest = kept;
    return kept;
  });
  const std::uint64_t from = transition.before == nullptr ? 0 : transition.before->local;
  return locals_.with(from, [&](Shards<Local>::Map& map) {
    std::vector<const Transition*>& transitions = map[from].transitions;
    const auto place = place_among(transitions, transition.request);
    if (place != transitions.end() && (*place)->request == transition.request) return *place;
    ++size_;
    return *transitions.insert(place, added);
  });
}

std::vector<const Transition*> TransitionCache::all() const {
  std::vector<std::pair<std::uint64_t, std::vector<const Transition*>>> by_local;
  locals_.for_each(
      [&](std::uint64_t key, const Local& one) { by_local.emplace_back(key, one.transitions); });
  std::ranges::sort(by_local, {}, [](const auto& one) { return one.first; });
  std::vector<const Transition*> transitions;
  for (const auto& [local, some] : by_local)
    transitions.insert(transitions.end(), some.begin(), some.end());
  return transitions;
}

std::uint64_t TransitionCache::bytes() const {
  // Each transition also has entries in our lists and in the cache of Rules.
  constexpr std::uint64_t overhead_bytes = 112;
  return size_ * (sizeof(Transition) + overhead_bytes) + local_count_ * 2 * sizeof(Local);
}

}  // namespace scrutineer::node
