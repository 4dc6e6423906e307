#include "model/reduction/dead_messages.h"

#include <algorithm>

namespace scrutineer::kit {
namespace {

// Where terms are relative, what is alive a term earlier is alive too: tables end at some term,
// behaviours do not. Returns whether that adds anything.
bool add_lowered(const Tables& tables, ServerId i, std::span<std::uint64_t> alive) {
  const Layout& layout = tables.layout();
  const std::size_t words = layout.bits.word_count();
  bool has_grown = false;
  for (std::size_t l = 0; l < tables.locals(i).size(); ++l) {
    const auto before = tables.lowered(i, l);
    for (std::size_t m = 0; before && m < tables.messages().size(); ++m) {
      const std::size_t bit = l * words * 64 + layout.message_bit[m];
      if (has_bit(alive, bit)) continue;
      const auto lower = tables.lowered(m);
      if (lower && !has_bit(alive, *before * words * 64 + layout.message_bit[*lower])) continue;
      set_bit(alive, bit);
      has_grown = true;
    }
  }
  return has_grown;
}

}  // namespace

DeadMessages::DeadMessages(const Tables& tables, const Withheld& withheld)
    : servers_(static_cast<std::size_t>(tables.bounds().servers)),
      word_count_(tables.layout().bits.word_count()),
      node_(tables.layout().node) {
  const Network network = tables.bounds().network;
  const bool may_die = network == Network::duplicating || network == Network::at_most_once;
  for (std::size_t i = 1; i <= servers_; ++i) {
    const auto id = static_cast<ServerId>(i);
    const std::size_t locals = tables.locals(id).size();
    std::vector<std::uint64_t>& alive = alive_[i];
    alive.assign(locals * word_count_ + state_words_max, ~std::uint64_t{0});
    if (!may_die) continue;
    for (std::size_t m = 0; m < tables.messages().size(); ++m) {
      if (tables.messages()[m].envelope.to != id || tables.messages()[m].service >= 0) continue;
      const std::size_t bit = tables.layout().message_bit[m];
      const auto ways = tables.ways_of(m);
      for (std::size_t l = 0; l < locals; ++l) {
        bool does_nothing =
            !withheld || !withheld(id, tables.locals(id)[l], tables.messages()[m].value);
        for (const std::size_t way : ways) {
          // (The first of all gains is nothing.)
          const Effect& effect = tables.of_delivery(m, way)[l];
          const bool is_idle = effect.next == l && effect.gain == 0;
          does_nothing = does_nothing && (!effect.is_possible() || is_idle);
        }
        if (does_nothing) {
          alive[l * word_count_ + bit / 64] &= ~(std::uint64_t{1} << (bit % 64));
        }
      }
    }
    const NextLocals next = next_locals(tables, id);
    for (bool has_grown = true; has_grown;) {
      has_grown = may_die && add_lowered(tables, id, alive);
      for (std::size_t l = 0; l < locals; ++l) {
        for (const std::uint32_t after : next[l]) {
          for (std::size_t w = 0; w < word_count_; ++w) {
            std::uint64_t& here = alive[l * word_count_ + w];
            const std::uint64_t more = alive[after * word_count_ + w] & ~here;
            here |= more;
            has_grown = has_grown || more != 0;
          }
        }
      }
    }
    is_any_ = is_any_ || std::any_of(alive.begin(), alive.end(),
                                     [](std::uint64_t word) { return word != ~std::uint64_t{0}; });
  }
}

}  // namespace scrutineer::kit
