// What stands around an election in readable terms: the variables and the actions of
// Mitigations.tla, under their names.
//
// A write of the set `writes` is at the place of its number `n`, which no other write has; a place
// without a sender is a write that is not in flight. Slot 0 of the arrays by server is not used.
#pragma once

#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "model/raft/mitigations/environment.h"

namespace scrutineer::mitigations {

struct Environment {
  Lock lock;
  std::array<Reply, servers_max + 1> reply;
  std::array<Lease, servers_max + 1> lease;
  std::array<std::uint8_t, servers_max + 1> token_left{};
  std::array<Write, writes_max> writes;  // by n
  std::uint8_t sent = 0;
  std::uint8_t highest = 0;
  bool stale = false;
  std::uint8_t removals = 0;
  std::uint8_t repairs = 0;
  bool misrepaired = false;
  bool alerted = false;

  auto operator<=>(const Environment&) const = default;
};

[[nodiscard]] std::size_t hash_value(const Environment& environment);
[[nodiscard]] std::size_t hash_value(const Environment& environment);

/// In the order in which a state's actions are enumerated, after those of the election.
enum class ActionKind : std::uint8_t {
  acquire,
  receive_lease,
  tick,
  register_token,
  send_write,
  remove_peer,
  repair,
  receive_write,
};
inline constexpr std::size_t action_kind_count = 8;

/// "Acquire", "ReceiveLease", ...: the name in traces, counts and JSON.
[[nodiscard]] std::string_view action_kind_name(ActionKind kind);

/// Whether the settings allow an action of this kind at all.
[[nodiscard]] bool is_possible(ActionKind kind, const Settings& settings);

/// One enabled event with its parameters. Only the fields that the kind has are set: `server` for
/// acquire, receive_lease, register_token, send_write, remove_peer (who hears of it) and repair
/// (who is kept); `peer` for remove_peer; `late` for tick; `write` for receive_write.
struct Action {
  ActionKind kind = ActionKind::acquire;
  std::uint8_t server = no_server;
  std::uint8_t peer = no_server;
  ServerSet late;
  Write write;
  auto operator<=>(const Action&) const = default;
};

/// As the kit does: "Acquire(n1)", "Tick(n2 late)", "RemovePeer(n1 n2)".
[[nodiscard]] std::string describe(const Action& action);
/// One line, "lock n1 2 ticks #1; n1 lease #1 2 ticks": what is not as in the beginning. Empty if
/// all is.
[[nodiscard]] std::string describe(const Environment& environment, int servers);

}  // namespace scrutineer::mitigations
