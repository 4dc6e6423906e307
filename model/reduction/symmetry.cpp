#include "model/reduction/symmetry.h"

#include <algorithm>
#include <bit>
#include <map>
#include <numeric>
#include <optional>
#include <set>
#include <utility>

#include "model/mixed.h"
#include "model/reduction/exchange.h"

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
  if (tables_->layout().bits.word_count() > state_words_max) return;  // no such state is packed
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

}  // namespace scrutineer::kit
