// Servers under other names: what that makes of values, by the kinds of their members, and of all
// numbers of a protocol's tables.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <span>
#include <vector>

#include "model/bit_layout.h"
#include "model/kit/bounds.h"
#include "model/kit/fields.h"
#include "model/kit/links.h"
#include "model/kit/machine.h"

namespace scrutineer::kit {

/// By server, what it becomes; nobody stays nobody.
using NewNames = std::array<std::uint8_t, servers_max + 1>;

[[nodiscard]] inline ServerSet renamed(const ServerSet& set, const NewNames& to) {
  ServerSet other;
  for (ServerId i = 1; i <= servers_max; ++i) {
    if (set.contains(i)) other.insert(to[static_cast<std::size_t>(i)]);
  }
  return other;
}

[[nodiscard]] inline LinkSet renamed(const LinkSet& links, const NewNames& to) {
  LinkSet other;
  if (links.is_empty()) return other;  // as of nearly all actions, which traces rename by thousands
  for (const auto& [from, end] : all_links(servers_max)) {
    if (!links.contains(from, end)) continue;
    other.insert(to[static_cast<std::size_t>(from)], to[static_cast<std::size_t>(end)]);
  }
  return other;
}

[[nodiscard]] inline Entries renamed(const Entries& entries, const NewNames& to) {
  Entries other;
  for (int k = 1; k <= entries.size(); ++k) {
    other.push_back({entries[k].term, to[entries[k].writer]});
  }
  return other;
}

[[nodiscard]] inline Counts renamed(const Counts& counts, const NewNames& to) {
  Counts other;
  for (ServerId i = 1; i <= servers_max; ++i) {
    if (counts.of(i) > 0) other.set(to[static_cast<std::size_t>(i)], counts.of(i));
  }
  return other;
}

/// A struct with these members.
[[nodiscard]] inline Value renamed(std::span<const FieldPlace> fields, Value value,
                                   const NewNames& to) {
  ValueEditor other(value);
  for (std::size_t k = 0; k < fields.size(); ++k) {
    const FieldPlace& field = fields[k];
    std::uint64_t number = field.number_in(value);
    if (field.kind == FieldKind::server || field.kind == FieldKind::peer) {
      number = to[number];
    } else if (field.kind == FieldKind::servers) {
      number = renamed(ServerSet::from_mask(number), to).mask();
    } else if (field.kind == FieldKind::entries) {
      number = renamed(Entries::from_mask(number), to).mask();
    } else if (field.kind == FieldKind::counts) {
      number = renamed(Counts::from_mask(number), to).mask();
    } else if (field.of_node == 0) {
      continue;
    }
    // The part of a node becomes that of the node which it becomes.
    const std::size_t place = field.of_node == 0 ? k
                                                 : k + to[field.of_node] * field.per_node -
                                                       field.of_node * field.per_node;
    other.set(fields[place], number);
  }
  return other.value();
}

[[nodiscard]] inline Cluster renamed(const Protocol& protocol, const Cluster& cluster,
                                     const NewNames& to) {
  Cluster other;
  for (std::size_t i = 1; i <= static_cast<std::size_t>(protocol.servers()); ++i) {
    other.node[to[i]] = renamed(protocol.node_fields(), cluster.node[i], to);
    other.records[to[i]] = cluster.records[i];
  }
  for (std::size_t k = 0; k < protocol.services().size(); ++k) {
    other.service[k] = renamed(protocol.services()[k].fields, cluster.service[k], to);
  }
  other.cut = renamed(cluster.cut, to);
  other.seen = cluster.seen;
  for (const Value mark : cluster.marks) {
    other.marks.push_back(renamed(protocol.mark_fields(), mark, to));
  }
  std::sort(other.marks.begin(), other.marks.end());
  for (const Value message : cluster.messages) {
    other.messages.push_back(renamed(protocol.message_fields(), message, to));
  }
  std::sort(other.messages.begin(), other.messages.end());
  return other;
}

[[nodiscard]] inline Action renamed(const Machine& machine, Action action, const NewNames& to) {
  action.server = to[static_cast<std::size_t>(action.server)];
  action.peer = to[static_cast<std::size_t>(action.peer)];
  action.links = renamed(action.links, to);
  action.chosen = renamed(action.chosen, to);
  if (machine.kinds().is_delivery(action.kind)) {
    action.message = renamed(machine.protocol().message_fields(), action.message, to);
  }
  return action;
}

/// A local state of a server becomes one of the server that it becomes.
struct Renaming {
  NewNames to{};
  NewNames at{};  // its inverse
  std::array<std::vector<std::uint32_t>, servers_max + 1> local;
  std::array<std::vector<std::uint32_t>, services_max> service;
  std::vector<std::uint16_t> message;
  std::vector<std::uint16_t> mark;
  std::vector<std::uint16_t> cut;   // by code; where links fail one by one, by link
  std::vector<std::uint8_t> set;    // by mask of a set of servers
  std::vector<std::uint16_t> bit;   // by bit of a state: those of messages and marks
  std::vector<BitField> queue;      // by queue: where its content goes
  std::vector<std::uint16_t> code;  // by queue, then by each value of `Queue::code_bits` bits
};

// -------------------------------------------------------------------------------------------------
// Terms less the same amount everywhere: what that makes of values, by the kinds of their members.
//
// Handlers only compare terms, copy them, and go on to the next one. So a cluster behaves alike in
// terms 1 and 2 and in terms 8 and 9. A term of 0 has no predecessor, and may mean "none".

struct TermRange {
  int least = 0;
  int greatest = 0;
};
/// The range, made wide enough for the terms of a struct with these members. `type`: of a message.
[[nodiscard]] inline TermRange terms_in(std::span<const FieldPlace> fields, Value value,
                                        TermRange range, unsigned type = 0) {
  const auto add = [&](int term) {
    range.least = std::min(range.least, term);
    range.greatest = std::max(range.greatest, term);
  };
  for (const FieldPlace& field : fields) {
    if (!field.is_of(type)) continue;
    const std::uint64_t number = field.number_in(value);
    if (field.kind == FieldKind::term) add(static_cast<int>(number));
    if (field.kind != FieldKind::entries) continue;
    const Entries entries = Entries::from_mask(number);
    for (int k = 1; k <= entries.size(); ++k) add(entries[k].term);
  }
  return range;
}

/// The struct with other(term) in the place of each term, those of entries too.
template <class Other>
[[nodiscard]] Value with_terms(std::span<const FieldPlace> fields, Value value, const Other& other,
                               unsigned type = 0) {
  ValueEditor editor(value);
  for (const FieldPlace& field : fields) {
    if (!field.is_of(type)) continue;
    std::uint64_t number = field.number_in(value);
    if (field.kind == FieldKind::term) {
      number = static_cast<std::uint64_t>(other(static_cast<int>(number)));
    } else if (field.kind == FieldKind::entries) {
      const Entries entries = Entries::from_mask(number);
      Entries others;
      for (int k = 1; k <= entries.size(); ++k) {
        others.push_back({static_cast<std::uint8_t>(other(entries[k].term)), entries[k].writer});
      }
      number = others.mask();
    } else {
      continue;
    }
    editor.set(field, number);
  }
  return editor.value();
}

/// REQUIRES: no term of it is below `by`.
[[nodiscard]] inline Value with_lower_terms(std::span<const FieldPlace> fields, Value node,
                                            int by) {
  return with_terms(fields, node, [by](int term) { return term - by; });
}

/// Where terms are relative, whoever is furthest behind is in this one, unless it has not come so
/// far yet. The term before it stands for all that are over for everybody.
inline constexpr int least_relative_term = 2;
/// That leaves room for nodes that are less than so many terms apart.
inline constexpr int span_max = terms_max - least_relative_term;

/// The least term of an entry; `none` if it has no entry.
[[nodiscard]] inline int least_entry_term(std::span<const FieldPlace> fields, Value value,
                                          unsigned type, int none) {
  for (const FieldPlace& field : fields) {
    if (field.kind != FieldKind::entries) continue;
    none = terms_in({&field, 1}, value, {none, 0}, type).least;
  }
  return none;
}

/// A message after all terms are lowered. Those that are `old` or earlier then are `old`, but 0.
/// REQUIRES: no entry comes below that.
[[nodiscard]] inline Value aged(std::span<const FieldPlace> fields, Value message, unsigned type,
                                int by, int old = least_relative_term - 1) {
  return with_terms(
      fields, message, [&](int term) { return std::max(term - by, std::min(term, old)); }, type);
}

}  // namespace scrutineer::kit
