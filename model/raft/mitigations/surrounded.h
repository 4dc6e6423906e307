// An election with what stands around it: a lock service, a store, an operator and a monitor.
//
// One handler for each action of Mitigations.tla, under its name:
//   the lock service   Acquire, ReceiveLease, Tick
//   the store          RegisterToken, SendWrite, ReceiveWrite
//   the operator       RemovePeer, Repair, and the monitor's alert
// The election itself is `model/raft/raft.h` as it is: it takes its turns on its part of a server,
// and knows nothing of the rest.
//
// The advice that is modelled is that of the incident's write-up; leases are C. Gray and
// D. Cheriton, "Leases", 1989; monotonic tokens are M. Kleppmann, "How to do distributed locking",
// 2016.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <tuple>

#include "model/kit/serve.h"
#include "model/raft/mitigations/environment.h"
#include "model/raft/raft.h"

namespace scrutineer::mitigations {

/// A server, and what it has of its surroundings.
struct Member {
  raft::Server server;
  Reply reply;
  Lease lease;
  std::uint8_t token_left = 0;  // ticks for which the store takes its writes
  static constexpr auto fields() {
    return std::tuple(
        kit::part(&Member::server), kit::part(&Member::reply), kit::part(&Member::lease),
        kit::number("token_left", &Member::token_left, ticks_max).called("token ticks"));
  }
};

enum class MailType : std::uint8_t { request_vote, vote, heartbeat, heartbeat_reject, write };
inline constexpr std::array<std::string_view, 5> mail_type_names = {
    "RequestVote", "Vote", "Heartbeat", "HeartbeatReject", "Write"};

/// A message of the election, or a write on its way to the store.
struct Mail {
  MailType type = MailType::request_vote;
  std::uint8_t n = 0;  // the number of a write
  std::uint8_t term = 0;
  std::uint8_t from = 0;
  std::uint8_t to = 0;
  bool granted = false;
  std::uint8_t token = 0;  // of a write
  static constexpr auto fields() {
    using enum MailType;
    return std::tuple(
        kit::choice("type", &Mail::type, mail_type_names),
        kit::number("n", &Mail::n, writes_max).called("number").only_of(write),
        kit::term("term", &Mail::term).only_of(request_vote, vote, heartbeat, heartbeat_reject),
        kit::peer("from", &Mail::from), kit::peer("to", &Mail::to),
        kit::flag("granted", &Mail::granted, raft::vote_words).only_of(vote),
        kit::number("token", &Mail::token, grants_max).called("mark").only_of(write));
  }
};
[[nodiscard]] Mail mail_of(const raft::Message& message);
/// REQUIRES: no write.
[[nodiscard]] raft::Message message_in(const Mail& mail);

/// The store outside of the cluster.
struct Store {
  static constexpr std::string_view name = "store";
  std::uint8_t sent = 0;     // writes so far, also those on their way
  std::uint8_t highest = 0;  // token that it has seen
  bool stale = false;
  static constexpr auto fields() {
    return std::tuple(kit::number("sent", &Store::sent, writes_max),
                      kit::number("highest", &Store::highest, grants_max),
                      kit::flag("stale", &Store::stale).called("stale write"));
  }
};

struct Operator {
  static constexpr std::string_view name = "operator";
  std::uint8_t removals = 0;
  std::uint8_t repairs = 0;
  bool misrepaired = false;
  static constexpr auto fields() {
    return std::tuple(kit::number("removals", &Operator::removals, ticks_max),
                      kit::number("repairs", &Operator::repairs, ticks_max),
                      kit::flag("misrepaired", &Operator::misrepaired));
  }
};

/// The rules under one configuration. Immutable; any thread.
class Surrounded {
 public:
  using Node = Member;
  using Message = Mail;
  using Services = std::tuple<Lock, Store, Operator>;
  using Turn = kit::Turn<Member, Mail>;

  /// `history`: the history variables that are kept.
  Surrounded(const raft::Settings& settings, const History& history)
      : election_(settings), settings_(settings.mitigations), history_(history) {}

  /// In the order of ActionKind, after those of the election.
  static auto inputs() {
    using Input = kit::Input<Surrounded>;
    return std::array{
        Input{"Timeout", &Surrounded::time_out, true},
        Input{"SendHeartbeats", &Surrounded::send_heartbeats},
        Input{"Acquire", &Surrounded::acquire},
        Input{"ReceiveLease", &Surrounded::receive_lease},
        Input{"Tick", &Surrounded::tick, &Surrounded::tick_lock, kit::Choice::any, "late"},
        Input{"RegisterToken", &Surrounded::register_token},
        Input{"SendWrite", &Surrounded::send_write},
        Input{"RemovePeer", &Surrounded::remove_peer},
        Input{"Repair", &Surrounded::repair, &Surrounded::count_repair, kit::Choice::one, "kept"}};
  }
  static auto posts() {
    return std::array{kit::Post<Surrounded>{MailType::write, &Surrounded::receive_write}};
  }
  static auto orders() { return std::array{kit::Order<Surrounded>{&Surrounded::lose_votes}}; }

  void receive(Turn& t, const Mail& m) const;
  void crash(Turn& t) const;

  [[nodiscard]] static bool& up(Member& member) { return member.server.up; }
  [[nodiscard]] static int signal(const Member& member) {
    return raft::Raft::signal(member.server);
  }
  [[nodiscard]] static kit::Heed heeds(ServerId i, const Member& member) {
    return raft::Raft::heeds(i, member.server);
  }
  static constexpr std::string_view signaller = raft::Raft::signaller;

  /// The monitor: once raised, an alert is remembered.
  [[nodiscard]] std::span<const std::string_view> sights() const;
  [[nodiscard]] unsigned seen_in(std::span<const int> signals) const;

 private:
  template <class Handler>
  void elect(Turn& t, const Handler& handler) const;
  void time_out(Turn& t) const;
  void send_heartbeats(Turn& t) const;
  void lose_votes(Turn& t) const;

  void acquire(Turn& t, Lock& lock) const;
  void receive_lease(Turn& t) const;
  void tick(Turn& t, const kit::Chosen& late) const;
  void tick_lock(kit::TurnBase& t, Lock& lock, const kit::Chosen&) const;

  void register_token(Turn& t) const;
  void send_write(Turn& t, Store& store) const;
  void receive_write(Turn& t, Store& store, const Mail& write) const;

  void remove_peer(Turn& t, Operator& op, ServerId peer) const;
  void repair(Turn& t, const kit::Chosen& kept) const;
  void count_repair(kit::TurnBase& t, Operator& op, const kit::Chosen& kept) const;

  [[nodiscard]] static bool is_leader(const Member& member) {
    return member.server.up && member.server.role == raft::Role::leader;
  }
  // Conditions that several handlers have.
  [[nodiscard]] static kit::Condition leads(const Turn& t);
  [[nodiscard]] kit::Condition believes(const Turn& t) const;
  [[nodiscard]] static kit::Condition below(const kit::TurnBase& t, std::string_view what,
                                            int value, std::string_view setting, int limit);

  raft::Raft election_;
  Settings settings_;
  History history_;
};

}  // namespace scrutineer::mitigations
