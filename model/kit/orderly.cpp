#include "model/kit/orderly.h"

#include <algorithm>
#include <bit>
#include <utility>
#include <vector>

namespace scrutineer::kit {

Orderly::Orderly(const Machine& machine, int terms)
    : machine_(machine),
      terms_(terms),
      has_common_inputs_(std::any_of(machine.protocol().inputs().begin(),
                                     machine.protocol().inputs().end(),
                                     [](const InputText& input) { return input.is_common; })) {
  const Bounds& bounds = machine.bounds();
  const Protocol& protocol = machine.protocol();
  if (bounds.max_crashes == 0 && bounds.max_cuts == 0) return;  // all are heard
  Event crash;
  crash.kind = Event::Kind::crash;
  for (ServerId i = 1; i <= protocol.servers(); ++i) {
    down_[at(i)] = protocol.turn(i, protocol.initial(i), crash).node;
  }
}

// By somebody who is up.
bool Orderly::is_heard(const World& world, ServerId i) const {
  const Protocol& protocol = machine_.protocol();
  if (!protocol.is_up(world.node[at(i)])) return false;
  for (ServerId j = 1; j <= protocol.servers(); ++j) {
    if (j != i && !world.cut.contains(i, j) && protocol.is_up(world.node[at(j)])) return true;
  }
  return protocol.servers() == 1;
}

bool Orderly::is_left_out(const World& world, ServerId i, Weather weather) const {
  if (weather == Weather::troubled || has_common_inputs_) return false;
  for (ServerId j = 1; j <= machine_.bounds().servers; ++j) {
    if (j != i && !(world.cut.contains(i, j) && world.cut.contains(j, i))) return false;
  }
  return machine_.bounds().servers > 1;
}

ServerSet Orderly::heard(const World& world) const {
  World cluster;
  cluster.node = world.node;
  cluster.cut = world.cut;
  cluster = without_unheard(std::move(cluster));
  ServerSet all;
  for (ServerId i = 1; i <= machine_.bounds().servers; ++i) {
    if (!is_left_out(cluster, i, Weather::calm)) all.insert(i);
  }
  return all;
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

TermRange Orderly::terms_of_nodes(const World& world, Weather weather) const {
  const Protocol& protocol = machine_.protocol();
  TermRange range{servers_max + 1, 0};
  for (ServerId i = 1; i <= protocol.servers(); ++i) {
    if (is_left_out(world, i, weather)) continue;
    range = terms_in(protocol.node_fields(), world.node[at(i)], range);
  }
  return range;
}

// Calls visit(fields, value, type, is_node) for all that has terms.
template <class Visit, class AnyWorld>
void Orderly::for_each_value(AnyWorld& world, Weather weather, const Visit& visit) const {
  const Protocol& protocol = machine_.protocol();
  for (ServerId i = 1; i <= protocol.servers(); ++i) {
    if (!is_left_out(world, i, weather)) visit(protocol.node_fields(), world.node[at(i)], 0U, true);
  }
  for (std::size_t k = 0; k < protocol.services().size(); ++k) {
    visit(protocol.services()[k].fields, world.service[k], 0U, true);
  }
  for (auto& message : world.messages) {
    visit(protocol.message_fields(), message, protocol.envelope(message).type, false);
  }
}

// In a message 0 may be the term of an entry that is not there.
Orderly::Terms Orderly::terms_of(const World& world, Weather weather) const {
  unsigned of_entries = 0;
  unsigned of_nodes = 0;
  unsigned of_messages = 0;
  for_each_value(world, weather, [&](auto fields, Value value, unsigned type, bool is_node) {
    for (const FieldPlace& field : fields) {
      unsigned& all = field.kind == FieldKind::entries ? of_entries
                      : is_node                        ? of_nodes
                                                       : of_messages;
      (void)with_terms(
          {&field, 1}, value, [&](int term) { return all |= 1U << term, term; }, type);
    }
  });
  const unsigned live = of_nodes | (of_messages & ~of_entries & ~1U);
  const unsigned old = of_entries & ((live & -live) - 1);
  return {old, live | (of_entries & ~old)};
}

bool Orderly::is_beyond(const World& plain, Weather weather) const {
  const Terms terms = terms_of(plain, weather);
  const int latest = static_cast<int>(std::bit_width(terms.live)) - 1;
  // Under the machine's own bound there has to be room to see that a term is missing.
  return latest > terms_ + std::popcount(terms.old) ||
         (terms.old != 0 && latest + 1 >= machine_.protocol().extent().terms);
}

World Orderly::plain(World world, Weather weather) const {
  const Protocol& protocol = machine_.protocol();
  const bool is_calm = weather == Weather::calm;
  if (!has_common_inputs_) {  // which may read what became history
    world.records = {};
    world.marks.clear();
    world.seen = 0;
  }
  if (is_calm) {
    world = without_unheard(std::move(world));
    world.crashes = world.cuts = 0;
  }
  std::erase_if(world.messages, [&](Value message) {  // that will never be delivered
    const Envelope envelope = protocol.envelope(message);
    if (!is_calm || protocol.service_of(envelope.type) >= 0) return false;
    return world.cut.contains(envelope.from, envelope.to) ||
           !protocol.is_up(world.node[at(envelope.to)]);
  });
  const Terms terms = terms_of(world, weather);
  const int by = std::countr_zero(terms.live) - std::popcount(terms.old) - 1;
  if (terms.live == 0 || by <= 0) return world;
  const auto lower = [&](int term) {
    const unsigned up_to_it = (2U << term) - 1;
    return (terms.live & up_to_it) != 0 ? term - by : std::popcount(terms.old & up_to_it);
  };
  for_each_value(world, weather, [&](auto fields, Value& value, unsigned type, bool) {
    value = with_terms(fields, value, lower, type);
  });
  return world;
}

std::optional<World> Orderly::one_term_later(World world, Weather weather) const {
  const Terms terms = terms_of(world, weather);
  if (terms.live == 0 || (terms.live & 1U) != 0) return std::nullopt;
  const auto later = [](int term) { return term == 0 ? 0 : term + 1; };
  for_each_value(world, weather, [&](auto fields, Value& value, unsigned type, bool) {
    value = with_terms(fields, value, later, type);
  });
  return world;
}

bool Orderly::for_each_step(const World& world, Weather weather, const Sink& sink,
                            std::vector<Ready>* ready) const {
  const ActionKinds& kinds = machine_.kinds();
  std::vector<std::pair<Action, World>> own;
  bool is_quiet = true;
  machine_.for_each_step(world, [&](const Action& action, World next) {
    if (kinds.is_fault(action.kind)) {
      if (weather == Weather::troubled) sink(action, std::move(next));
    } else if (kinds.is_delivery(action.kind)) {
      is_quiet = false;
      sink(action, std::move(next));
    } else if (action.server == no_server || !is_left_out(world, action.server, weather)) {
      if (ready != nullptr) ready->emplace_back(action, next.node[at(action.server)]);
      if (is_quiet) own.emplace_back(action, std::move(next));
    }
  });
  if (!is_quiet) return false;
  for (auto& [action, next] : own) sink(action, std::move(next));
  return true;
}

bool Orderly::is_at_rest(const World& world) const {
  return for_each_step(plain(world, Weather::calm), Weather::calm,
                       [](const Action&, const World&) {});
}

}  // namespace scrutineer::kit
