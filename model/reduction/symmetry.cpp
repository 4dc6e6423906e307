#include "model/reduction/symmetry.h"

#include <algorithm>
#include <bit>
#include <map>
#include <numeric>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

#include "model/packed/images.h"

namespace scrutineer::kit {
namespace {

// Of all renamings together.
constexpr std::size_t table_bytes_max = std::size_t{64} << 20U;
ServerId id(std::size_t i) { return static_cast<ServerId>(i); }

}  // namespace

Symmetry::Symmetry(std::shared_ptr<const Tables> tables, std::shared_ptr<const Facts> facts)
    : tables_(std::move(tables)),
      facts_(std::move(facts)),
      servers_(at(tables_->bounds().servers)),
      services_(tables_->protocol().services().size()) {
  std::size_t bytes = tables_->messages().size() * sizeof(std::uint16_t);
  for (std::size_t i = 1; i <= servers_; ++i) {
    bytes += tables_->locals(id(i)).size() * sizeof(std::uint32_t);
  }
  for (std::size_t i = 2; i <= servers_; ++i) bytes *= i;
  if (bytes > table_bytes_max) {
    obstacle_ = "its tables would be too large";
    return;
  }
  std::vector<Renaming> exchanges;
  const Renaming same = identity();
  for (ServerId a = 1; at(a) < servers_; ++a) {
    std::optional<Renaming> exchange = exchanged(*tables_, same, a);
    if (!exchange) {
      obstacle_ = "the rules tell servers apart";
      return;
    }
    exchanges.push_back(*std::move(exchange));
  }
  find_all(exchanges);
  find_orders();
  find_classes();
  find_bits();
  find_queues();
  if (facts_) find_shared();
}

Renaming Symmetry::identity() const {
  const auto counted = [](auto& numbers, std::size_t size) {
    numbers.resize(size);
    std::iota(numbers.begin(), numbers.end(), 0);
  };
  Renaming same;
  std::iota(same.to.begin(), same.to.end(), std::uint8_t{0});
  same.at = same.to;
  for (std::size_t i = 1; i <= servers_; ++i) {
    counted(same.local[i], tables_->locals(id(i)).size());
  }
  for (std::size_t k = 0; k < services_; ++k) {
    counted(same.service[k], tables_->service_states(k).size());
  }
  counted(same.message, tables_->messages().size());
  counted(same.mark, tables_->marks().size());
  const std::uint64_t greatest = tables_->cut_code().greatest();
  const bool is_of_links = tables_->bounds().cut == CutKind::links;
  counted(same.cut, is_of_links ? static_cast<std::size_t>(std::bit_width(greatest))
                                : static_cast<std::size_t>(greatest) + 1);
  return same;
}

Renaming Symmetry::composed(const Renaming& first, const Renaming& second) const {
  const auto follow = [](const auto& numbers, const auto& next) {
    auto result = numbers;
    for (auto& number : result) number = next[number];
    return result;
  };
  Renaming both;
  for (std::size_t i = 1; i <= servers_; ++i) {
    both.to[i] = second.to[first.to[i]];
    both.at[both.to[i]] = static_cast<std::uint8_t>(i);
    both.local[i] = follow(first.local[i], second.local[first.to[i]]);
  }
  for (std::size_t k = 0; k < both.service.size(); ++k) {
    both.service[k] = follow(first.service[k], second.service[k]);
  }
  both.message = follow(first.message, second.message);
  both.mark = follow(first.mark, second.mark);
  both.cut = follow(first.cut, second.cut);
  return both;
}

void Symmetry::find_all(const std::vector<Renaming>& exchanges) {
  std::set<NewNames> known;
  renamings_.push_back(identity());
  known.insert(renamings_[0].at);
  for (std::size_t k = 0; k < renamings_.size(); ++k) {
    for (const Renaming& exchange : exchanges) {
      Renaming next = composed(renamings_[k], exchange);
      if (known.insert(next.at).second) renamings_.push_back(std::move(next));
    }
  }
}

void Symmetry::find_orders() {
  by_rank_.resize(renamings_.size());
  among_ties_.resize(std::size_t{1} << (servers_ - 1));
  for (std::size_t r = 1; r < renamings_.size(); ++r) {
    const NewNames& to = renamings_[r].to;
    by_rank_[sorting_rank(to)] = static_cast<std::uint16_t>(r);
    std::size_t crossed = 0;  // the gaps between neighbours that some server moves across
    for (std::size_t i = 1; i <= servers_; ++i) {
      for (std::size_t k = i; k < to[i]; ++k) crossed |= std::size_t{1} << (k - 1);
    }
    for (std::size_t ties = 0; ties < among_ties_.size(); ++ties) {
      if ((crossed & ~ties) == 0) among_ties_[ties].push_back(to);
    }
  }
}

// A class has the least number that any renaming gives to one of its members.
void Symmetry::find_classes() {
  for (std::size_t i = 1; i <= servers_; ++i) {
    for (std::size_t l = 0; l < tables_->locals(id(i)).size(); ++l) {
      std::uint32_t least = ~std::uint32_t{0};
      for (const Renaming& one : renamings_) {
        if (one.to[i] == 1) least = std::min(least, one.local[i][l]);
      }
      local_class_[i].push_back(least + 1);  // 0 is the colour of nobody
    }
  }
  const Layout& layout = tables_->layout();
  tint_of_bit_.resize(layout.bits.word_count() * 64);
  for (std::size_t m = 0; m < tables_->messages().size(); ++m) {
    if (layout.message_bit[m] == Layout::no_bit) continue;
    std::uint16_t least = renamings_[0].message[m];
    for (const Renaming& one : renamings_) least = std::min(least, one.message[m]);
    const Envelope& envelope = tables_->messages()[m].envelope;
    const std::uint64_t random = mixed((std::uint64_t{least} + 1) << 40U);
    Tint& tint = tint_of_bit_[layout.message_bit[m]];
    tint[envelope.from] = static_cast<std::uint16_t>(random >> 48U);
    tint[envelope.to] = static_cast<std::uint16_t>(random >> 32U);
  }
}

// What a renaming does to each bit, so that a state is renamed by look-ups alone.
void Symmetry::find_bits() {
  const Layout& layout = tables_->layout();
  for (const BitLayout::Field& field : layout.bits.fields()) {
    if (field.name == "message" || field.name == "mark") field.place.write(listed_, 1);
  }
  for (const BitField& field : {layout.seen, layout.crashes, layout.cuts}) {
    field.write(nameless_, field.mask());
  }
  for (const BitField& field : layout.spent) field.write(nameless_, field.mask());
  for (Renaming& one : renamings_) {
    for (std::uint64_t mask = 0; mask < std::uint64_t{1} << servers_; ++mask) {
      const ServerSet other = renamed(ServerSet::from_mask(mask), one.to);
      one.set.push_back(static_cast<std::uint8_t>(other.mask()));
    }
    one.bit.resize(layout.bits.word_count() * 64);
    for (std::size_t m = 0; m < layout.message_bit.size(); ++m) {
      const std::uint16_t bit = layout.message_bit[m];
      if (bit != Layout::no_bit) one.bit[bit] = layout.message_bit[one.message[m]];
    }
    for (std::size_t m = 0; m < layout.mark_bit.size(); ++m) {
      one.bit[layout.mark_bit[m]] = layout.mark_bit[one.mark[m]];
    }
  }
}

void Symmetry::find_queues() {
  const Layout& layout = tables_->layout();
  for (Renaming& one : renamings_) {
    for (const Queue& queue : layout.queue) {
      const std::size_t first = one.code.size();
      one.code.resize(first + (std::size_t{1} << queue.code_bits));
      BitField& place = one.queue.emplace_back();
      for (std::size_t k = 0; k < queue.message.size(); ++k) {
        const auto [other, code] = layout.place_in_queue[one.message[queue.message[k]]];
        place = layout.queue[other].place;
        one.code[first + k + 1] = code;
      }
    }
  }
}

// Messages to services get no tint, which only leaves more ties.
void Symmetry::find_shared() {
  std::vector<std::vector<std::uint16_t>> inbox(servers_ + 1);
  for (std::size_t m = 0; m < tables_->messages().size(); ++m) {
    const Letter& letter = tables_->messages()[m];
    if (letter.service >= 0) continue;
    inbox[at(letter.envelope.to)].push_back(tables_->layout().message_bit[m]);
  }
  tint_of_cell_.resize(facts_->cell_count());
  tints_.resize(1);
  std::map<Words<2>, std::uint32_t> numbers;
  std::set<std::uint32_t> done;
  for (std::size_t i = 1; i <= servers_; ++i) {
    for (std::size_t l = 0; l < tables_->locals(id(i)).size(); ++l) {
      Facts::Rows rows{};
      rows[i] = facts_->row_of(i, l);
      if (!done.insert(rows[i]).second) continue;
      std::vector<Tint> sums(tint_of_bit_.size());
      for (const std::uint16_t bit : inbox[i])
        sums[facts_->first_of(rows, bit)] += tint_of_bit_[bit];
      for (const std::uint16_t bit : inbox[i]) {
        const auto next = static_cast<std::uint32_t>(tints_.size());
        const auto [place, is_new] = numbers.try_emplace(std::bit_cast<Words<2>>(sums[bit]), next);
        if (is_new) tints_.push_back(sums[bit]);
        tint_of_cell_[facts_->cell_of(rows, bit)] = place->second;
      }
    }
  }
}

namespace {

// Two servers exchanged: what that makes of all numbers, and whether the rules stay what they are.
class Exchange {
 public:
  Exchange(const Tables& tables, const Renaming& same, ServerId a)
      : tables_(tables), servers_(tables_.bounds().servers), renaming_(same) {
    std::swap(renaming_.to[at(a)], renaming_.to[at(a) + 1]);
    renaming_.at = renaming_.to;
  }

