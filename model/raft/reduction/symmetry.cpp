#include "model/raft/reduction/symmetry.h"

#include <algorithm>
#include <bit>
#include <optional>
#include <utility>

#include "model/servers.h"

namespace scrutineer::raft {
namespace {

// Weights of relations other than messages; those of messages begin at 1. What one server is to
// another is weighed as such; what it is to all others together, by its end of the relation.
constexpr std::uint64_t receiver_factor = mixed(1000) | 1U;
constexpr std::uint64_t vote_weight = mixed(1001);
constexpr std::uint64_t gathered_weight = mixed(1002);
constexpr std::uint64_t known_weight = mixed(1003);
constexpr std::uint64_t cut_weight = mixed(1004);
constexpr std::uint64_t queue_weight = mixed(1005);

}  // namespace

Symmetry::Symmetry(const NormalFormWriter& writer, const Premises& premises)
    : writer_(writer),
      servers_(static_cast<std::size_t>(premises.servers)),
      votes_are_a_set_(premises.voters_are_a_set) {
  for (std::size_t slot = 0; slot < slot_weight_.size(); ++slot) {
    slot_weight_[slot] = mixed(slot + 1);
  }
}

// A server by itself: its variables, and how much it has to do with others.
Symmetry::Colours Symmetry::own_colours(const NormalForm& form) const {
  Colours colour{};
  const auto relate = [&](std::size_t a, std::size_t b, std::uint64_t weight) {
    colour[a] += weight;
    colour[b] += weight * receiver_factor;
  };
  for_each_relation(form, relate);
  const Tallies& tallies = form.tallies;
  const ServerBytes counters = votes_are_a_set_ ? 0 : row_sizes(form.snapshot.gathered);
  for (std::size_t a = 1; a <= servers_; ++a) {
    const ServerPart& part = form.snapshot.server[a];
    const auto its = [a](ServerBytes bytes) { return std::uint64_t{byte_of(bytes, a)}; };
    const std::uint64_t own = part.role | std::uint64_t{part.term} << 2U |
                              std::uint64_t{part.down} << 5U | its(form.news) << 8U |
                              its(tallies.counted) << 16U | its(tallies.on_the_way) << 20U |
                              its(tallies.anonymous) << 24U | (its(tallies.enough) & 1U) << 28U |
                              its(form.elected) << 32U | its(counters) << 40U;
    colour[a] = mixed(colour[a] + mixed(own) + form.belongings[a]);
  }
  return colour;
}

// relate(a, b, weight) for all that server a has to do with server b.
template <class Relate>
void Symmetry::for_each_relation(const NormalForm& form, Relate&& relate) const {
  for (const Edge edge : form.edges()) relate(edge.from(), edge.to(), slot_weight_[edge.slot()]);
  for (std::size_t q = 0; q < form.queue_count; ++q) {
    const auto& [from, to, content] = form.queues[q];
    relate(from, to, mixed(content + queue_weight));
  }
  const auto relate_all = [&](PairSet pairs, std::uint64_t weight) {
    for_each_pair(pairs, [&](std::size_t a, std::size_t b) { relate(a, b, weight); });
  };
  for (std::size_t a = 1; a <= servers_; ++a) {
    const std::size_t chosen = form.snapshot.server[a].voted_for;
    relate(a, chosen, vote_weight * std::uint64_t{chosen != no_server});
  }
  if (votes_are_a_set_) relate_all(form.snapshot.gathered, gathered_weight);
  relate_all(form.tallies.known, known_weight);
  if (form.snapshot.cut == 0) return;
  for (std::size_t a = 1; a <= servers_; ++a) {
    for (std::size_t b = 1; b <= servers_; ++b) {
      if (a == b) continue;
      if (!writer_.is_cut(form.snapshot, static_cast<int>(a), static_cast<int>(b))) continue;
      relate(a, b, cut_weight);
    }
  }
}

Symmetry::Matrix Symmetry::relations(const NormalForm& form) const {
  Matrix matrix;
  for (std::size_t a = 1; a <= servers_; ++a) matrix[a].fill(0);
  for_each_relation(
      form, [&](std::size_t a, std::size_t b, std::uint64_t weight) { matrix[a][b] += weight; });
  return matrix;
}

// A server's colour by the colours of those it has to do with.
std::uint64_t Symmetry::refined(const Colours& colour, const Matrix& matrix, std::size_t a) const {
  std::uint64_t sum = 0;
  for (std::size_t b = 1; b <= servers_; ++b) {
    if (b != a) sum += mixed(matrix[a][b] + 3 * matrix[b][a] + colour[b]);
  }
  return sum;
}

bool Symmetry::are_twins(const Matrix& matrix, std::size_t a, std::size_t b) const {
  if (matrix[a][b] != matrix[b][a]) return false;
  for (std::size_t c = 1; c <= servers_; ++c) {
    if (c == a || c == b) continue;
    if (matrix[a][c] != matrix[b][c] || matrix[c][a] != matrix[c][b]) return false;
  }
  return true;
}

ServerOrder Symmetry::write_least(const NormalForm& form, StateWords words) const {
  const Colours colour = own_colours(form);
  ServerOrder order{};
  // Colours are random, so counting the lesser ones is faster than any sort with branches.
  bool has_equals = false;
  for (std::size_t a = 1; a <= servers_; ++a) {
    std::size_t place = 1;
    for (std::size_t b = 1; b <= servers_; ++b) place += std::size_t{colour[b] < colour[a]};
    for (; order[place] != no_server; ++place) has_equals = true;
    order[place] = static_cast<std::uint8_t>(a);
  }
  Ties ties;
  std::size_t tie_count = 0;
  std::optional<Matrix> matrix;
  for (std::size_t begin = 1; has_equals && begin <= servers_;) {
    std::size_t end = begin + 1;
    while (end <= servers_ && colour[order[end]] == colour[order[begin]]) ++end;
    if (end - begin > 1) {
      if (!matrix) matrix = relations(form);
      tie_count += find_ties(order, colour, *matrix, {begin, end}, &ties[tie_count]);
    }
    begin = end;
  }
  writer_.write(form, order, words);
  ServerOrder least_order = order;
  if (tie_count > 0) {
    try_orders(form, order, {ties.data(), tie_count}, ties[0].begin, words, least_order);
  }
  return least_order;
}

// Sorts a part of an order by colour; equal ones stay as they are.
void Symmetry::sort(ServerOrder& order, const Colours& colour, std::size_t begin, std::size_t end) {
  for (std::size_t k = begin + 1; k < end; ++k) {
    const std::uint8_t server = order[k];
    std::size_t at = k;
    for (; at > begin && colour[order[at - 1]] > colour[server]; --at) order[at] = order[at - 1];
    order[at] = server;
  }
}

// Refines a run of servers of one colour, and finds what remains of it. Returns how many ties.
std::size_t Symmetry::find_ties(ServerOrder& order, const Colours& colour, const Matrix& matrix,
                                Tie run, Tie* ties) const {
  std::size_t twins_end = run.begin + 1;
  while (twins_end < run.end && are_twins(matrix, order[twins_end - 1], order[twins_end]))
    ++twins_end;
  if (twins_end == run.end) return 0;
  Colours finer{};
  for (std::size_t k = run.begin; k < run.end; ++k) {
    finer[order[k]] = refined(colour, matrix, order[k]);
  }
  sort(order, finer, run.begin, run.end);
  std::size_t count = 0;
  for (std::size_t begin = run.begin; begin < run.end;) {
    std::size_t end = begin + 1;
    bool has_strangers = false;
    for (; end < run.end && finer[order[end]] == finer[order[begin]]; ++end) {
      has_strangers = has_strangers || !are_twins(matrix, order[end - 1], order[end]);
    }
    if (has_strangers) ties[count++] = {begin, end};
    begin = end;
  }
  return count;
}

// Every order of the servers from `place` on within the first tie, and of those within the others.
void Symmetry::try_orders(const NormalForm& form, ServerOrder& order, std::span<const Tie> ties,
                          std::size_t place, StateWords least, ServerOrder& least_order) const {
  if (ties.empty()) {
    std::array<std::uint64_t, 16> buffer;
    const StateWords words(buffer.data(), least.size());
    std::fill(words.begin(), words.end(), 0);
    writer_.write(form, order, words);
    if (std::lexicographical_compare(words.begin(), words.end(), least.begin(), least.end())) {
      std::copy(words.begin(), words.end(), least.begin());
      least_order = order;
    }
    return;
  }
  if (place + 1 == ties[0].end) {
    const std::span<const Tie> rest = ties.subspan(1);
    try_orders(form, order, rest, rest.empty() ? 0 : rest[0].begin, least, least_order);
    return;
  }
  for (std::size_t k = place; k < ties[0].end; ++k) {
    std::swap(order[place], order[k]);
    try_orders(form, order, ties, place + 1, least, least_order);
    std::swap(order[place], order[k]);
  }
}

namespace {

constexpr std::uint64_t lock_weight = mixed(2000);

template <class T>
std::uint16_t place_in(const std::vector<T>& all, const T& one) {
  return static_cast<std::uint16_t>(std::find(all.begin(), all.end(), one) - all.begin());
}

}  // namespace

SurroundingsWriter::SurroundingsWriter(const PackedLayout& layout) : layout_(layout) {
  for (mitigations::Lock lock : layout.locks) {
    ByServer& places = held_by_.emplace_back();
    for (std::size_t i = 1; i <= at(layout.settings.servers); ++i) {
      if (lock.holder != no_server) lock.holder = static_cast<std::uint8_t>(i);
      places[i] = place_in(layout.locks, lock);
    }
    places[0] = places[1];  // held by nobody
  }
  for (mitigations::Write write : layout.writes) {
    ByServer& places = from_.emplace_back();
    for (std::size_t i = 1; i <= at(layout.settings.servers); ++i) {
      write.from = static_cast<std::uint8_t>(i);
      places[i] = place_in(layout.writes, write);
    }
  }
}

SurroundingsWriter::Surroundings SurroundingsWriter::read(ConstWords words) const {
  const kit::Layout& places = layout_.tables->layout();
  Surroundings all;
  for (std::size_t k = 0; k < all.service.size(); ++k) {
    all.service[k] = places.service[k].read(words);
  }
  all.seen = places.seen.read(words);
  for (std::size_t k = 0; k < layout_.writes.size(); ++k) {
    const std::size_t bit = layout_.write_bit(k);
    if (((words[bit / 64] >> (bit % 64)) & 1U) != 0) {
      all.writes.push_back(static_cast<std::uint16_t>(k));
    }
  }
  return all;
}

void SurroundingsWriter::gather(const Surroundings& surroundings, NormalForm& form) const {
  for (std::size_t i = 1; i <= at(layout_.settings.servers); ++i) {
    const std::uint16_t own = form.snapshot.server[i].own;
    form.belongings[i] = own == 0 ? 0 : mixed(own);
  }
  const std::uint8_t holder = layout_.locks[surroundings.service[0]].holder;
  if (holder != no_server) form.belongings[holder] += lock_weight;
  for (const std::uint16_t k : surroundings.writes) {
    const mitigations::Write& write = layout_.writes[k];
    form.belongings[write.from] += mixed(lock_weight + write.n * std::uint64_t{8} + write.token);
  }
}

void SurroundingsWriter::write(const Surroundings& surroundings, const ServerOrder& order,
                               StateWords words) const {
  ServerOrder place_of{};
  for (std::size_t k = 1; k <= at(layout_.settings.servers); ++k) {
    place_of[order[k]] = static_cast<std::uint8_t>(k);
  }
  const kit::Layout& places = layout_.tables->layout();
  const std::size_t lock = surroundings.service[0];
  places.service[0].write(words, held_by_[lock][place_of[layout_.locks[lock].holder]]);
  for (std::size_t k = 1; k < surroundings.service.size(); ++k) {
    places.service[k].write(words, surroundings.service[k]);
  }
  places.seen.write(words, surroundings.seen);
  for (const std::uint16_t k : surroundings.writes) {
    const std::size_t bit = layout_.write_bit(from_[k][place_of[layout_.writes[k].from]]);
    words[bit / 64] |= std::uint64_t{1} << (bit % 64);
  }
}

}  // namespace scrutineer::raft
