#include "model/raft/reduction/normal_form.h"

#include <algorithm>
#include <bit>
#include <utility>

namespace scrutineer::raft {
namespace {

// `place_of` is the inverse of an order.
PairSet renumbered(PairSet pairs, const ServerOrder& place_of) {
  PairSet result = 0;
  for_each_pair(pairs, [&](std::size_t row, std::size_t column) {
    result |= pair_bit(place_of[row], place_of[column]);
  });
  return result;
}

// Returns the first `count` servers of a set, or all if it has fewer.
ServerBits first_of(int servers, std::size_t count) {
  static constexpr auto table = [] {
    std::array<std::array<ServerBits, servers_max + 1>, 256> all{};
    for (std::size_t set = 1; set < all.size(); ++set) {
      for (std::size_t k = 1; k <= servers_max; ++k)
        all[set][k] = static_cast<ServerBits>((set & (~set + 1)) | all[set & (set - 1)][k - 1]);
    }
    return all;
  }();
  return table[static_cast<ServerBits>(servers)][std::min<std::size_t>(count, servers_max)];
}

// A counter of votes in the place of a set stands for its size. The set has the form that counting
// from `first` on gives it: that server and the least others.
std::uint8_t counter(int size, ServerId first) {
  if (size == 0) return 0;
  std::uint32_t set = 1U << first;
  for (ServerId i = 1; std::popcount(set) < size; ++i) set |= 1U << i;
  return static_cast<std::uint8_t>(set);
}

// "Least member of one's block" as a number: its digit i is below i.
std::size_t radix_index(const std::array<std::uint8_t, 8>& least, int servers) {
  std::size_t index = 0;
  for (int i = 1; i <= servers; ++i) {
    index = index * static_cast<std::size_t>(i) + least[static_cast<std::size_t>(i)] - 1;
  }
  return index;
}

}  // namespace

void NormalForm::list_edges(std::size_t max_term) {
  std::size_t count = 0;
  // A whole batch is written even if fewer messages are left, since that spares most branches.
  const auto add = [&](std::size_t slot, PairSet rest) __attribute__((always_inline)) {
    do {
      Edge* const next = &edges_[count];
      for (std::size_t k = 0; k < batch; ++k, rest &= rest - 1) {
        next[k] = {static_cast<std::uint16_t>(slot * 64 + at(std::countr_zero(rest)))};
        count += std::size_t{rest != 0};
      }
    } while (rest != 0);
  };
  using enum MessageKind;
  for (std::size_t t = 1; t <= max_term; ++t) {
    add(slot_of(request, t), snapshot.in_flight.of(request, t));
    add(slot_of(heartbeat, t), snapshot.in_flight.of(heartbeat, t));
    for (const MessageKind kind : {denial, grant, reject}) {
      if (const PairSet replies = snapshot.in_flight.of(kind, t))
        add(slot_of(kind, t), transposed(replies));
    }
  }
  edge_count_ = count;
}

NormalFormWriter::NormalFormWriter(const SnapshotCodec& codec, const Premises& premises)
    : codec_(codec),
      servers_(premises.servers),
      max_term_(at(premises.max_term)),
      votes_are_a_set_(premises.voters_are_a_set),
      are_cleared_(premises.votes_are_cleared) {
  const Settings& settings = codec.layout().settings;
  if (settings.max_cuts == 0 || settings.failing_links != no_bound) return;
  if (settings.cut == CutKind::links) {
    for (const auto& [from, to] : all_links(servers_)) cut_pairs_.push_back(pair_bit(from, to));
    return;
  }
  std::size_t combinations = 1;
  for (int i = 1; i <= servers_; ++i) combinations *= static_cast<std::size_t>(i);
  code_of_.assign(combinations, 0);
  for (const LinkSet& split : partition_splits(servers_)) {
    std::array<std::uint8_t, 8> least{};
    PairSet pairs = 0;
    for (int i = 1; i <= servers_; ++i) {
      int other = 1;
      while (other < i && split.contains(i, other)) ++other;
      least[static_cast<std::size_t>(i)] = static_cast<std::uint8_t>(other);
      for (int j = 1; j <= servers_; ++j) {
        if (i != j && split.contains(i, j)) pairs |= pair_bit(i, j);
      }
    }
    code_of_[radix_index(least, servers_)] = static_cast<std::uint16_t>(least_.size());
    least_.push_back(least);
    cut_pairs_.push_back(pairs);
  }
}

bool NormalFormWriter::is_cut(const Snapshot& snapshot, ServerId from, ServerId to) const {
  if (snapshot.cut == 0) return false;
  if (!least_.empty()) return (cut_pairs_[snapshot.cut] & pair_bit(from, to)) != 0;
  const int link = (from - 1) * (servers_ - 1) + (to < from ? to - 1 : to - 2);
  return ((snapshot.cut >> link) & 1U) != 0;
}

std::uint64_t NormalFormWriter::renumbered_cut(std::uint64_t cut, const ServerOrder& order) const {
  if (cut_pairs_.empty()) return cut;  // the links have names, and symmetry is off
  if (!least_.empty()) {
    const std::array<std::uint8_t, 8>& old = least_[cut];
    std::array<std::uint8_t, 8> least{};
    std::array<std::uint8_t, 8> first{};  // by old block: its least member in the new order
    for (std::size_t k = 1; k <= static_cast<std::size_t>(servers_); ++k) {
      std::uint8_t& of_block = first[old[order[k]]];
      if (of_block == 0) of_block = static_cast<std::uint8_t>(k);
      least[k] = of_block;
    }
    return code_of_[radix_index(least, servers_)];
  }
  std::uint64_t result = 0;
  int link = 0;
  for (std::size_t from = 1; from <= static_cast<std::size_t>(servers_); ++from) {
    for (std::size_t to = 1; to <= static_cast<std::size_t>(servers_); ++to) {
      if (from == to) continue;
      const int a = order[from];
      const int b = order[to];
      const int old = (a - 1) * (servers_ - 1) + (b < a ? b - 1 : b - 2);
      result |= ((cut >> old) & 1U) << link++;
    }
  }
  return result;
}

void NormalFormWriter::read_elected(ConstWords words, NormalForm& form) const {
  for (std::size_t t = 1; t <= max_term_; ++t) {
    const auto leaders = static_cast<int>(codec_.layout().elected(t).read(words) << 1U);
    form.elected |= rows(leaders) & each_byte << t;
  }
}

void NormalFormWriter::write(const NormalForm& form, const ServerOrder& order,
                             StateWords words) const {
  const PackedLayout& layout = codec_.layout();
  ServerOrder place_of{};
  ServerBytes elected = 0;
  for (std::size_t k = 1; k <= at(servers_); ++k) {
    place_of[order[k]] = static_cast<std::uint8_t>(k);
    elected |= ServerBytes{byte_of(form.elected, order[k])} << 8 * k;
  }
  for (const Edge edge : form.edges())
    codec_.put(words, edge.slot(), place_of[edge.from()], place_of[edge.to()]);
  for (std::size_t q = 0; q < form.queue_count; ++q) {
    const auto& [from, to, content] = form.queues[q];
    codec_.write_queue(words, place_of[from], place_of[to], content);
  }
  for_each_pair(form.news, [&](std::size_t server, std::size_t term) {
    const std::size_t k = place_of[server];
    codec_.put(words, slot_of(MessageKind::denial, term), k == 1 ? 2 : 1, k);
  });
  const PairSet gathered =
      renumbered(form.snapshot.gathered, place_of) | write_tallies(form, order, place_of, words);
  for (std::size_t k = 1; k <= at(servers_); ++k) {
    ServerPart part = form.snapshot.server[order[k]];
    part.voted_for = place_of[part.voted_for];
    part.votes = byte_of(gathered, k);
    if (!votes_are_a_set_)
      part.votes = counter(std::popcount(part.votes), are_cleared_ ? static_cast<ServerId>(k) : 1);
    codec_.write(words, k, part);
  }
  for (std::size_t t = 1; t <= max_term_; ++t)
    layout.elected(t).write(words, with_bit(elected, t) >> 1U);
  const kit::Layout& places = layout.tables->layout();
  if (layout.settings.max_crashes > 0) places.crashes.write(words, form.snapshot.crashes);
  if (layout.settings.max_cuts == 0) return;
  places.cuts.write(words, form.snapshot.cuts);
  if (form.snapshot.cut == 0) return;
  places.cut.write(words, renumbered_cut(form.snapshot.cut, order));
}

// Turns the tallies into votes again. The first voters are counted, and returned. The votes of the
// others are on the way.
PairSet NormalFormWriter::write_tallies(const NormalForm& form, const ServerOrder& order,
                                        const ServerOrder& place_of, StateWords words) const {
  const Tallies& tallies = form.tallies;
  const PairSet known = renumbered(tallies.known, place_of);
  const PairSet asked = renumbered(tallies.asked, place_of);
  PairSet gathered = 0, on_the_way = 0;
  for (unsigned rest = tallies.kept; rest != 0; rest &= rest - 1) {
    const auto old = at(std::countr_zero(rest));
    const std::size_t k = place_of[old];
    const int others = (2 << servers_) - 2 - (1 << k);
    const int voters = (others & byte_of(tallies.enough, old)) | byte_of(known, k) |
                       first_of(others & ~byte_of(asked, k), byte_of(tallies.anonymous, old));
    const ServerBits counted = first_of(voters, byte_of(tallies.counted, old));
    gathered |= (PairSet{counted} | 1U << k) << 8 * k;
    on_the_way |= PairSet{first_of(voters & ~counted, byte_of(tallies.on_the_way, old))} << 8 * k;
  }
  for_each_pair(on_the_way, [&](std::size_t k, std::size_t voter) {
    codec_.put(words, slot_of(MessageKind::grant, form.snapshot.server[order[k]].term), voter, k);
  });
  return gathered;
}

namespace {

constexpr std::size_t old_term = least_relative_term - 1;

// Whether such a message does something once it is older than every server. (None of term 1 may be
// there to stand for those that do nothing.)
bool has_use_when_old(MessageKind kind, const Premises& premises) {
  const bool is_denial = kind == MessageKind::denial;
  if (is_denial) return !premises.denials_only_tell && !premises.old_votes_die;
  return kind != MessageKind::reject;
}

// Messages that were of different terms can be the same now.
void lower_terms_of_messages(MessagePairs& messages, const Premises& premises, std::size_t by) {
  using enum MessageKind;
  for (const MessageKind kind : {request, denial, grant, heartbeat, reject}) {
    for (std::size_t t = 1; t <= at(premises.max_term); ++t) {
      const PairSet pairs = std::exchange(messages.of(kind, t), 0);
      const std::size_t lower = std::max(t, by + old_term) - by;
      if (lower > old_term || has_use_when_old(kind, premises)) messages.of(kind, lower) |= pairs;
    }
  }
}

}  // namespace

void lower_terms(NormalForm& form, const Premises& premises) {
  const int least = std::countr_zero(form.snapshot.sets.by_term) / 8;
  if (least < least_relative_term) return;
  const int by = least - least_relative_term;
  for (std::size_t i = 1; i <= at(premises.servers); ++i)
    form.snapshot.server[i].term -= static_cast<std::uint8_t>(by);
  form.snapshot.sets.by_term >>= 8 * by;
  form.elected = (form.elected & columns(0xff << least)) >> by;
  form.news >>= by;  // All news is of later terms than `least`.
  lower_terms_of_messages(form.snapshot.in_flight, premises, at(by));
}

}  // namespace scrutineer::raft
