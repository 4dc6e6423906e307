#include "model/kit/reduction/dead_messages.h"

#include <algorithm>

namespace scrutineer::kit {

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
      has_grown = false;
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