  /// Nothing if some rule would change.
  std::optional<Renaming> run() {
    if (!find_numbers()) return std::nullopt;
    find_gains();
    if (!keeps_rules()) return std::nullopt;
    return std::move(renaming_);
  }

 private:
  static constexpr std::uint32_t nothing = ~std::uint32_t{0};

  [[nodiscard]] ServerId to(ServerId i) const { return renaming_.to[at(i)]; }
  [[nodiscard]] const Protocol& protocol() const { return tables_.protocol(); }

  bool find_numbers() {
    const Images images(tables_.machine(), tables_.known(), renaming_.to);
    if (!images.are_found()) return false;
    for (ServerId i = 1; i <= servers_; ++i) {
      if (images.of_node(i, protocol().initial(i)) != protocol().initial(to(i))) return false;
      const auto locals = tables_.locals(i);
      for (std::size_t l = 0; l < locals.size(); ++l) {
        const auto number = tables_.local_of(to(i), images.of_node(i, locals[l]));
        if (!number) return false;
        renaming_.local[at(i)][l] = *number;
      }
    }
    for (std::size_t k = 0; k < protocol().services().size(); ++k) {
      const auto states = tables_.service_states(k);
      for (std::size_t s = 0; s < states.size(); ++s) {
        const auto number = tables_.service_state_of(k, images.of_service(k, states[s]));
        if (!number) return false;
        renaming_.service[k][s] = *number;
      }
    }
    for (std::size_t m = 0; m < tables_.messages().size(); ++m) {
      const auto number = tables_.number_of(images.of_message(tables_.messages()[m].value));
      if (!number) return false;
      renaming_.message[m] = *number;
    }
    for (std::size_t m = 0; m < tables_.marks().size(); ++m) {
      const auto number = tables_.number_of_mark(images.of_mark(tables_.marks()[m]));
      if (!number) return false;
      renaming_.mark[m] = *number;
    }
    const CutCode& cuts = tables_.cut_code();
    const bool is_named = !tables_.bounds().failing_links.empty() && cuts.greatest() > 0;
    if (is_named && renamed(cuts.decode(1), renaming_.to) != cuts.decode(1)) return false;
    for (std::size_t c = 0; c < renaming_.cut.size(); ++c) {
      const bool is_of_links = tables_.bounds().cut == CutKind::links;
      const std::uint64_t code = is_of_links ? std::uint64_t{1} << c : c;
      const std::uint64_t other = cuts.encode(renamed(cuts.decode(code), renaming_.to));
      const auto link = static_cast<std::uint64_t>(std::bit_width(other)) - 1;
      renaming_.cut[c] = static_cast<std::uint16_t>(is_of_links ? link : other);
    }
    return true;
  }

