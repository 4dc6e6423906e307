#include "model/kit/term_gaps.h"

#include <algorithm>
#include <array>

#include "model/kit/renaming.h"

namespace scrutineer::kit {
namespace {

// Calls visit(gap, width) for each gap, ascending.
template <class Visit>
void for_each_gap(TermSet all, const Visit& visit) {
  int below = 0;
  for (TermSet rest = all & ~TermSet{1}; rest != 0; rest &= rest - 1) {
    const int term = std::countr_zero(rest);
    visit(term, term - below);
    below = term;
  }
}

}  // namespace

TermSet term_set(std::span<const FieldPlace> fields, Value value, unsigned type) {
  TermSet all = 0;
  for (const FieldPlace& field : fields) {
    if (!field.is_of(type)) continue;
    if (field.kind == FieldKind::term) all |= TermSet{1} << field.number_in(value);
    if (field.kind != FieldKind::entries) continue;
    const Entries entries = Entries::from_mask(field.number_in(value));
    for (int k = 1; k <= entries.size(); ++k) all |= TermSet{1} << entries[k].term;
  }
  return all;
}

// Outside of nodes, 0 may be the term of an entry that is not there. And a message that only tells
// of a node's old entry does not make its term live.
StateTerms TermGaps::terms_of(const World& world, ServerSet parts) const {
  StateTerms terms;
  TermSet of_nodes = 1;
  TermSet latest_of_others = 0;
  const Protocol& protocol = machine_.protocol();
  for (ServerId i = 1; i <= machine_.bounds().servers; ++i) {
    if (!parts.contains(i)) continue;
    const TermSet own = terms_of_node(world.node[at(i)]);
    of_nodes |= own;
    terms.live |= std::bit_floor(own);
  }
  terms.all |= of_nodes;
  const auto add_other = [&](TermSet own) {
    terms.all |= own;
    latest_of_others |= std::bit_floor(own);
  };
  for (std::size_t k = 0; const ServiceText& one : protocol.services())
    add_other(term_set(one.fields, world.service[k++]));
  for (const Value one : world.messages) {
    add_other(machine_.recall(no_server, one, [&] {
      return term_set(protocol.message_fields(), one, machine_.envelope_of(one).type);
    }));
  }
  terms.live |= latest_of_others & ~of_nodes;
  return terms;
}

int TermGaps::width_at(int gap, const StateTerms& terms) const {
  return gap <= std::countr_zero(terms.live) ? widths_.old : widths_.live;
}

TermSet TermGaps::far_gaps(const StateTerms& terms) const {
  TermSet far = 0;
  for_each_gap(terms.all, [&](int gap, int width) {
    if (width >= width_at(gap, terms)) far |= TermSet{1} << gap;
  });
  return far;
}

TermSet TermGaps::narrowed_gaps(const StateTerms& before, const StateTerms& after) const {
  TermSet holding = 0;
  for (TermSet rest = far_gaps(before); rest != 0; rest &= rest - 1) {
    const TermSet from_there = after.all & ~((rest & -rest) - 1);
    holding |= from_there & -from_there;
  }
  return holding & ~far_gaps(after);
}

template <class Other>
void TermGaps::renumber(World& world, ServerSet parts, const Other& other) const {
  const Protocol& protocol = machine_.protocol();
  for (ServerId i = 1; i <= protocol.servers(); ++i) {
    Value& node = world.node[at(i)];
    if (parts.contains(i)) node = with_terms(protocol.node_fields(), node, other);
  }
  for (std::size_t k = 0; k < protocol.services().size(); ++k)
    world.service[k] = with_terms(protocol.services()[k].fields, world.service[k], other);
  for (Value& one : world.messages)
    one = with_terms(protocol.message_fields(), one, other, machine_.envelope_of(one).type);
  machine_.sort_messages(world);  // wide values are hashes
}

TermGaps::Numbers TermGaps::numbers_when_narrowed(const StateTerms& terms) const {
  Numbers numbers{};
  int last = 0;
  for_each_gap(terms.all, [&](int gap, int width) {
    const int far = width_at(gap, terms);
    last += width < far ? width : far + (width - far) % period_;
    numbers.at(at(gap)) = last;
  });
  return numbers;
}

World TermGaps::narrowed(World world, ServerSet parts, const StateTerms& terms) const {
  const Numbers numbers = numbers_when_narrowed(terms);
  if (numbers.at(at(terms.latest())) == terms.latest()) return world;
  renumber(world, parts, [&](int term) { return numbers[at(term)]; });
  return world;
}

StateTerms TermGaps::narrowed(const StateTerms& terms) const {
  const Numbers numbers = numbers_when_narrowed(terms);
  StateTerms lower{1, terms.live & 1U};
  for_each_gap(terms.all, [&](int gap, int) {
    lower.all |= TermSet{1} << numbers[at(gap)];
    lower.live |= (terms.live >> gap & 1U) << numbers[at(gap)];
  });
  return lower;
}

World TermGaps::widened(World world, ServerSet parts, int gap, int by) const {
  renumber(world, parts, [&](int term) { return term < gap ? term : term + by; });
  return world;
}

bool has_no_gap_shrunk(TermSet before, TermSet after) {
  std::array<std::vector<int>, 2> widths;
  for_each_gap(before, [&](int, int width) { widths[0].push_back(width); });
  for_each_gap(after, [&](int, int width) { widths[1].push_back(width); });
  return std::ranges::equal(widths[0], widths[1], std::less_equal());
}

std::vector<int> terms_in(TermSet terms) {
  std::vector<int> all;
  for (; terms != 0; terms &= terms - 1) all.push_back(std::countr_zero(terms));
  return all;
}

}  // namespace scrutineer::kit
