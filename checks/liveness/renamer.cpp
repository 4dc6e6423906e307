#include "checks/liveness/renamer.h"

#include <algorithm>
#include <numeric>

#include "model/kit/renaming.h"

namespace scrutineer::served {
namespace {

using Colours = std::array<std::uint64_t, servers_max + 1>;

std::uint64_t colour_of(std::span<const kit::FieldPlace> fields, kit::Value value, ServerId me) {
  kit::NewNames names{0, 2, 2, 2, 2, 2, 2, 2};
  names[at(me)] = 1;
  return state_hash(renamed(fields, value, names));
}

// Any colours are sound. The less they depend on names, the fewer states there are.
Colours colours_in(const kit::Machine& machine, const kit::World& state) {
  const kit::Protocol& rules = machine.protocol();
  Colours colours{};
  for (ServerId i = 1; i <= machine.bounds().servers; ++i) {
    const kit::Value node = state.node[at(i)];
    colours[at(i)] =
        machine.recall(i, node, [&] { return colour_of(rules.node_fields(), node, i); });
    for (ServerId j = 1; j <= machine.bounds().servers; ++j)
      colours[at(i)] += state.cut.contains(i, j) ? 1U : 0U;
  }
  for (const kit::Value one : state.messages) {
    const kit::Envelope envelope = machine.envelope_of(one);
    const std::uint64_t colour = machine.recall(
        no_server, one, [&] { return colour_of(rules.message_fields(), one, envelope.to); });
    colours[at(envelope.from)] += colour;
    colours[at(envelope.to)] += colour * colour;
  }
  return colours;
}

void sort_servers(const kit::Machine& machine, kit::World& state) {
  const Colours colours = colours_in(machine, state);
  const std::size_t servers = at(machine.bounds().servers);
  if (std::ranges::is_sorted(std::span(colours).subspan(1, servers))) return;
  kit::NewNames names{};
  for (std::size_t i = 1; i <= servers; ++i) {
    for (std::size_t j = 1; j <= servers; ++j) {
      if (std::pair(colours[j], j) <= std::pair(colours[i], i)) ++names[i];
    }
  }
  static_cast<kit::Cluster&>(state) = renamed(machine.protocol(), state, names);
}

}  // namespace

void Renamer::rename(const kit::Machine& machine, kit::World& state, kit::Weather weather) {
  const kit::Bounds& bounds = machine.bounds();
  if (weather == kit::Weather::troubled && state.cuts < bounds.max_cuts) return;
  if (!state.messages.empty()) {
    // A renaming would lose the order of a queue.
    if (!bounds.has_queues()) sort_servers(machine, state);
    return;
  }
  const std::lock_guard lock(mutex_);
  const auto [k, is_new] = idle_.insert(state);
  if (is_new) {
    kit::Cluster& least = least_.emplace_back(state);
    kit::NewNames names;
    std::iota(names.begin(), names.end(), std::uint8_t{0});
    while (std::next_permutation(&names[1], &names[1] + bounds.servers))
      least = std::min(least, renamed(machine.protocol(), state, names));
  }
  static_cast<kit::Cluster&>(state) = least_[k];
}

}  // namespace scrutineer::served