  // Sends in the order that matters: where links are queues, that of each link.
  Gain in_order(Gain gain) const {
    const auto key = [&](std::uint16_t m) {
      return tables_.bounds().has_queues() ? tables_.messages()[m].envelope.to : int{m};
    };
    std::stable_sort(gain.sent.begin(), gain.sent.end(),
                     [&](std::uint16_t a, std::uint16_t b) { return key(a) < key(b); });
    std::sort(gain.marks.begin(), gain.marks.end());
    return gain;
  }

  void find_gains() {
    std::map<Gain, std::uint32_t> known;
    for (const Gain& gain : tables_.gains()) {
      const auto number = static_cast<std::uint32_t>(known.size());
      gain_.push_back(known.emplace(in_order(gain), number).first->second);
    }
    for (Gain gain : tables_.gains()) {
      for (std::uint16_t& m : gain.sent) m = renaming_.message[m];
      for (std::uint16_t& m : gain.marks) m = renaming_.mark[m];
      gain.node = to(gain.node);
      const auto found = known.find(in_order(std::move(gain)));
      renamed_gain_.push_back(found == known.end() ? nothing : found->second);
    }
  }

  [[nodiscard]] bool is_same(ServerId i, const Effect& effect, const Effect& other) const {
    if (!effect.is_possible() || !other.is_possible()) {
      return are_both_impossible(effect, other);
    }
    return renaming_.local[at(i)][effect.next] == other.next &&
           renamed_gain_[effect.gain] == gain_[other.gain];
  }
  [[nodiscard]] bool are_same(ServerId i, Tables::Effects effects, Tables::Effects others) const {
    tables_.poll();
    for (std::size_t l = 0; l < effects.size(); ++l) {
      if (!is_same(i, effects[l], others[renaming_.local[at(i)][l]])) return false;
    }
    return true;
  }

