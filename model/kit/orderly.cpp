#include "model/kit/orderly.h"

#include <algorithm>
#include <bit>
#include <utility>
#include <vector>

namespace scrutineer::kit {

Orderly::Orderly(const Machine& machine, int terms, GapWidths widths)
    : machine_(machine),
      terms_(terms),
      gaps_(machine, widths),
      has_common_inputs_(std::any_of(machine.protocol().inputs().begin(),
                                     machine.protocol().inputs().end(),
                                     [](const InputText& input) { return input.is_common; })) {
  const Bounds& bounds = machine.bounds();
  if (bounds.max_crashes == 0 && bounds.max_cuts == 0) return;  // all are heard
  for (ServerId i = 1; i <= bounds.servers; ++i) down_[at(i)] = down(i);
}

Value Orderly::down(ServerId i) const {
  return machine_.protocol().turn(i, machine_.protocol().initial(i), {Event::Kind::crash}).node;
}

// Such a node needs nobody to hear it.
bool Orderly::is_own_quorum(const World& world, ServerId i) const {
  const Protocol& protocol = machine_.protocol();
  return protocol.has_own_quorums() && protocol.is_up(world.node[at(i)]) &&
         protocol.is_electable(world.node, i, ServerSet::only(i));
}

// By somebody who is up.
bool Orderly::is_heard(const World& world, ServerId i) const {
  const int servers = machine_.bounds().servers;
  if (!machine_.is_up(world.node[at(i)])) return false;
  for (ServerId j = 1; j <= servers; ++j) {
    if (j != i && !world.cut.contains(i, j) && machine_.is_up(world.node[at(j)])) return true;
  }
  return servers == 1 || is_own_quorum(world, i);
}

bool Orderly::is_left_out(const World& world, ServerId i, Weather weather) const {
  if (weather == Weather::troubled || has_common_inputs_) return false;
  for (ServerId j = 1; j <= machine_.bounds().servers; ++j) {
    if (j != i && !(world.cut.contains(i, j) && world.cut.contains(j, i))) return false;
  }
  return machine_.bounds().servers > 1 && !is_own_quorum(world, i);
}

ServerSet Orderly::heard(const World& world) const {
  World cluster;
  cluster.node = world.node;
  cluster.cut = world.cut;
  return parts(without_unheard(std::move(cluster)), Weather::calm);
}

ServerSet Orderly::parts(const World& stripped, Weather weather) const {
  ServerSet all;
  for (ServerId i = 1; i <= machine_.bounds().servers; ++i) {
    if (!is_left_out(stripped, i, weather)) all.insert(i);
  }
  return all;
}

World Orderly::without(World world, ServerSet nodes) const {
  for (const auto& [from, to] : all_links(machine_.bounds().servers)) {
    if (nodes.contains(from)) world.node[at(from)] = down(from);
    if (nodes.contains(from) || nodes.contains(to)) world.cut.insert(from, to);
  }
  return world;
}

// That may leave another one unheard. An input of all nodes may need those that are down.
World Orderly::without_unheard(World world) const {
  if (has_common_inputs_) return world;
  const int servers = machine_.bounds().servers;
  for (bool is_done = false; !std::exchange(is_done, true);) {
    for (ServerId i = 1; i <= servers; ++i) {
      if (is_heard(world, i)) continue;
      world.node[at(i)] = down_[at(i)];
      for (ServerId j = 1; j <= servers; ++j) {
        if (j == i || (world.cut.contains(i, j) && world.cut.contains(j, i))) continue;
        world.cut.insert(i, j);
        world.cut.insert(j, i);
        is_done = false;
      }
    }
  }
  return world;
}

int Orderly::latest_term(const World& world, ServerSet nodes) const {
  StateTerms terms;
  for (ServerId i = 1; i <= machine_.bounds().servers; ++i) {
    if (nodes.contains(i)) terms.all |= gaps_.terms_of_node(world.node[at(i)]);
  }
  return terms.latest();
}

// Who has no term yet is as far behind as one in the first. Where gaps can be far, only messages
// that pile up bring ever more terms.
bool Orderly::is_beyond(const StateTerms& terms) const {
  if (terms.all == 1) return false;
  // Under the machine's own bound there has to be room to see that a term is missing.
  if (terms.latest() + 1 >= machine_.protocol().extent().terms) return true;
  if (gaps_.widths().live != GapWidths::exact) {
    return std::popcount(terms.live) > machine_.bounds().servers + terms_;
  }
  return terms.latest() >= std::max(std::countr_zero(terms.live), 1) + terms_;
}

World Orderly::plain(World world, Weather weather) const {
  strip(world, weather);
  const ServerSet nodes = parts(world, weather);
  return gaps_.narrowed(std::move(world), nodes);
}

void Orderly::strip(World& world, Weather weather) const {
  const Protocol& protocol = machine_.protocol();
  if (!has_common_inputs_) {  // which may read what became history
    world.records = {};
    world.marks.clear();
    world.seen = 0;
  }
  if (weather == Weather::troubled) return;
  world = without_unheard(std::move(world));
  world.crashes = world.cuts = 0;
  std::erase_if(world.messages, [&](Value message) {  // that will never be delivered
    const Envelope envelope = machine_.envelope_of(message);
    if (protocol.service_of(envelope.type) >= 0) return false;
    return world.cut.contains(envelope.from, envelope.to) ||
           !machine_.is_up(world.node[at(envelope.to)]);
  });
}

bool Orderly::for_each_step(const World& world, Weather weather, Machine::Sink sink,
                            std::vector<Ready>* ready) const {
  const ActionKinds& kinds = machine_.kinds();
  const auto is_own = [&](const Action& action) {
    return !kinds.is_fault(action.kind) && !kinds.is_delivery(action.kind);
  };
  const auto may_happen = [&](const Action& action) {
    return weather == Weather::troubled || kinds.is_calm(action.kind);
  };
  bool is_quiet = true;
  machine_.for_each_step(
      world, [&](const Action& action) { return !is_own(action) && may_happen(action); },
      [&](const Action& action, const World& next) {
        is_quiet = is_quiet && kinds.is_fault(action.kind);
        sink(action, next);
      });
  if (!is_quiet && ready == nullptr) return false;
  machine_.for_each_step(
      world,
      [&](const Action& action) {
        return is_own(action) && may_happen(action) &&
               (action.server == no_server || !is_left_out(world, action.server, weather));
      },
      [&](const Action& action, const World& next) {
        if (ready != nullptr) ready->emplace_back(action, next.node[at(action.server)]);
        if (is_quiet) sink(action, next);
      });
  return is_quiet;
}

bool Orderly::is_at_rest(const World& world) const {
  return for_each_step(plain(world, Weather::calm), Weather::calm,
                       [](const Action&, const World&) {});
}

}  // namespace scrutineer::kit
