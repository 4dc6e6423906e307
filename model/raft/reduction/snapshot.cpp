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
      word_count_(layout.bits().word_count()),
      term_bits_(bits_for(static_cast<std::uint64_t>(layout.settings.max_term))),
      server_bits_(bits_for(static_cast<std::uint64_t>(layout.settings.servers))),
      messages_(word_count_, 0),
      edges_(word_count_ * 64, Edge{}),
      bits_(std::size_t{slot_count} * 64, -1),
      to_(std::size_t{slot_count} * 8),
      from_(std::size_t{slot_count} * 8) {
  index_servers();
  if (surroundings_of(layout.settings).has_queues()) {
    queues_ = all_links(layout.settings.servers);
    return;
  }
  for (std::size_t id = 0; id < layout.messages.size(); ++id) {
    const Message& m = layout.messages[id];
    const std::uint16_t bit = layout.tables->layout().message_bit[id];
    const int slot = slot_of(kind_of(m), m.term);
    messages_[bit / 64] |= std::uint64_t{1} << (bit % 64);
    edges_[bit] = {static_cast<std::uint8_t>(slot), m.from, m.to};
    bits_[row(slot, m.from) * 8 + m.to] = static_cast<std::int16_t>(bit);
    add_to(to_[row(slot, m.to)], bit);
    add_to(from_[row(slot, m.from)], bit);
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

void SnapshotCodec::add_to(Row& row, std::size_t bit) {
  if (row.empty() || row.back().word != bit / 64) row.push_back({bit / 64, 0});
  row.back().mask |= std::uint64_t{1} << (bit % 64);
}

Snapshot SnapshotCodec::read(StateWords words) const {
  Snapshot snapshot;
  const Settings& settings = layout_.settings;
  const kit::Layout& places = layout_.tables->layout();
  for (std::size_t i = 1; i <= static_cast<std::size_t>(settings.servers); ++i) {
    snapshot.server[i] = parts_[i][places.node[i].read(words)];
  }
  if (settings.max_crashes > 0) snapshot.crashes = places.crashes.read(words);
  if (settings.max_cuts > 0) {
    snapshot.cut = places.cut.read(words);
    snapshot.cuts = places.cuts.read(words);
    snapshot.are_links_settled =
        snapshot.cut == 0 && snapshot.cuts == static_cast<std::uint64_t>(settings.max_cuts);
  }
  return snapshot;
}

void SnapshotCodec::write(StateWords words, ServerId i, const ServerPart& part) const {
  const auto at = static_cast<std::size_t>(i);
  std::uint32_t local = no_local;
  if (part.own == 0) {
    local = locals_[at][key_of(part)];
  } else if (const auto found = owners_[at].find(std::uint64_t{part.own} << 32U | key_of(part));
             found != owners_[at].end()) {
    local = found->second;
  }
  if (local == no_local) throw PackedOverflow("a representative has a server that no state has");
  layout_.tables->layout().node[at].write(words, local);
}

}  // namespace scrutineer::raft