  [[nodiscard]] bool keeps_rules() const {
    const ActionKinds& kinds = tables_.kinds();
    for (ServerId i = 1; i <= servers_; ++i) {
      for (unsigned k = 0; k < kinds.first_delivery; ++k) {
        if (!are_same(i, tables_.of_input(k, i), tables_.of_input(k, to(i)))) return false;
      }
      for (unsigned kind = kinds.first_shared; kind < kinds.first_post; ++kind) {
        if (!keeps_input(i, kinds.input_of(kind))) return false;
      }
      if (!are_same(i, tables_.of_crash(i), tables_.of_crash(to(i))) ||
          !are_same(i, tables_.of_restart(i), tables_.of_restart(to(i))) || !keeps_signals(i)) {
        return false;
      }
    }
    for (std::size_t m = 0; m < tables_.messages().size(); ++m) {
      const Letter& letter = tables_.messages()[m];
      const ServerId i = letter.envelope.to;
      const std::uint16_t other = renaming_.message[m];
      if (letter.service >= 0 &&
          !keeps_shared(i, letter.service, tables_.of_post(m), tables_.of_post(other))) {
        return false;
      }
      for (const std::size_t way : tables_.ways_of(m)) {
        if (letter.service < 0 &&
            !are_same(i, tables_.of_delivery(m, way), tables_.of_delivery(other, way))) {
          return false;
        }
      }
    }
    return true;
  }

  // An input in which others take part. Who it is about has another name too; who is chosen is not
  // said by name.
  [[nodiscard]] bool keeps_input(ServerId i, unsigned input) const {
    const InputText& text = protocol().inputs()[input];
    const std::span<const SharedEffects> all = tables_.of_shared(input, i);
    const std::span<const SharedEffects> others = tables_.of_shared(input, to(i));
    for (std::size_t way = 0; way < all.size(); ++way) {
      const std::size_t other = text.has_peer ? at(to(static_cast<ServerId>(way) + 1)) - 1 : way;
      if (!keeps_shared(i, text.service_of_node(), all[way], others[other])) return false;
    }
    return i != 1 || !text.is_common || text.service < 0 || keeps_service_turns(input);
  }

  [[nodiscard]] bool keeps_shared(ServerId i, int service, const SharedEffects& effects,
                                  const SharedEffects& others) const {
    const std::vector<std::uint32_t>& local = renaming_.local[at(i)];
    for (std::size_t s = 0; s < effects.size(); ++s) {
      const std::vector<SharedEffect>& there = others[service_after(service, s)];
      for (std::size_t l = 0; l < effects[s].size(); ++l) {
        const SharedEffect& effect = effects[s][l];
        const SharedEffect& other = there[local[l]];
        if (!is_same(i, effect, other) || effect.is_wanted != other.is_wanted) return false;
        if (effect.is_possible() && service_after(service, effect.service) != other.service) {
          return false;
        }
      }
    }
    return true;
  }
  [[nodiscard]] std::size_t service_after(int service, std::size_t state) const {
    return service < 0 ? state : renaming_.service[static_cast<std::size_t>(service)][state];
  }

