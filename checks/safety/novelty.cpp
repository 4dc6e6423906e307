#include "checks/safety/novelty.h"

#include <algorithm>
#include <array>
#include <exception>

#include "explorer/hunt/novelty_search.h"
#include "model/kit/texts.h"

namespace scrutineer {
namespace {

std::uint64_t joined(std::uint64_t hash, std::uint64_t word) {
  return detail::fold_multiply(detail::fold_multiply(hash, detail::hash_final) ^ word,
                               detail::hash_factor);
}

// Hashes all that belongs to no node and is no message or mark.
std::uint64_t hash_of_surroundings(const kit::World& world) {
  std::uint64_t hash = joined(detail::hash_seed, hash_value(world.cut));
  for (const kit::Value service : world.service) hash = joined(hash, service);
  return joined(hash, (world.seen * 256U + world.crashes) * 256U + world.cuts);
}

// Lists the features of a step at one width: see the header.
struct KitFeatures {
  const kit::Machine& machine;
  int width;

  void operator()(const kit::World* before, const kit::Action* action, const kit::World& state,
                  Features& out) const {
    const ServerId actor = action == nullptr ? no_server : machine.actor_of(*action);
    const std::uint64_t surroundings = hash_of_surroundings(state);
    std::array<std::uint64_t, servers_max + 1> local{};
    ServerSet moved;
    std::uint64_t cluster = surroundings;
    for (ServerId i = 1; i <= machine.bounds().servers; ++i) {
      const std::size_t k = at(i);
      local[k] = joined(joined(detail::hash_seed + k, state.node[k]), state.records[k]);
      cluster = joined(cluster, local[k]);
      if (before == nullptr || i == actor || before->node[k] != state.node[k]) moved.insert(i);
    }
    if (width >= novelty_width_max) {
      for (const kit::Value mark : state.marks) cluster = joined(cluster, mark);
      cluster = joined(cluster, state.marks.size());
      for (const kit::Value message : state.messages) cluster = joined(cluster, message);
      return out.push_back(cluster);
    }
    out.push_back(surroundings);
    if (width >= 4) out.push_back(cluster);
    for (const kit::Value mark : state.marks) out.push_back(joined(detail::hash_seed, ~mark));
    for (ServerId i = 1; i <= machine.bounds().servers; ++i) {
      if (!moved.contains(i)) continue;
      out.push_back(local[at(i)]);
      for (ServerId j = 1; width >= 3 && j <= machine.bounds().servers; ++j) {
        if (j != i) out.push_back(local[at(i)] + local[at(j)]);
      }
      if (width < 2) continue;
      for (const kit::Value message : state.messages) out.push_back(joined(local[at(i)], message));
    }
    // Messages keep their order, so one pass tells the old ones from the new ones.
    std::span<const kit::Value> old;
    if (before != nullptr) old = before->messages;
    for (const kit::Value message : state.messages) {
      const auto found = std::find(old.begin(), old.end(), message);
      const bool is_new = found == old.end();
      if (!is_new) old = {found + 1, old.end()};
      if (!is_new && width >= 2) continue;
      const ServerId to = machine.protocol().envelope(message).to;
      if (is_new || moved.contains(to)) out.push_back(joined(local[at(to)], message));
    }
  }
};

}  // namespace

bool visit_novel(const kit::Machine& machine, std::span<const kit::World> seeds, int width,
                 std::uint64_t states_max, Workers& workers, FunctionRef<void()> poll,
                 FunctionRef<void(const kit::World&)> see) {
  const kit::ReadableModel model(machine);
  NoveltySearch<kit::ReadableModel> search(model, seeds, KitFeatures{machine, width}, workers);
  const auto keep = [&](const kit::World*, const kit::World& state) {
    if (search.kept() > states_max) return false;
    see(state);
    return true;
  };
  const auto ignore_handlers = [](std::uint64_t, const std::exception_ptr& failure) {
    try {
      std::rethrow_exception(failure);
    } catch (const kit::RuleFault&) {
      return;
    } catch (const kit::OutOfRange&) {
      return;
    }
  };
  while (!search.is_over()) {
    poll();
    if (!search.advance(UINT64_MAX, keep, ignore_handlers)) return false;
  }
  return true;
}

}  // namespace scrutineer
