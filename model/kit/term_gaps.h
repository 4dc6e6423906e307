// States that differ only in the width of wide gaps between their terms.
//
// Rules compare terms, copy them, and go on to the next one. So they notice the order of the terms
// of a state, and small gaps. A gap of some width or more is *far*, and all far gaps are alike.
// Term 0 belongs to every state, so lowering all terms is the narrowing of the first gap.
//
// The latest term of a node, a service or a message is *live*. A gap up to the least live term is
// *old*: nobody goes on from its lower end, so it can be narrower than the others.
// `checks/liveness/term_classes.h` has the argument.
#pragma once

#include <array>
#include <bit>
#include <cstdint>
#include <span>
#include <vector>

#include "model/kit/machine.h"

namespace scrutineer::kit {

/// The last term of rules that `takes_many_terms`, where a search needs room.
inline constexpr int many_terms = 20;

/// Term t is bit t.
using TermSet = std::uint32_t;

/// From which width on a gap is far.
struct GapWidths {
  static constexpr int exact = many_terms + 1;  // never
  int old = 1;
  int live = exact;
};

struct StateTerms {
  TermSet all = 1;
  TermSet live = 0;

  [[nodiscard]] int latest() const { return static_cast<int>(std::bit_width(all)) - 1; }
};

/// The terms of a struct. `type`: of a message.
[[nodiscard]] TermSet term_set(std::span<const FieldPlace> fields, Value value, unsigned type = 0);

/// Immutable; any thread. It refers to the machine. Nodes that are no `parts` stay as they are.
class TermGaps {
 public:
  TermGaps(const Machine& machine, GapWidths widths)
      : machine_(machine), widths_(widths), period_(machine.protocol().term_period()) {}

  [[nodiscard]] const GapWidths& widths() const { return widths_; }
  [[nodiscard]] StateTerms terms_of(const World& world, ServerSet parts) const;
  [[nodiscard]] TermSet terms_of_node(Value node) const {
    return machine_.recall(no_server, node,
                           [&] { return term_set(machine_.protocol().node_fields(), node); });
  }
  /// Each gap is named by the term at its upper end.
  [[nodiscard]] TermSet far_gaps(const StateTerms& terms) const;
  /// The gaps after a step that are near, but hold a gap that was far before it. Their true width
  /// is unknown.
  [[nodiscard]] TermSet narrowed_gaps(const StateTerms& before, const StateTerms& after) const;

  /// The state with each far gap as narrow as a far gap can be. Where terms go round, each term
  /// keeps its place in the round.
  [[nodiscard]] World narrowed(World world, ServerSet parts) const {
    const StateTerms terms = terms_of(world, parts);
    return narrowed(std::move(world), parts, terms);
  }
  /// The same where its terms are known; and the terms that it has then.
  [[nodiscard]] World narrowed(World world, ServerSet parts, const StateTerms& terms) const;
  [[nodiscard]] StateTerms narrowed(const StateTerms& terms) const;
  /// The state with the term `gap`, and all later ones, `by` terms later. REQUIRES: room for them.
  [[nodiscard]] World widened(World world, ServerSet parts, int gap, int by) const;

 private:
  using Numbers = std::array<int, many_terms + 1>;  // by term

  [[nodiscard]] Numbers numbers_when_narrowed(const StateTerms& terms) const;
  [[nodiscard]] int width_at(int gap, const StateTerms& terms) const;
  template <class Other>
  void renumber(World& world, ServerSet parts, const Other& other) const;

  const Machine& machine_;
  GapWidths widths_;
  int period_;
};

/// Whether no gap of `after` is narrower than the gap at the same place in `before`.
[[nodiscard]] bool has_no_gap_shrunk(TermSet before, TermSet after);

/// The terms of a set, ascending.
[[nodiscard]] std::vector<int> terms_in(TermSet terms);

}  // namespace scrutineer::kit