  [[nodiscard]] bool keeps_service_turns(unsigned input) const {
    const int service = protocol().inputs()[input].service;
    for (const std::vector<SharedEffect>& effects : tables_.all_service_turns(input)) {
      for (std::size_t s = 0; s < effects.size(); ++s) {
        const SharedEffect& effect = effects[s];
        const SharedEffect& other = effects[service_after(service, s)];
        const bool are_possible = effect.is_possible() && other.is_possible();
        if (!are_possible && !are_both_impossible(effect, other)) return false;
        if (effect.is_wanted != other.is_wanted) return false;
        if (effect.is_possible() && service_after(service, effect.service) != other.service) {
          return false;
        }
      }
    }
    return true;
  }

  [[nodiscard]] bool keeps_signals(ServerId i) const {
    const auto others = tables_.locals(to(i));
    for (std::size_t l = 0; l < tables_.locals(i).size(); ++l) {
      const Value node = tables_.locals(i)[l];
      const Value other = others[renaming_.local[at(i)][l]];
      const Heed heed = protocol().heeds(i, node);
      const Heed heed_there = protocol().heeds(to(i), other);
      const bool is_up = protocol().is_up(node);
      if (is_up && protocol().signal(i, node) != protocol().signal(to(i), other)) return false;
      if (heed.least != heed_there.least) return false;
      for (ServerId j = 1; j <= servers_; ++j) {
        if (heed.of.contains(j) != heed_there.of.contains(to(j))) return false;
      }
    }
    return true;
  }

