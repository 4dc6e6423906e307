// A leader by a lease in one shared record, as the controllers of Kubernetes elect theirs.
//
// After `tools/leaderelection` of kubernetes/client-go. The record names its holder. A leader
// writes it again and again, and steps down when it has not succeeded within its deadline. Whoever
// sees the record unchanged for as long as a lease lasts takes it. Each client counts by its own
// clock, from the moment when it first saw the record as it is; so clocks need not agree, but they
// must run about as fast.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>
#include <tuple>
#include <vector>

#include <scrutineer/scrutineer.h>

namespace lease_lock {

namespace kit = scrutineer::kit;
using scrutineer::no_server;
using scrutineer::ServerId;

inline constexpr std::uint8_t most = 7;  // of ticks, and of writes

/// What the API server keeps. It takes a write only from who has seen the last version.
struct Record {
  static constexpr std::string_view name = "record";
  std::uint8_t holder = no_server;
  std::uint8_t version = 0;
  static constexpr auto fields() {
    return std::tuple(kit::server("holder", &Record::holder),
                      kit::number("version", &Record::version, most));
  }
};

struct Client {
  bool leads = false;
  std::uint8_t seen = 0;     // the version that it saw last
  std::uint8_t elapsed = 0;  // ticks of its clock since it first saw that, or wrote it
  std::uint8_t missed = 0;   // ticks that its clock has missed in this time
  bool up = true;
  static constexpr std::array<std::string_view, 2> roles = {"follower", "leader"};
  static constexpr std::array<std::string_view, 2> up_words = {"down", "up"};
  static constexpr auto fields() {
    return std::tuple(kit::flag("leads", &Client::leads, roles).called("role"),
                      kit::number("seen", &Client::seen, most).called("saw version"),
                      kit::number("elapsed", &Client::elapsed, most),
                      kit::number("missed", &Client::missed, most),
                      kit::flag("up", &Client::up, up_words));
  }
};

class LeaseLock {
 public:
  using Node = Client;
  using Message = kit::NoMessage;
  using Services = std::tuple<Record>;
  using Turn = kit::Turn<Client>;
  using Cluster = scrutineer::ClusterView<Client>;

  static constexpr std::string_view name = "lease_lock";
  static constexpr std::string_view sentence = "whoever holds the lease in the record leads";
  static constexpr std::string_view source = "kubernetes/client-go, tools/leaderelection";

  /// Both lists: their places are their numbers.
  enum Number : unsigned { lease, deadline, max_drift, max_writes };
  static auto settings() {
    using scrutineer::integer_setting;
    return std::array{
        integer_setting("lease", 1, most, 3, "ticks after which a silent leader is replaced"),
        integer_setting("deadline", 1, most, 2, "ticks after which a leader without success ends"),
        integer_setting("max_drift", 0, most, 1, "ticks that a clock may miss in one lease"),
        integer_setting("max_writes", 1, most, 3, "writes to the record, at most")};
  }
  enum Rule : unsigned { check_version };
  static auto guards() {
    return std::array{
        scrutineer::Guard{"check_version", "only who has seen the last version writes the record"}};
  }

  static auto inputs() {
    using Input = kit::Input<LeaseLock>;
    return std::array{Input{"Look", &LeaseLock::look}, Input{"Take", &LeaseLock::take},
                      Input{"Renew", &LeaseLock::renew}, Input{"Tick", &LeaseLock::tick, "late"}};
  }

  /// The clocks of a client that starts again begin anew.
  void crash(Turn& t) const { t.node() = Client{}; }

  static std::vector<scrutineer::Property<Cluster>> properties() {
    scrutineer::Property<Cluster> one_leader;
    one_leader.name = "one_leader";
    one_leader.sentence = "at most one client leads";
    one_leader.holds = [](const Cluster& cluster) { return leaders_in(cluster) <= 1; };

    scrutineer::Property<Cluster> some_leader;
    some_leader.name = "some_leader";
    some_leader.kind = scrutineer::PropertyKind::reachable;
    some_leader.sentence = "some client leads";
    some_leader.holds = [](const Cluster& cluster) { return leaders_in(cluster) > 0; };
    return {one_leader, some_leader};
  }

 private:
  void look(Turn& t, Record& record) const {
    Client& me = t.node();
    if (!t.needs(
            {t.that(!me.leads, "n{} [does not lead|leads]", t.me()),
             t.that(me.seen != record.version, "the record is [new|not new] to n{}", t.me())})) {
      return;
    }
    me = Client{};
    me.seen = record.version;
  }

  void take(Turn& t, Record& record) const {
    const Client& me = t.node();
    const bool is_free = record.holder == no_server || record.holder == t.me();
    if (!t.needs({t.that(!me.leads, "n{} [does not lead|leads]", t.me()),
                  t.that(is_free || me.elapsed >= t.setting(lease),
                         "the lease is [over|not over] for n{}", t.me())})) {
      return;
    }
    write(t, record);
  }

  void renew(Turn& t, Record& record) const {
    if (t.needs({t.that(t.node().leads, "n{} [leads|does not lead]", t.me())})) write(t, record);
  }

  void write(Turn& t, Record& record) const {
    const bool is_last = t.node().seen == record.version;
    if (!t.needs({t.waived_without(check_version,
                                   t.that(is_last, "n{} has [|not ]seen the last version", t.me())),
                  t.that(record.version < t.setting(max_writes), "a write is [|not ]left")})) {
      return;
    }
    record.holder = static_cast<std::uint8_t>(t.me());
    ++record.version;
    t.node() = Client{};
    t.node().leads = true;
    t.node().seen = record.version;
  }

  /// All clocks at once. One that is late misses the tick.
  void tick(Turn& t, bool is_late) const {
    Client& me = t.node();
    if (is_late) {
      if (t.needs({t.that(me.missed < t.setting(max_drift), "the clock of n{} may [|not ]be late",
                          t.me())})) {
        ++me.missed;
      }
      return;
    }
    const int end = t.setting(me.leads ? deadline : lease);
    t.wants({t.that(me.elapsed < end, "the time of n{} is [not over|over]", t.me())});
    if (me.elapsed < end) ++me.elapsed;
    if (me.leads && me.elapsed == end) me.leads = false;
  }

  static int leaders_in(const Cluster& cluster) {
    int count = 0;
    for (ServerId i = 1; i <= cluster.servers(); ++i) count += cluster.node(i).leads ? 1 : 0;
    return count;
  }
};

}  // namespace lease_lock
