#include "checks/safety/novelty.h"

#include <algorithm>
#include <array>
#include <bit>
#include <exception>

#include "model/contract.h"
#include "model/kit/coming_turns.h"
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
  if (const auto spent = std::bit_cast<std::uint64_t>(world.spent)) hash = joined(hash, spent);
  return joined(hash, (world.seen * 256U + world.crashes) * 256U + world.cuts);
}

std::uint64_t hash_of_node(const kit::World& world, std::size_t k,
                           kit::Value members = ~kit::Value{0}) {
  return joined(detail::hash_seed + (k << 32U) + world.records[k], world.node[k] & members);
}

void list_queues(const kit::Machine& machine, const kit::World& state,
                 std::span<const std::uint64_t> local, Features& out) {
  constexpr std::size_t room = servers_max + 1;
  std::array<std::uint8_t, room * room> lengths{};
  for (const kit::Value message : state.messages) {
    const kit::Envelope way = machine.envelope_of(message);
    const std::uint64_t place = ++lengths[at(way.from) * room + at(way.to)];
    out.push_back(joined(joined(local[at(way.to)], message), place));
  }
  for (ServerId from = 1; from <= machine.bounds().servers; ++from) {
    for (ServerId to = 1; to <= machine.bounds().servers; ++to) {
      out.push_back(joined(~local[at(from)], lengths[at(from) * room + at(to)] * room + at(to)));
    }
  }
}

}  // namespace

std::uint64_t hash_without_messages(const kit::World& world, kit::Value members) {
  std::uint64_t hash = hash_of_surroundings(world);
  for (std::size_t k = 1; k <= servers_max; ++k) hash += hash_of_node(world, k, members);
  for (const kit::Value mark : world.marks) hash = joined(hash, mark);
  return hash;
}

void list_features(const kit::Machine& machine, int width, const kit::World* before,
                   const kit::Action* action, const kit::World& state, Features& out) {
  if (width >= novelty_width_max) {
    std::uint64_t hash = ~hash_without_messages(state);
    for (const kit::Value message : state.messages) hash = joined(hash, message);
    return out.push_back(hash);
  }
  const ServerId actor = action == nullptr ? no_server : machine.actor_of(*action);
  const int servers = machine.bounds().servers;
  std::uint64_t context = hash_of_surroundings(state);
  out.push_back(context);
  for (const kit::Value mark : state.marks) {
    out.push_back(joined(detail::hash_seed, ~mark));
    context += out.back();
  }
  std::array<std::uint64_t, servers_max + 1> local{};
  // What a call brings depends on the node and the service together.
  const kit::Value service = machine.protocol().has_opaque_service() ? state.service[0] : 0;
  ServerSet moved;
  for (ServerId i = 1; i <= servers; ++i) {
    const std::size_t k = at(i);
    local[k] = hash_of_node(state, k) + (width >= 4 ? context : service);
    if (service != 0 && before != nullptr && before->service[0] != service) moved.insert(i);
    if (before == nullptr || i == actor || before->node[k] != state.node[k]) moved.insert(i);
  }
  const bool has_all_messages = width == 2 || width == 3;
  if (width == 5) out.push_back(hash_without_messages(state));
  for (ServerId i = 1; i <= servers; ++i) {
    if (!moved.contains(i)) continue;
    out.push_back(local[at(i)]);
    for (ServerId j = 1; (width == 3 || width == 4) && j <= servers; ++j) {
      if (j != i) out.push_back(local[at(i)] + local[at(j)]);
    }
    if (!has_all_messages) continue;
    for (const kit::Value message : state.messages) out.push_back(joined(local[at(i)], message));
  }
  if (machine.bounds().has_queues()) list_queues(machine, state, local, out);
  // Messages keep their order, so one pass tells the old ones from the new ones.
  std::span<const kit::Value> old;
  if (before != nullptr) old = before->messages;
  for (const kit::Value message : state.messages) {
    const auto found = std::find(old.begin(), old.end(), message);
    const bool is_new = found == old.end();
    if (!is_new) old = {found + 1, old.end()};
    if (!is_new && has_all_messages) continue;
    const ServerId to = machine.envelope_of(message).to;
    if (is_new || moved.contains(to)) out.push_back(joined(local[at(to)], message));
  }
}

std::function<void(const std::deque<kit::World>&, std::size_t)> announcer(
    const kit::Machine& machine, Workers& workers, std::function<void()> poll) {
  SCRUTINEER_REQUIRES(machine.protocol().has_costly_turns());
  const kit::CostlyTurns& costly = *machine.protocol().abilities().costly_turns;
  return [&machine, &costly, &workers, poll = std::move(poll), calls = std::uint64_t{0}](
             const std::deque<kit::World>& frontier, std::size_t count) mutable {
    constexpr std::size_t states_per_call_max = 16;  // beyond, to list the turns costs more
    const std::uint64_t before = std::exchange(calls, costly.call_counts().calls);
    if ((calls - before + 1) * states_per_call_max < count) return;
    std::vector<kit::ComingTurn> turns;
    for (std::size_t k = 0; k < count; ++k) add_coming_turns(machine, frontier[k], turns);
    const auto share = [&](std::size_t slices, FunctionRef<void(std::size_t)> body) {
      workers.for_each_index(slices, true, body);
    };
    prepare_turns(costly, std::move(turns), share, poll);
  };
}

bool visit_novel(const kit::Machine& machine, std::span<const kit::World> seeds, int width,
                 std::uint64_t states_max, Workers& workers, FunctionRef<void()> poll,
                 FunctionRef<void(const kit::World&)> see, const std::function<void()>& heed_limits,
                 const std::function<bool(const kit::World&)>& is_sought) {
  const kit::ReadableModel model(machine.remembering());
  const auto list = [&](const kit::World* before, const kit::Action* action,
                        const kit::World& state, Features& out) {
    list_features(model.machine(), width, before, action, state, out);
    if (is_sought && is_sought(state)) out.push_back(detail::hash_final);
  };
  NoveltySearch<kit::ReadableModel> search(model, seeds, list, workers);
  if (machine.protocol().has_costly_turns()) {
    search.set_courtesy({announcer(model.machine(), workers, heed_limits), heed_limits});
  }
  const auto keep = [&](const kit::World*, const kit::World& state) {
    if (search.kept() > states_max) return false;
    see(state);
    return true;
  };
  const auto ignore_handlers = [](std::uint64_t, const std::exception_ptr& failure) {
    (void)kit::fault_in([&] { std::rethrow_exception(failure); });
  };
  while (!search.is_over()) {
    poll();
    if (!search.advance(UINT64_MAX, keep, ignore_handlers)) return false;
  }
  return true;
}

}  // namespace scrutineer