  const Tables& tables_;
  ServerId servers_;
  Renaming renaming_;
  std::vector<std::uint32_t> gain_;          // by gain: its number among those that are the same
  std::vector<std::uint32_t> renamed_gain_;  // the same of what it becomes
};

}  // namespace

std::optional<Renaming> exchanged(const Tables& tables, const Renaming& same, ServerId a) {
  return Exchange(tables, same, a).run();
}

// -------------------------------------------------------------------------------------------------
// What Symmetry does to each state of a search. `symmetry.cpp` makes the tables for it.

namespace {

std::uint64_t renamed_cut(const Renaming& renaming, CutKind kind, std::uint64_t code) {
  if (kind == CutKind::groups) return renaming.cut[code];
  std::uint64_t other = 0;
  for (; code != 0; code &= code - 1) {
    other |= std::uint64_t{1} << renaming.cut[static_cast<std::size_t>(std::countr_zero(code))];
  }
  return other;
}

// `code`: the new codes of the queue's messages. Empty places are renamed too, which costs less
// than a branch on the length.
std::uint64_t renamed_queue(const Queue& queue, const std::uint16_t* code, std::uint64_t content) {
  const std::uint64_t mask = (std::uint64_t{1} << queue.code_bits) - 1;
  std::uint64_t other = 0;
  for (unsigned shift = 0; shift < queue.place.width; shift += queue.code_bits) {
    other |= std::uint64_t{code[(content >> shift) & mask]} << shift;
  }
  return other;
}

WideState widened(std::span<const std::uint64_t> words) {
  WideState wide{};
  std::copy(words.begin(), words.end(), wide.begin());
  return wide;
}

}  // namespace

template <std::size_t Count>
Words<Count> Symmetry::applied(const Renaming& renaming, const Words<Count>& from,
                               const BitList& list, const Facts* facts) const {
  const Layout& layout = tables_->layout();
  StateBits<Count> to(from);
  to.keep(nameless_);
  std::uint64_t first_word = 0;  // most fields are there
  const auto write = [&](const BitField& field, std::uint64_t value)
                         __attribute__((always_inline)) {
                           if (Count > 2 && field.word == 0) {
                             first_word |= value << field.shift;
                           } else {
                             to.flip_in(field.word, value << field.shift);
                           }
                         };
  Facts::Rows rows{};
  for (std::size_t i = 1; i <= servers_; ++i) {
    const std::size_t was = renaming.at[i];
    const std::uint32_t local = renaming.local[was][layout.node[was].read(from)];
    write(layout.node[i], local);
    if (facts != nullptr) rows[i] = facts->row_of(i, local);
  }
  for (const BitField& record : layout.record) write(record, renaming.set[record.read(from)]);
  for (std::size_t k = 0; k < services_; ++k) {
    write(layout.service[k], renaming.service[k][layout.service[k].read(from)]);
  }
  if (layout.cut.width != 0) {
    write(layout.cut, renamed_cut(renaming, tables_->bounds().cut, layout.cut.read(from)));
  }
  const std::uint16_t* code = renaming.code.data();
  const BitField* place = renaming.queue.data();
  for (const Queue& queue : layout.queue) {
    write(*place++, renamed_queue(queue, code, queue.place.read(from)));
    code += std::size_t{1} << queue.code_bits;
  }
  for (const std::uint16_t bit : list) {
    to.flip_bit(facts != nullptr ? facts->first_of(rows, renaming.bit[bit]) : renaming.bit[bit]);
  }
  return to.flip_in(0, first_word).words();
}

Symmetry::Tint Symmetry::tint_of(std::span<const std::uint64_t> words, const BitList& list,
                                 const Facts* facts) const {
  Tint sum{};
  if (facts == nullptr) {
    for (const std::uint16_t bit : list) sum += tint_of_bit_[bit];
  } else {
    const Facts::Rows rows = facts->rows_of(words);
    for (const std::uint16_t bit : list) sum += tints_[tint_of_cell_[facts->cell_of(rows, bit)]];
  }
  return sum;
}

template <std::size_t Count>
std::size_t Symmetry::find_least(Words<Count>& state, const Facts* facts) const {
  std::array<std::uint64_t, servers_max + 1> colour{};
  bool is_ascending = true;
  for (std::size_t i = 1; i <= servers_; ++i) {
    colour[i] = std::uint64_t{local_class_[i][tables_->layout().node[i].read(state)]} << 16U;
    is_ascending &= colour[i - 1] < colour[i];
  }
  if (is_ascending) return 0;

  const BitList list(StateBits<Count>(state).keep(listed_).words());
  bool has_tie = false;
  for (std::size_t i = 1; i < servers_; ++i) {
    for (std::size_t j = i + 1; j <= servers_; ++j) has_tie |= colour[i] == colour[j];
  }
  if (has_tie) {
    const Tint tint = tint_of(state, list, facts);
    for (std::size_t i = 1; i <= servers_; ++i) colour[i] |= tint[i];
  }
  std::size_t chosen = by_rank_[sorting_rank(colour)];
  const Renaming& sorting = renamings_[chosen];
  std::size_t ties = 0;
  for (std::size_t k = 1; k < servers_; ++k) {
    ties |= std::size_t{colour[sorting.at[k]] == colour[sorting.at[k + 1]]} << (k - 1);
  }
  Words<Count> least = chosen == 0 ? state : applied(sorting, state, list, facts);
  // The exchanges of two neighbours come first. If none of them changes the state, nothing does.
  int exchanges_left = std::popcount(ties);
  bool are_all_same = true;
  for (const NewNames& shuffle : among_ties_[ties]) {
    NewNames to{};
    for (std::size_t i = 1; i <= servers_; ++i) to[i] = shuffle[sorting.to[i]];
    const std::size_t r = by_rank_[sorting_rank(to)];
    const Words<Count> other = applied(renamings_[r], state, list, facts);
    are_all_same = are_all_same && StateBits<Count>(other).flip(least).is_empty();
    if (are_all_same && --exchanges_left == 0) break;
    if (std::tie(other, r) < std::tie(least, chosen)) {
      least = other;
      chosen = r;
    }
  }
  state = least;
  return chosen;
}

template std::size_t Symmetry::find_least(Words<2>&, const Facts*) const;
template std::size_t Symmetry::find_least(Words<4>&, const Facts*) const;
template std::size_t Symmetry::find_least(Words<8>&, const Facts*) const;
template std::size_t Symmetry::find_least(WideState&, const Facts*) const;

ServerOrder Symmetry::rename_least(std::span<std::uint64_t> words) const {
  WideState state = widened(words);
  const std::size_t chosen = find_least(state, nullptr);
  std::copy_n(state.begin(), words.size(), words.begin());
  return renamings_[chosen].at;
}

void Symmetry::rename_messages(std::span<std::uint16_t> bits, const NewNames& names,
                               std::span<const std::uint64_t> representative) const {
  const Renaming& renaming = renamings_[by_rank_[sorting_rank(names)]];
  const Facts::Rows rows = facts_ ? facts_->rows_of(representative) : Facts::Rows{};
  for (std::uint16_t& bit : bits)
    bit = facts_ ? facts_->first_of(rows, renaming.bit[bit]) : renaming.bit[bit];
}

void Symmetry::rename(std::size_t k, std::span<const std::uint64_t> from,
                      std::span<std::uint64_t> to) const {
  const WideState state = widened(from);
  const BitList list(StateBits<state_words_max>(state).keep(listed_).words());
  const WideState other = applied(renamings_[k], state, list, nullptr);
  std::copy_n(other.begin(), to.size(), to.begin());
}

}  // namespace scrutineer::kit
