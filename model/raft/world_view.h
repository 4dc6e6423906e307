// What a property of Raft may read of a state:
//   servers(), max_term()          the bounds
//   role(i), term(i), voted_for(i) of server i in 1..servers(); voted_for is 0 for nobody
//   leads(i)                       it is a leader, and not down
//   elected_count(t)               how many servers were ever leader of term t
//   is_up(i)                       whether server i runs
//   is_cut(i, j)                   whether the link from i to j fails
//   is_suspect_only()              the setting timeouts = suspect
// and of what stands around the election, all as in the beginning where nothing does:
//   believes(i)                    server i leads and believes that it holds the lease
//   was_granted_lease(i)           server i leads, and holds a lease or an answer that grants one
//   has_two_marks()                writes in flight and the highest one taken have two marks
//   may_repair()                   the operator has a repair left
//   is_stale(), is_misrepaired(), is_alerted()   the history variables of Mitigations.tla
// and of all of Raft:
//   log(i), commit(i)              of server i
//   decided()                      what leaders took for decided, in any order
//   has(i, decided)                whether the entry is in the log of server i
//   has_committed(i, decided)      whether its commit index covers the entry too
//   has_read(i)                    leader i has taken a read
//   would_follow(j, i)             server j would accept a heartbeat of leader i
//   is_confirmed(i)                a majority would, the leader included
//   serves_read(i)                 it has taken a read, which is confirmed or needs no heartbeats
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <vector>

#include "model/kit/machine.h"
#include "model/raft/protocols.h"
#include "model/zeroed.h"

namespace scrutineer::raft {

/// Valid as long as the cluster is.
class WorldView {
 public:
  /// How nodes are read. Immutable; any thread.
  struct Reader {
    Reader(const Settings& its_settings, const kit::Extent& extent)
        : settings(its_settings), codec(extent) {
      static std::atomic<std::uint64_t> last{0};
      number = ++last;
      (void)member(0);  // whose table has to be there before a search takes all memory
    }
    /// A search asks for the same ones again and again.
    [[nodiscard]] const mitigations::Member& member(kit::Value node) const {
      struct Known {
        std::uint64_t number = 0;
        kit::Value node = 0;
        mitigations::Member member;
      };
      thread_local Zeroed<Known, 4096> all;
      Known& known = all[(node * 0x9e3779b97f4a7c15ULL) >> 52U];
      if (known.number != number || known.node != node) known = {number, node, codec.member(node)};
      return known.member;
    }

    Settings settings;
    Codec codec;
    std::uint64_t number;  // in all of the program
  };

  WorldView(const kit::Cluster& cluster, const Reader& reader)
      : cluster_(cluster), reader_(reader) {
    for (ServerId i = 1; i <= servers(); ++i) members_[at(i)] = reader.member(cluster.node[at(i)]);
    for (const kit::Value mark : cluster.marks) decided_.push_back(reader.codec.decided(mark));
  }

  [[nodiscard]] int servers() const { return reader_.codec.extent().servers; }
  [[nodiscard]] int max_term() const { return reader_.codec.extent().terms; }
  [[nodiscard]] Role role(ServerId i) const { return server(i).role; }
  [[nodiscard]] int term(ServerId i) const { return server(i).term; }
  [[nodiscard]] ServerId voted_for(ServerId i) const { return server(i).voted_for; }
  [[nodiscard]] bool leads(ServerId i) const { return is_up(i) && role(i) == Role::leader; }
  [[nodiscard]] int elected_count(int t) const {
    int count = 0;
    for (const std::uint32_t records : cluster_.records) count += ((records >> (t - 1)) & 1U) != 0;
    return count;
  }
  [[nodiscard]] bool is_up(ServerId i) const { return server(i).up; }
  [[nodiscard]] bool is_cut(ServerId i, ServerId j) const { return cluster_.cut.contains(i, j); }
  [[nodiscard]] bool is_suspect_only() const {
    return reader_.settings.timeouts == Timeouts::suspect;
  }

  [[nodiscard]] bool believes(ServerId i) const {
    return leads(i) && members_[at(i)].lease.left > 0;
  }
  [[nodiscard]] bool was_granted_lease(ServerId i) const {
    const mitigations::Member& member = members_[at(i)];
    return leads(i) && (member.reply.epoch > 0 || member.lease.epoch > 0);
  }
  [[nodiscard]] bool has_two_marks() const {
    int mark = store().highest;
    for (const kit::Value message : cluster_.messages) {
      const auto write = reader_.codec.write(message);
      if (!write) continue;
      if (mark != 0 && write->token != mark) return true;
      mark = write->token;
    }
    return false;
  }
  [[nodiscard]] bool may_repair() const {
    return op().repairs < reader_.settings.mitigations.max_repairs;
  }
  [[nodiscard]] bool is_stale() const { return store().stale; }
  [[nodiscard]] bool is_misrepaired() const { return op().misrepaired; }
  [[nodiscard]] bool is_alerted() const { return cluster_.seen != 0; }

  [[nodiscard]] const kit::Entries& log(ServerId i) const { return server(i).replica.log; }
  [[nodiscard]] int commit(ServerId i) const { return server(i).replica.commit; }
  [[nodiscard]] const std::vector<Decided>& decided() const { return decided_; }
  [[nodiscard]] bool has(ServerId i, const Decided& one) const {
    return one.index <= log(i).size() && log(i)[one.index] == one.entry[1];
  }
  [[nodiscard]] bool has_committed(ServerId i, const Decided& one) const {
    return one.index <= commit(i) && has(i, one);
  }

  [[nodiscard]] bool has_read(ServerId i) const { return server(i).replica.read != Read::none; }
  // A server that is down or cut off counts, because it may be back before the round ends.
  [[nodiscard]] bool would_follow(ServerId j, ServerId i) const { return term(j) <= term(i); }
  [[nodiscard]] bool is_confirmed(ServerId i) const {
    int count = 0;
    for (ServerId j = 1; j <= servers(); ++j) count += would_follow(j, i) ? 1 : 0;
    return count > servers() / 2;
  }
  [[nodiscard]] bool serves_read(ServerId i) const {
    return has_read(i) && (server(i).replica.read == Read::unchecked || is_confirmed(i));
  }

 private:
  [[nodiscard]] const Server& server(ServerId i) const { return members_[at(i)].server; }
  [[nodiscard]] mitigations::Store store() const {
    if (!reader_.codec.is_surrounded()) return {};
    return reader_.codec.service<mitigations::Store>(cluster_.service[1]);
  }
  [[nodiscard]] mitigations::Operator op() const {
    if (!reader_.codec.is_surrounded()) return {};
    return reader_.codec.service<mitigations::Operator>(cluster_.service[2]);
  }

  const kit::Cluster& cluster_;
  const Reader& reader_;
  std::array<mitigations::Member, servers_max + 1> members_;
  std::vector<Decided> decided_;
};

}  // namespace scrutineer::raft
