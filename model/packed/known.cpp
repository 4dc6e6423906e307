#include "model/packed/known.h"

#include <algorithm>
#include <map>
#include <numeric>

#include <fmt/format.h>

#include "model/kit/condition.h"
#include "model/kit/renaming.h"
#include "model/packed/images.h"

namespace scrutineer::kit {
namespace {

// Exchanges of neighbours make up all renamings.
std::vector<NewNames> neighbour_exchanges(int servers) {
  std::vector<NewNames> all;
  for (std::size_t a = 1; a < at(servers); ++a) {
    NewNames& to = all.emplace_back();
    std::iota(to.begin(), to.end(), std::uint8_t{0});
    std::swap(to[a], to[a + 1]);
  }
  return all;
}

// Calls visit(set, fields) for each set of values, in a fixed order.
template <class AnyKnown, class Visit>
void for_each_set(AnyKnown& known, const Protocol& protocol, const Visit& visit) {
  for (ServerId i = 1; i <= protocol.servers(); ++i) {
    visit(known.locals[at(i)], protocol.node_fields());
  }
  for (std::size_t k = 0; k < protocol.services().size(); ++k) {
    visit(known.services[k], protocol.services()[k].fields);
  }
  visit(known.messages, protocol.message_fields());
  visit(known.marks, protocol.mark_fields());
}

std::string most_of(std::string_view what, const std::map<std::string_view, std::size_t>& counts) {
  const auto most =
      std::ranges::max_element(counts, {}, [](const auto& one) { return one.second; });
  return fmt::format("the {} {} ({} value{})", what, most->first, most->second,
                     most->second == 1 ? "" : "s");
}

bool is_same_turn(const Machine& machine, const World& world, const Machine::NodeEvent& what,
                  const NewNames& to) {
  const Protocol& rules = machine.protocol();
  const Value node = world.node[at(what.node)];
  Event event = what.event;
  event.peer = to[at(event.peer)];
  if (event.kind == Event::Kind::delivery || event.kind == Event::Kind::torn) {
    event.message = renamed(rules.message_fields(), event.message, to);
  }
  if (const int service = machine.service_in(what); service >= 0) {
    event.service = renamed(rules.services()[at(service)].fields, event.service, to);
  }
  const Outcome here = rules.turn(what.node, node, what.event);
  const Outcome there =
      rules.turn(to[at(what.node)], renamed(rules.node_fields(), node, to), event);
  if (!here.is_possible || !there.is_possible) return here.is_possible == there.is_possible;
  auto sent = here.sent;
  for (Value& message : sent) message = renamed(rules.message_fields(), message, to);
  return renamed(rules.node_fields(), here.node, to) == there.node &&
         std::is_permutation(sent.begin(), sent.end(), there.sent.begin(), there.sent.end());
}

}  // namespace

void Known::add(const Protocol& protocol, const World& world) {
  for (ServerId i = 1; i <= protocol.servers(); ++i) locals[at(i)].insert(world.node[at(i)]);
  for (std::size_t k = 0; k < protocol.services().size(); ++k) services[k].insert(world.service[k]);
  messages.insert(world.messages.begin(), world.messages.end());
  marks.insert(world.marks.begin(), world.marks.end());
}

void Known::add(const Machine& machine, Value node, const Machine::NodeEvent& what) {
  const Outcome outcome = machine.protocol().turn(what.node, node, what.event);
  if (what.node != no_server) locals[at(what.node)].insert(outcome.node);
  if (const int service = machine.service_in(what); service >= 0) {
    services[at(service)].insert(outcome.service);
  }
  messages.insert(outcome.sent.begin(), outcome.sent.end());
  marks.insert(outcome.marks.begin(), outcome.marks.end());
}

std::size_t Known::local_count() const {
  std::size_t count = 0;
  for (const std::set<Value>& some : locals) count += some.size();
  return count;
}

bool Known::add_renamed(const Machine& machine, std::size_t values_max) {
  const Protocol& protocol = machine.protocol();
  if (protocol.has_opaque_values()) {
    // Asymmetric rules have no images, or ever more of them. Then the values stay as they are.
    Known all = *this;
    const std::vector<NewNames> exchanges = neighbour_exchanges(protocol.servers());
    for (std::size_t k = 0, unchanged = 0; unchanged < exchanges.size(); ++k) {
      if (k > 2 * exchanges.size() * exchanges.size() + 2) return true;
      require_few_rows(all, 16 * values_max);
      const Images images(machine, all, exchanges[k % exchanges.size()]);
      if (!images.are_found()) return true;
      unchanged = images.add_to(all) ? 1 : unchanged + 1;
    }
    *this = std::move(all);
    return true;
  }
  struct Open {
    std::set<Value>* set;
    std::span<const FieldPlace> fields;
    Value value;
  };
  std::vector<Open> open;
  for_each_set(*this, protocol, [&](std::set<Value>& set, std::span<const FieldPlace> fields) {
    for (const Value value : set) open.push_back({&set, fields, value});
  });
  const std::vector<NewNames> exchanges = neighbour_exchanges(protocol.servers());
  for (std::size_t k = 0; k < open.size(); ++k) {
    if (open.size() > values_max) return false;
    for (const NewNames& to : exchanges) {
      Open other = open[k];
      other.value = renamed(other.fields, other.value, to);
      for (std::size_t i = 1; i < locals.size(); ++i) {
        if (open[k].set == &locals[i]) other.set = &locals[to[i]];
      }
      if (other.set->insert(other.value).second) open.push_back(other);
    }
  }
  return true;
}

void Known::write(const Protocol& protocol, std::vector<std::uint64_t>& numbers) const {
  for_each_set(*this, protocol, [&](const auto& set, std::span<const FieldPlace> fields) {
    numbers.push_back(set.size());
    for (const Value value : set) {
      if (!is_wide(fields)) {
        numbers.push_back(value);
        continue;
      }
      for (const std::uint64_t number : numbers_in(fields, value)) numbers.push_back(number);
    }
  });
}

bool Known::read(const Machine& machine, std::span<const std::uint64_t> numbers) {
  const Protocol& protocol = machine.protocol();
  bool fits = true;
  for_each_set(*this, protocol, [&](auto& set, std::span<const FieldPlace> fields) {
    const std::size_t each = is_wide(fields) ? fields.size() : 1;
    fits = fits && !numbers.empty() && numbers[0] <= (numbers.size() - 1) / each;
    if (!fits) return;
    std::uint64_t count = numbers[0];
    for (numbers = numbers.subspan(1); count > 0; --count, numbers = numbers.subspan(each)) {
      set.insert(is_wide(fields) ? value_of(fields, numbers.first(each)) : numbers[0]);
    }
  });
  // A node program knows a local state by a history, which the way to the images finds again.
  return fits && numbers.empty() && Images(machine, *this, {0, 1, 2, 3, 4, 5, 6, 7}).are_found();
}

std::string Known::widest(const Protocol& protocol) const {
  const std::span<const FieldPlace> fields = protocol.node_fields();
  std::map<std::string_view, std::set<std::vector<std::uint64_t>>> values;  // by member
  for (const std::set<Value>& some : locals) {
    for (const Value node : some) {
      std::map<std::string_view, std::vector<std::uint64_t>> parts;
      for (const FieldPlace& field : fields) {
        if (field.is_hidden) continue;
        parts[field.member.empty() ? field.name : field.member].push_back(field.number_in(node));
      }
      for (auto& [member, numbers] : parts) values[member].insert(std::move(numbers));
    }
  }
  std::map<std::string_view, std::size_t> members;
  for (const auto& [member, all] : values) members[member] = all.size();
  std::map<std::string_view, std::size_t> types;
  for (const Value message : messages) ++types[protocol.types()[protocol.envelope(message).type]];
  if (members.empty()) return "";
  return most_of("member", members) + (types.empty() ? "" : " and " + most_of("message", types));
}

bool has_symmetric_steps(const Machine& machine, const World& world) {
  const Protocol& rules = machine.protocol();
  if (rules.has_opaque_values()) return true;  // only its images can tell
  bool is_same = true;
  for (const NewNames& to : neighbour_exchanges(rules.servers())) {
    for (ServerId i = 1; i <= rules.servers(); ++i) {
      is_same &= renamed(rules.node_fields(), rules.initial(i), to) == rules.initial(to[at(i)]);
    }
    machine.for_each_step(world, [&](const Action& action, const World&) {
      for (const Machine::NodeEvent& what : machine.events_of(world, action)) {
        is_same = is_same && (what.node == no_server || is_same_turn(machine, world, what, to));
      }
    });
  }
  return is_same;
}

void require_sound_node(const Protocol& protocol, ServerId i, Value node) {
  if (protocol.is_up(node)) (void)protocol.signal(i, node);
  (void)protocol.heeds(i, node);
}

void require_sound_message(const Machine& machine, Value message) {
  if (!machine.bounds().has_queues()) return;
  const Protocol& protocol = machine.protocol();
  const Envelope envelope = protocol.envelope(message);
  if (envelope.from != envelope.to || protocol.service_of(envelope.type) >= 0) return;
  throw RuleFault(fmt::format(
      "n{} sends {} to itself, and has no queue to itself; accepted: a network other than fifo",
      envelope.from, protocol.types()[envelope.type]));
}

void require_sound(const Machine& machine, const World& world) {
  for (ServerId i = 1; i <= machine.bounds().servers; ++i) {
    require_sound_node(machine.protocol(), i, world.node[at(i)]);
  }
  for (const Value message : world.messages) require_sound_message(machine, message);
}

}  // namespace scrutineer::kit
