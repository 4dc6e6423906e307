// A packed state taken apart as far as reductions need it: the servers, and the messages by what
// they are. Everything here is a table look-up; nothing knows how many words a state has at
// compile time, so that reductions are compiled once and not once a width.
#pragma once

#include <array>
#include <bit>
#include <cstdint>
#include <span>
#include <unordered_map>
#include <vector>

#include "model/kit/renaming.h"
#include "model/raft/packed_layout.h"
#include "model/raft/reduction/pair_set.h"

namespace scrutineer::raft {

/// Messages by what they are; granted and denied votes apart. A slot is a kind and a term.
enum class MessageKind : std::uint8_t { request, denial, grant, heartbeat, reject };
inline constexpr int slot_count = 5 * (terms_max + 1);
[[nodiscard]] constexpr std::size_t slot_of(MessageKind kind, std::size_t term) {
  return static_cast<std::size_t>(kind) * (terms_max + 1) + term;
}
[[nodiscard]] constexpr bool is_reply(MessageKind kind) {
  return kind != MessageKind::request && kind != MessageKind::heartbeat;
}

/// The messages in flight. A row is the sender of a request or a heartbeat, but the receiver of a
/// reply. So a reply has the same pair as its question.
struct MessagePairs {
  std::array<PairSet, slot_count> by_slot;

  [[nodiscard]] PairSet& of(MessageKind kind, std::size_t term) {
    return by_slot[slot_of(kind, term)];
  }
  [[nodiscard]] PairSet of(MessageKind kind, std::size_t term) const {
    return by_slot[slot_of(kind, term)];
  }
};

/// A server's fields as numbers; sets of servers with bit i for server i.
struct ServerPart {
  std::uint8_t role = 0;  // a Role
  std::uint8_t term = 0;
  std::uint8_t voted_for = 0;
  std::uint8_t votes = 0;
  std::uint8_t down = 0;
  std::uint16_t own = 0;  // a number for what it has of its surroundings; 0 for nothing
};

/// The servers by their terms, roles and votes.
struct ServerSets {
  std::uint64_t by_term = 0;  // Byte t has the servers of term t.
  ServerBits candidates = 0;
  ServerBits followers = 0;
  PairSet chosen = 0;  // A column has voted for its row.

  [[nodiscard]] ServerBits at(std::size_t term) const { return byte_of(by_term, term); }
  [[nodiscard]] ServerBits below(std::size_t term) const {
    return byte_of(by_term * (each_byte << 8U), term);
  }
  [[nodiscard]] int above(std::size_t term) const { return ~byte_of(by_term * each_byte, term); }
  /// Returns the pairs whose column has voted, but not for the row.
  [[nodiscard]] PairSet refused() const { return columns(used_columns(chosen)) & ~chosen; }
};

struct Snapshot {
  std::array<ServerPart, servers_max + 1> server;  // Only `gathered` has the current votes.
  ServerSets sets;
  PairSet gathered = 0;  // A row has counted the vote of a column.
  MessagePairs in_flight;
  std::uint64_t cut = 0;  // a CutCode
  std::uint64_t crashes = 0;
  std::uint64_t cuts = 0;
  /// No link is failed, and none will fail any more: messages are neither lost nor held back.
  bool are_links_settled = true;
};

/// A state's words, however many.
using StateWords = std::span<std::uint64_t>;
using ConstWords = std::span<const std::uint64_t>;

/// Reads and writes snapshots and messages. Immutable; any thread.
class SnapshotCodec {
 public:
  explicit SnapshotCodec(const PackedLayout& layout);

  void read(ConstWords words, Snapshot& snapshot) const;
  /// Writes one server.
  void write(StateWords words, std::size_t i, const ServerPart& part) const;

  [[nodiscard]] const PackedLayout& layout() const { return layout_; }

  /// f(from, to, content) for each queue that is not empty, where links are queues. Content is
  /// numbered alike for all links.
  template <class F>
  void for_each_queue(ConstWords words, const F& f) const {
    for (std::size_t k = 0; k < queues_.size(); ++k) {
      const std::uint64_t content = layout_.tables->layout().queue[k].place.read(words);
      if (content != 0) f(queues_[k].first, queues_[k].second, content);
    }
  }
  void write_queue(StateWords words, ServerId from, ServerId to, std::uint64_t content) const {
    const int link = (from - 1) * (layout_.settings.servers - 1) + (to < from ? to - 1 : to - 2);
    layout_.tables->layout().queue[static_cast<std::size_t>(link)].place.write(words, content);
  }

  void put(StateWords words, std::size_t slot, std::size_t from, std::size_t to) const {
    if (!put_if_sent(words, slot, from, to)) [[unlikely]]
      throw PackedOverflow("a representative has a message that no state has");
  }
  /// Returns false, and does nothing, if this configuration cannot send the message.
  bool put_if_sent(StateWords words, std::size_t slot, std::size_t from, std::size_t to) const {
    const Place place = places_[slot * 64 + from * 8 + to];
    words[place.word] |= std::uint64_t{place.is_sent} << place.shift;
    return place.is_sent != 0;
  }

  /// Returns the bit that a message has under other names.
  [[nodiscard]] std::uint16_t renamed(std::uint16_t bit, const kit::NewNames& names) const {
    const auto [slot, pair] = message_at_[bit];
    std::size_t from = names[pair / 8U], to = names[pair % 8U];
    if (is_reply(static_cast<MessageKind>(slot / (terms_max + 1)))) std::swap(from, to);
    const Place place = places_[slot * 64U + from * 8 + to];
    return static_cast<std::uint16_t>(place.word * 64 + place.shift);
  }

 private:
  struct alignas(4) Place {
    std::uint8_t word = 0;
    std::uint8_t shift = 0;
    std::uint8_t is_sent = 0;
  };
  struct SlotAndPair {
    std::uint8_t slot = 0;
    std::uint8_t pair = 0;
  };

  [[nodiscard]] std::size_t key_of(const ServerPart& part) const {
    return ((std::size_t{part.role} << term_bits_ | part.term) << server_bits_ | part.voted_for)
               << (layout_.settings.servers + 1) |
           std::size_t{part.votes} | part.down;  // `votes` has no bit 0
  }

  void index_servers();

  const PackedLayout& layout_;
  int term_bits_, server_bits_;
  std::array<std::vector<ServerPart>, servers_max + 1> parts_;      // by local state
  std::array<std::vector<std::uint32_t>, servers_max + 1> locals_;  // by `key_of`, without own
  std::array<std::unordered_map<std::uint64_t, std::uint32_t>, servers_max + 1> owners_;  // with it
  std::vector<std::uint64_t> messages_;                                                   // by word
  std::vector<SlotAndPair> message_at_;                                                   // by bit
  std::vector<Place> places_;                          // by slot, from, to
  std::vector<std::pair<ServerId, ServerId>> queues_;  // their links
};

}  // namespace scrutineer::raft
