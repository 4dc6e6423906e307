// Terms less the same amount everywhere: what that makes of values, by the kinds of their members.
//
// Handlers only compare terms, copy them, and go on to the next one. So a cluster behaves alike in
// terms 1 and 2 and in terms 8 and 9. A term of 0 has no predecessor, and may mean "none".
#pragma once

#include <algorithm>
#include <span>

#include "model/kit/bounds.h"
#include "model/kit/fields.h"

namespace scrutineer::kit {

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
    value = (value & ~(field.mask() << field.shift)) | (number ^ field.made) << field.shift;
  }
  return value;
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
