#include "model/raft/reduction/snapshot.h"

#include <algorithm>
#include <limits>
#include <tuple>

namespace scrutineer::raft {
namespace {

MessageKind kind_of(const Message& m) {
  switch (m.type) {
    case MessageType::request_vote: return MessageKind::request;
    case MessageType::vote: return m.granted ? MessageKind::grant : MessageKind::denial;
    case MessageType::heartbeat: return MessageKind::heartbeat;
    default: break;  // the election alone has no more than its answer
  }
  return MessageKind::reject;
}

constexpr std::uint32_t no_local = ~std::uint32_t{0};

}  // namespace

SnapshotCodec::SnapshotCodec(const PackedLayout& layout)
    : layout_(layout),
      term_bits_(bits_for(static_cast<std::uint64_t>(layout.settings.max_term))),
      server_bits_(bits_for(static_cast<std::uint64_t>(layout.settings.servers))),
      messages_(layout.bits().word_count()),
      message_at_(messages_.size() * 64),
      places_(std::size_t{slot_count} * 64) {
  index_servers();
  if (surroundings_of(layout.settings).has_queues()) {
    queues_ = all_links(layout.settings.servers);
    return;
  }
  for (std::size_t id = 0; id < layout.messages.size(); ++id) {
    const Message& m = layout.messages[id];
    const std::uint16_t bit = layout.tables->layout().message_bit[id];
    const std::size_t slot = slot_of(kind_of(m), m.term);
    const int pair = is_reply(kind_of(m)) ? m.to * 8 + m.from : m.from * 8 + m.to;
    messages_[bit / 64] |= std::uint64_t{1} << (bit % 64);
    message_at_[bit] = {static_cast<std::uint8_t>(slot), static_cast<std::uint8_t>(pair)};
    places_[slot * 64 + m.from * std::size_t{8} + m.to] = {static_cast<std::uint8_t>(bit / 64),
                                                           static_cast<std::uint8_t>(bit % 64), 1};
  }
}

// (A server that removed peers has the part of one that did not, which comes first.)
void SnapshotCodec::index_servers() {
  std::vector<std::tuple<mitigations::Reply, mitigations::Lease, std::uint8_t>> known(1);
  for (std::size_t i = 1; i <= at(layout_.settings.servers); ++i) {
    const std::size_t keys = std::size_t{1}
                             << (2 + term_bits_ + server_bits_ + layout_.settings.servers + 1);
    locals_[i].assign(keys, no_local);
    for (const kit::Value node : layout_.tables->locals(static_cast<ServerId>(i))) {
      const mitigations::Member member = layout_.codec.member(node);
      const Server& s = member.server;
      const std::tuple own(member.reply, member.lease, member.token_left);
      const auto found = std::find(known.begin(), known.end(), own);
      const std::size_t number = static_cast<std::size_t>(found - known.begin());
      if (found == known.end()) known.push_back(own);
      if (number > std::numeric_limits<std::uint16_t>::max()) {
        throw kit::TablesTooLarge("servers have too many different lease and token states");
      }
      const ServerPart part = {static_cast<std::uint8_t>(s.role),
                               s.term,
                               s.voted_for,
                               static_cast<std::uint8_t>(s.votes.mask() << 1U),
                               static_cast<std::uint8_t>(s.up ? 0 : 1),
                               static_cast<std::uint16_t>(number)};
      const auto local = static_cast<std::uint32_t>(parts_[i].size());
      parts_[i].push_back(part);
      if (number > 0) {
        owners_[i].emplace(std::uint64_t{number} << 32U | key_of(part), local);
      } else if (locals_[i][key_of(part)] == no_local) {
        locals_[i][key_of(part)] = local;
      }
    }
  }
}

void SnapshotCodec::read(ConstWords words, Snapshot& snapshot) const {
  snapshot.in_flight = {};
  for (std::size_t w = 0; w < messages_.size(); ++w) {
    const SlotAndPair* const message_at = &message_at_[w * 64];
    for (std::uint64_t rest = words[w] & messages_[w]; rest != 0; rest &= rest - 1) {
      const auto [slot, pair] = message_at[std::countr_zero(rest)];
      snapshot.in_flight.by_slot[slot] |= PairSet{1} << pair;
    }
  }
  const Settings& settings = layout_.settings;
  const kit::Layout& places = layout_.tables->layout();
  std::uint64_t by_term = 0, by_role = 0, by_vote = 0, gathered = 0;
  for (std::size_t i = 1; i <= at(settings.servers); ++i) {
    const ServerPart& part = snapshot.server[i] = parts_[i][places.node[i].read(words)];
    const std::uint64_t me = std::uint64_t{1} << i;
    by_term |= me << 8 * part.term;
    by_role |= me << 8 * part.role;
    by_vote |= me << 8 * part.voted_for;
    gathered |= PairSet{part.votes} << 8 * i;
  }
  snapshot.sets = {by_term, byte_of(by_role, static_cast<std::size_t>(Role::candidate)),
                   byte_of(by_role, static_cast<std::size_t>(Role::follower)), by_vote & ~rows(1)};
  snapshot.gathered = gathered;
  if (settings.max_crashes > 0) snapshot.crashes = places.crashes.read(words);
  if (settings.max_cuts > 0) {
    snapshot.cut = places.cut.read(words);
    snapshot.cuts = places.cuts.read(words);
    snapshot.are_links_settled =
        snapshot.cut == 0 && snapshot.cuts == static_cast<std::uint64_t>(settings.max_cuts);
  }
}

void SnapshotCodec::write(StateWords words, std::size_t i, const ServerPart& part) const {
  std::uint32_t local = no_local;
  if (part.own == 0) {
    local = locals_[i][key_of(part)];
  } else if (const auto found = owners_[i].find(std::uint64_t{part.own} << 32U | key_of(part));
             found != owners_[i].end()) {
    local = found->second;
  }
  if (local == no_local) throw PackedOverflow("a representative has a server that no state has");
  layout_.tables->layout().node[i].write(words, local);
}

}  // namespace scrutineer::raft
