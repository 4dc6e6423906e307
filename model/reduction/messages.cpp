#include "model/reduction/messages.h"

#include <algorithm>
#include <map>
#include <optional>
#include <tuple>
#include <unordered_map>
#include <utility>

#include <boost/container_hash/hash.hpp>

#include "model/kit/renaming.h"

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
      tables.poll();
      for (std::size_t l = 0; l < locals; ++l) {
        bool does_nothing =
            !withheld || !withheld(id, tables.locals(id)[l], tables.messages()[m].value);
        for (const std::size_t way : ways) {
          // (The first of all gains is nothing.)
          const Effect& effect = tables.of_delivery(m, way)[l];
          const bool is_idle = effect.next == l && effect.gain == 0;
          does_nothing = does_nothing && (effect.is_possible() ? is_idle : !effect.is_marked());
        }
        if (does_nothing) {
          alive[l * word_count_ + bit / 64] &= ~(std::uint64_t{1} << (bit % 64));
        }
      }
    }
    const NextLocals next = next_locals(tables, id);
    for (bool has_grown = true; has_grown;) {
      tables.poll();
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

namespace {

constexpr std::size_t relation_bytes_max = std::size_t{256} << 20U;

// What a delivery does, as a number: 0 if it does nothing.
using Sign = std::uint32_t;
using Signs = std::vector<Sign>;
// By message; 0 for those that never do anything.
using ClassNumbers = std::vector<std::uint16_t>;

}  // namespace

// The way to the rows.
class Facts::Finding {
 public:
  Finding(const Tables& tables, const Withheld& withheld)
      : tables_(tables),
        withheld_(withheld),
        is_relative_(tables.bounds().has_relative_terms),
        has_cuts_(tables.bounds().max_cuts > 0 || is_relative_) {
    for (std::size_t m = 0; m < tables.messages().size(); ++m) {
      const Letter& letter = tables.messages()[m];
      const auto fields = tables.protocol().message_fields();
      term_.push_back(
          is_relative_ ? terms_in(fields, letter.value, {}, letter.envelope.type).greatest : 0);
      if (letter.service >= 0) continue;
      inbox_[at(letter.envelope.to)].push_back(m);
      has_ways_ = has_ways_ || tables.ways_of(m).size() > 1;
    }
    find_classes();
  }

  // Of the node's messages, by local state: `relation` numbers which of them cover which.
  struct Covered {
    std::vector<std::uint32_t> relation;
    // A row a message, with bit k for the k-th one, and one more that stands for nothing at all.
    std::vector<std::vector<std::uint64_t>> relations;
  };
  [[nodiscard]] std::optional<Covered> covered(ServerId i) const;
  [[nodiscard]] const std::vector<std::size_t>& inbox(ServerId i) const { return inbox_[at(i)]; }

 private:
  // Numbers for values, from 0 on, in the order in which they are asked for.
  template <class T>
  class Numbers {
   public:
    std::uint32_t of(T value) {
      return known_.try_emplace(std::move(value), static_cast<std::uint32_t>(known_.size()))
          .first->second;
    }

   private:
    std::unordered_map<T, std::uint32_t, boost::hash<T>> known_;
  };

  // What the deliveries of a message do, by local state of its receiver.
  [[nodiscard]] Signs signs_of(std::size_t message) const;
  [[nodiscard]] Sign sign_of(const Effect& effect, std::size_t local) const {
    if (effect.is_marked()) return ~(effect.gain + Layout::no_bit);  // unlike that of any other row
    if (!effect.is_possible() || (effect.next == local && gain_class_[effect.gain] == 0)) return 0;
    return signs_.of({effect.next == local ? Effect::none : effect.next, gain_class_[effect.gain]});
  }
  [[nodiscard]] std::vector<std::uint64_t> relation_of(ServerId i, const Signs& signs) const;
  [[nodiscard]] std::vector<std::uint64_t> raised(ServerId i,
                                                  const std::vector<std::uint64_t>& lower) const;
  void find_gain_classes(const ClassNumbers& classes);
  void find_classes();

  const Tables& tables_;
  const Withheld& withheld_;
  bool is_relative_;
  bool has_cuts_;          // or senders are kept apart for another reason
  std::vector<int> term_;  // by message; 0 where that does not matter
  bool has_ways_ = false;
  std::size_t ways_ = Way::torn * (1 + tables_.protocol().other_ways());
  std::array<std::vector<std::size_t>, servers_max + 1> inbox_;  // messages, in the order of bits
  std::vector<std::uint32_t> gain_class_;                        // by gain; 0 for nothing
  mutable Numbers<std::pair<std::uint32_t, std::uint32_t>> signs_;
  mutable Numbers<Signs> joint_signs_;
};

// What a step adds, up to what amounts to the same.
void Facts::Finding::find_gain_classes(const ClassNumbers& classes) {
  std::map<Gain, std::uint32_t> known = {{Gain{}, 0}};
  gain_class_.clear();
  for (Gain gain : tables_.gains()) {
    for (std::uint16_t& message : gain.sent) {
      if (tables_.messages()[message].service < 0) {
        message = classes[message];
      } else {  // they have numbers of their own, from the other end
        message = static_cast<std::uint16_t>(~message);
      }
    }
    std::sort(gain.sent.begin(), gain.sent.end());
    gain.sent.erase(std::unique(gain.sent.begin(), gain.sent.end()), gain.sent.end());
    if (!gain.sent.empty() && gain.sent.front() == 0) gain.sent.erase(gain.sent.begin());
    if (gain.records == 0) gain.node = no_server;
    const auto number = static_cast<std::uint32_t>(known.size());
    gain_class_.push_back(known.emplace(std::move(gain), number).first->second);
  }
}

Signs Facts::Finding::signs_of(std::size_t message) const {
  const std::size_t last_way = tables_.ways_of(message).back();
  const std::size_t locals = tables_.locals(tables_.messages()[message].envelope.to).size();
  Signs signs(locals);
  tables_.poll();
  for (std::size_t l = 0; l < locals; ++l) {
    if (!has_ways_) {
      signs[l] = sign_of(tables_.of_delivery(message)[l], l);
      continue;
    }
    Signs all(ways_);
    for (std::size_t way = 0; way <= (last_way | Way::hearing); ++way) {
      all[way] = sign_of(tables_.of_delivery(message, way & (last_way | ~Way::hearing))[l], l);
    }
    signs[l] = joint_signs_.of(std::move(all));
  }
  if (!withheld_) return signs;
  const Letter& letter = tables_.messages()[message];
  const ServerId to = letter.envelope.to;
  for (std::size_t l = 0; l < locals; ++l) {  // nobody knows what such a one would do
    if (signs[l] == 0 && withheld_(to, tables_.locals(to)[l], letter.value)) {
      signs[l] = ~static_cast<Sign>(message);
    }
  }
  return signs;
}

// From all messages being equal on: whoever can be told apart by what is known so far is, until
// nothing changes. What never does anything, but for sending such messages, remains in class 0.
void Facts::Finding::find_classes() {
  ClassNumbers classes(tables_.messages().size());
  for (std::size_t count = 1, before = 0; count != before;) {
    before = std::exchange(count, 1);
    find_gain_classes(classes);
    signs_ = {};
    joint_signs_ = {};
    (void)signs_.of({Effect::none, 0});  // nothing is 0
    (void)joint_signs_.of(Signs(ways_));
    Numbers<std::pair<unsigned, Signs>> known;
    const ClassNumbers earlier = classes;
    for (std::size_t m = 0; m < classes.size(); ++m) {
      const Letter& letter = tables_.messages()[m];
      if (letter.service >= 0) continue;
      Signs signs = signs_of(m);
      if (is_relative_) {
        const auto lower = tables_.lowered(m);
        signs.push_back(lower ? earlier[*lower] : ~static_cast<Sign>(m));
      }
      const bool does_nothing =
          std::all_of(signs.begin(), signs.end(), [](Sign sign) { return sign == 0; });
      signs.push_back(static_cast<Sign>(term_[m]));
      const auto from = static_cast<unsigned>(has_cuts_ ? letter.envelope.from : 0);
      const auto to = static_cast<unsigned>(letter.envelope.to);
      const std::uint32_t number =
          does_nothing ? 0 : 1 + known.of({from * (servers_max + 1) + to, std::move(signs)});
      classes[m] = static_cast<std::uint16_t>(number);
      count = std::max(count, std::size_t{number} + 1);
    }
  }
}

// Which messages cover which in one local state, where these are the signs of their deliveries.
std::vector<std::uint64_t> Facts::Finding::relation_of(ServerId i, const Signs& signs) const {
  const std::vector<std::size_t>& messages = inbox(i);
  const std::size_t count = messages.size();
  const std::size_t row_words = count / 64 + 1;
  std::vector<std::uint64_t> relation(count * row_words);
  const auto from = [&](std::size_t k) { return tables_.messages()[messages[k]].envelope.from; };
  const auto term = [&](std::size_t k) { return term_[messages[k]]; };
  std::map<std::tuple<Sign, ServerId, int>, const std::uint64_t*> known;  // most rows are alike
  for (std::size_t a = 0; a < count; ++a) {
    std::uint64_t* const row = &relation[a * row_words];
    const auto [same, is_new] =
        known.try_emplace({signs[a], has_cuts_ ? from(a) : no_server, term(a)}, row);
    if (!is_new) {
      std::copy_n(same->second, row_words, row);
      continue;
    }
    for (std::size_t b = 0; b < count; ++b) {
      const bool lives_as_long = (!has_cuts_ || from(a) == from(b)) && term(b) <= term(a);
      const bool is_covered = signs[a] == 0 || signs[a] == signs[b];
      if (lives_as_long && is_covered) row[b / 64] |= std::uint64_t{1} << (b % 64);
    }
    if (signs[a] == 0) row[count / 64] |= std::uint64_t{1} << (count % 64);
  }
  return relation;
}

// The relation that is `lower` once all terms are lowered.
std::vector<std::uint64_t> Facts::Finding::raised(ServerId i,
                                                  const std::vector<std::uint64_t>& lower) const {
  const std::vector<std::size_t>& messages = inbox(i);
  const std::size_t row_bits = (messages.size() / 64 + 1) * 64;
  std::vector<std::optional<std::size_t>> places;
  for (const std::size_t m : messages) {
    const auto one = tables_.lowered(m);
    places.emplace_back();
    if (one) places.back() = std::find(messages.begin(), messages.end(), *one) - messages.begin();
  }
  places.emplace_back(messages.size());  // nothing at all
  std::vector<std::uint64_t> relation(lower.size());
  for (std::size_t a = 0; a < messages.size(); ++a) {
    for (std::size_t b = 0; b < places.size(); ++b) {
      const bool are_lowered = places[a] && places[b];
      if (a == b || (are_lowered && has_bit(lower, *places[a] * row_bits + *places[b]))) {
        set_bit(relation, a * row_bits + b);
      }
    }
  }
  return relation;
}

// A message covers another one in a local state if it does so here, and in all that come next.
std::optional<Facts::Finding::Covered> Facts::Finding::covered(ServerId i) const {
  const std::size_t count = inbox(i).size();
  const std::size_t locals = tables_.locals(i).size();
  std::vector<Signs> signs;
  for (const std::size_t m : inbox(i)) signs.push_back(signs_of(m));

  Covered all;
  std::size_t bytes = 0;
  Numbers<std::vector<std::uint64_t>> numbers;
  const auto number_of = [&](std::vector<std::uint64_t> relation) {
    const std::uint32_t number = numbers.of(relation);
    if (number == all.relations.size()) {
      bytes += 2 * relation.size() * sizeof(std::uint64_t);
      all.relations.push_back(std::move(relation));
    }
    return number;
  };
  std::unordered_map<Signs, std::uint32_t, boost::hash<Signs>> known;
  for (std::size_t l = 0; l < locals && bytes <= relation_bytes_max; ++l) {
    tables_.poll(bytes);
    Signs here(count);  // numbered anew, since only equality matters
    std::unordered_map<Sign, Sign> renumbered = {{0, 0}};
    for (std::size_t k = 0; k < count; ++k) {
      const auto number = static_cast<Sign>(renumbered.size());
      here[k] = renumbered.try_emplace(signs[k][l], number).first->second;
    }
    const auto [place, is_new] = known.emplace(std::move(here), 0);
    if (is_new) place->second = number_of(relation_of(i, place->first));
    all.relation.push_back(place->second);
  }

  // The order decides how many relations there are on the way, and so whether there is room.
  std::vector<std::uint32_t> order = tables_.locals_by_value(i);
  std::ranges::reverse(order);
  const NextLocals next = next_locals(tables_, i);
  std::unordered_map<std::uint64_t, std::uint32_t> both;   // by numbers of two relations
  std::unordered_map<std::uint32_t, std::uint32_t> later;  // by number of a relation
  for (bool has_changed = true; std::exchange(has_changed, false);) {
    const auto meet = [&](std::uint32_t& here, std::uint32_t there) {
      if (here == there) return;
      const auto [place, is_new] = both.try_emplace(std::uint64_t{here} << 32U | there, 0);
      if (is_new) {
        std::vector<std::uint64_t> relation = all.relations[here];
        for (std::size_t w = 0; w < relation.size(); ++w) relation[w] &= all.relations[there][w];
        place->second = number_of(std::move(relation));
      }
      has_changed = has_changed || place->second != here;
      here = place->second;
    };
    for (const std::uint32_t l : order) {
      if (bytes > relation_bytes_max) return std::nullopt;
      tables_.poll(bytes);
      for (const std::uint32_t after : next[l]) meet(all.relation[l], all.relation[after]);
      const auto lower = tables_.lowered(i, l);
      if (!lower) continue;
      const auto [place, is_new] = later.try_emplace(all.relation[*lower], 0);
      if (is_new) place->second = number_of(raised(i, all.relations[place->first]));
      meet(all.relation[l], place->second);
    }
  }
  return all;
}

Facts::Facts(const Tables& tables, const Withheld& withheld)
    : servers_(at(tables.bounds().servers)), node_(tables.layout().node) {
  if (tables.bounds().network != Network::duplicating) {
    obstacle_ = "messages are delivered once";
    return;
  }
  const Finding finding(tables, withheld);
  MaskNumbers numbers;
  for (std::size_t bit = 0; bit < tables.layout().bits.word_count() * 64; ++bit) {
    column_.push_back({0, static_cast<std::uint16_t>(bit)});
    add_cell(bit, bit, {}, numbers);
  }
  for (std::size_t i = 1; i <= servers_; ++i) {
    const auto covered = finding.covered(static_cast<ServerId>(i));
    if (!covered) {
      obstacle_ = "its tables would be too large";
      return;
    }
    const std::vector<std::size_t>& inbox = finding.inbox(static_cast<ServerId>(i));
    std::vector<std::size_t> bits;
    for (const std::size_t m : inbox) {
      bits.push_back(tables.layout().message_bit[m]);
      set_bit(all_inboxes_, bits.back());
      column_[bits.back()] = {static_cast<std::uint16_t>(i),
                              static_cast<std::uint16_t>(bits.size())};
    }
    std::map<std::uint32_t, std::uint32_t> rows;  // by relation
    for (const std::uint32_t relation : covered->relation) {
      const auto [row, is_new] = rows.emplace(relation, static_cast<std::uint32_t>(cell_count()));
      row_of_[i].push_back(row->second);
      tables.poll();
      if (is_new) add_row(covered->relations[relation], bits, numbers);
    }
  }
  if (masks_.size() <= 1) obstacle_ = "no two messages ever amount to the same";
}

void Facts::add_row(const std::vector<std::uint64_t>& relation, std::span<const std::size_t> bits,
                    MaskNumbers& numbers) {
  const std::size_t row_words = bits.size() / 64 + 1;
  const auto is_covered = [&](std::size_t a, std::size_t by) {
    return has_bit(relation, a * row_words * 64 + by);
  };
  WideState dead{};
  std::vector<std::size_t> alive;
  for (std::size_t a = 0; a < bits.size(); ++a) {
    if (is_covered(a, bits.size())) {
      set_bit(dead, bits[a]);
    } else {
      alive.push_back(a);
    }
  }
  add_cell(0, 0, dead, numbers);
  for (std::size_t a = 0; a < bits.size(); ++a) {
    WideState dropped{};
    std::size_t first = a;
    for (const std::size_t b : alive) {
      if (!is_covered(b, a)) continue;
      if (b <= a && is_covered(a, b)) {
        first = std::min(first, b);
      } else {
        set_bit(dropped, bits[b]);
      }
    }
    add_cell(bits[a], bits[first], dropped, numbers);
  }
}

void Facts::add_cell(std::size_t own, std::size_t first, const WideState& dropped,
                     MaskNumbers& numbers) {
  const auto [place, is_new] =
      numbers.try_emplace(dropped, static_cast<std::uint32_t>(masks_.size()));
  cells_.push_back(
      {place->second, static_cast<std::uint16_t>(first), static_cast<std::uint16_t>(own)});
  if (!is_new) return;
  masks_.push_back({dropped});
  for (std::uint64_t& word : masks_.back().words) word = ~word;
}

}  // namespace scrutineer::kit
