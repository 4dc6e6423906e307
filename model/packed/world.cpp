#include "model/packed/world.h"

#include <bit>
#include <string>

#include "model/packed/encounters.h"

namespace scrutineer::kit {

void pack(const Tables& tables, const World& world, std::span<std::uint64_t> words) {
  const Layout& layout = tables.layout();
  const auto write = [&](const BitField& field, std::uint64_t value, const char* name) {
    if (value > field.mask()) throw PackedOverflow(std::string(name) + " is outside of its bound");
    if (field.width != 0) field.write(words, value);
  };
  // Learned tables note what they lack, and whatever is done with this state is then done again.
  const auto is_known = [&](const auto& number, Value value, const char* fault) {
    if (!number && !tables.is_learned()) throw PackedOverflow(fault);
    if (!number) tables.encounters()->add(value, world);
    return number.has_value();
  };
  for (std::size_t i = 1; i <= static_cast<std::size_t>(tables.bounds().servers); ++i) {
    const auto local = tables.local_of(static_cast<ServerId>(i), world.node[i]);
    is_known(local, world.node[i],
             "a server is in a state that it never reaches within the bounds");
    write(layout.node[i], local.value_or(0), "a server");
    for (std::size_t k = 0; k < layout.record.size(); ++k) {
      const std::uint64_t bit = (world.records[i] >> k) & 1U;
      layout.record[k].write(words, layout.record[k].read(words) | bit << (i - 1));
    }
  }
  for (std::size_t k = 0; k < tables.protocol().services().size(); ++k) {
    const auto state = tables.service_state_of(k, world.service[k]);
    is_known(state, world.service[k],
             "a service is in a state that it never reaches within the bounds");
    write(layout.service[k], state.value_or(0), "a service");
  }
  write(layout.seen, world.seen, "what was seen");
  write(layout.cut, tables.cut_code().encode(world.cut), "cut");
  write(layout.crashes, world.crashes, "crashes");
  write(layout.cuts, world.cuts, "cuts");
  for (std::size_t k = 0; k < layout.spent.size(); ++k) {
    write(layout.spent[k], world.spent[k], "a budget");
  }
  for (const Value mark : world.marks) {
    const auto number = tables.number_of_mark(mark);
    if (!is_known(number, mark, "the history has an event that never happens within the bounds")) {
      continue;
    }
    const std::size_t bit = layout.mark_bit[*number];
    words[bit / 64] |= std::uint64_t{1} << (bit % 64);
  }
  for (const Value message : world.messages) {
    const auto number = tables.number_of(message);
    if (!is_known(number, message, "a message outside of the bounds is in flight")) continue;
    const std::size_t bit = layout.message_bit[*number];
    if (bit == Layout::no_bit) {
      if (!enqueue(tables, *number, words))
        throw PackedOverflow("a queue is longer than max_queue");
      continue;
    }
    words[bit / 64] |= std::uint64_t{1} << (bit % 64);
  }
}

bool enqueue(const Tables& tables, std::uint16_t message, std::span<std::uint64_t> words) {
  const auto [link, code] = tables.layout().place_in_queue[message];
  const Queue& queue = tables.layout().queue[link];
  const std::uint64_t content = queue.place.read(words);
  const unsigned used =
      (static_cast<unsigned>(std::bit_width(content)) + queue.code_bits - 1) / queue.code_bits;
  if (used >= static_cast<unsigned>(tables.bounds().max_queue)) return false;
  queue.place.write(words, content | std::uint64_t{code} << (used * queue.code_bits));
  return true;
}

Cluster unpack_cluster(const Tables& tables, std::span<const std::uint64_t> words) {
  const Layout& layout = tables.layout();
  Cluster cluster;
  for (std::size_t i = 1; i <= static_cast<std::size_t>(tables.bounds().servers); ++i) {
    cluster.node[i] = tables.locals(static_cast<ServerId>(i))[layout.node[i].read(words)];
    for (std::size_t k = 0; k < layout.record.size(); ++k) {
      const auto bit = static_cast<std::uint32_t>((layout.record[k].read(words) >> (i - 1)) & 1U);
      cluster.records[i] |= bit << k;
    }
  }
  for (std::size_t k = 0; k < tables.protocol().services().size(); ++k) {
    cluster.service[k] = tables.service_states(k)[layout.service[k].read(words)];
  }
  cluster.cut = tables.cut_code().decode(layout.cut.read(words));
  cluster.seen = static_cast<std::uint8_t>(layout.seen.read(words));
  for (std::size_t k = 0; k < layout.mark_bit.size(); ++k) {
    const std::size_t bit = layout.mark_bit[k];
    if (((words[bit / 64] >> (bit % 64)) & 1U) != 0) cluster.marks.push_back(tables.marks()[k]);
  }
  return cluster;
}

World unpack(const Tables& tables, std::span<const std::uint64_t> words) {
  const Layout& layout = tables.layout();
  World world;
  static_cast<Cluster&>(world) = unpack_cluster(tables, words);
  world.crashes = static_cast<std::uint8_t>(layout.crashes.read(words));
  world.cuts = static_cast<std::uint8_t>(layout.cuts.read(words));
  for (std::size_t k = 0; k < layout.spent.size(); ++k) {
    world.spent[k] = static_cast<std::uint8_t>(layout.spent[k].read(words));
  }
  for (const Queue& queue : layout.queue) {
    std::uint64_t content = queue.place.read(words);
    for (; content != 0; content >>= queue.code_bits) {
      const std::uint64_t code = content & ((std::uint64_t{1} << queue.code_bits) - 1);
      world.messages.push_back(tables.messages()[queue.message[code - 1]].value);
    }
  }
  for (std::size_t m = 0; m < layout.message_bit.size(); ++m) {
    const std::size_t bit = layout.message_bit[m];
    if (bit != Layout::no_bit && ((words[bit / 64] >> (bit % 64)) & 1U) != 0) {
      world.messages.push_back(tables.messages()[m].value);
    }
  }
  return world;
}

Action unpack(const Tables& tables, const PackedAction& action) {
  const Machine& machine = tables.machine();
  const ActionKinds& kinds = tables.kinds();
  Action readable;
  readable.kind = action.kind;
  if (kinds.is_delivery(action.kind)) {
    readable.message = tables.messages()[action.parameter].value;
  } else if (action.kind == kinds.partition) {
    readable.links = tables.cut_code().decode(action.parameter);
  } else if (action.kind == kinds.cut_link || action.kind == kinds.heal_link) {
    readable.links = tables.cut_code().decode(std::uint64_t{1} << action.parameter);
  } else if (machine.common_input(readable) != nullptr) {
    readable.chosen = ServerSet::from_mask(action.parameter);
  } else if (kinds.is_input(action.kind)) {
    const InputText& input = machine.protocol().inputs()[kinds.input_of(action.kind)];
    const int about = action.parameter & ((1 << peer_bits) - 1);
    const bool is_about = input.has_peer || input.amounts > 0;
    readable.server = is_about ? action.parameter >> peer_bits : action.parameter;
    (input.has_peer ? readable.peer : readable.amount) = is_about ? about : 0;
  } else {
    readable.server = action.parameter;
  }
  return readable;
}

}  // namespace scrutineer::kit
