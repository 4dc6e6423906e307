// Variables of Mitigations.tla, under their names: a lock service, leases, writes to a store.
#pragma once

#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>

#include "model/kit/fields.h"
#include "model/servers.h"

namespace scrutineer::mitigations {

// -------------------------------------------------------------------------------------------------
// The constants of Mitigations.tla, each under the name of its setting.
//
// Everything is off by default. `model/raft/setting_table.h` lists them as data with the settings
// of the election.

/// From when the holder of a lease counts its ticks: from its request (the lock service may have
/// granted later, never earlier), or from the arrival of the answer.
enum class LeaseFrom : std::uint8_t { request, reply };

/// What the store asks of a write: nothing; that its leader's token is not expired; that no higher
/// token was seen before.
enum class Fencing : std::uint8_t { none, expiring, monotonic };

/// Which of several leaders the operator keeps.
enum class RepairRule : std::uint8_t { lowest_term, highest_term };

struct Settings {
  bool leases = false;
  int lease_ticks = 2;
  int max_drift = 0;
  LeaseFrom lease_from = LeaseFrom::request;
  Fencing fencing = Fencing::none;
  int token_ticks = 3;
  int max_grants = 2;
  int max_writes = 0;
  int max_removals = 0;
  int max_repairs = 0;
  RepairRule repair_rule = RepairRule::lowest_term;

  bool operator==(const Settings&) const = default;
};

inline constexpr int ticks_max = 7;
inline constexpr int grants_max = 7;
inline constexpr int writes_max = 7;

/// Whether servers register tokens, which then run out.
[[nodiscard]] constexpr bool has_tokens(const Settings& s) {
  return s.fencing == Fencing::expiring;
}

/// Whether some action of the environment may ever happen. If not, the election is alone: its
/// states and steps are those of Election.tla.
[[nodiscard]] constexpr bool is_active(const Settings& s) {
  return s.leases || has_tokens(s) || s.max_writes > 0 || s.max_removals > 0 || s.max_repairs > 0;
}

/// What the lock service knows, in ticks of its own clock.
struct Lock {
  static constexpr std::string_view name = "lock";
  std::uint8_t holder = no_server;
  std::uint8_t left = 0;   // ticks until the lease ends
  std::uint8_t epoch = 0;  // leases granted so far; the number of the last one
  auto operator<=>(const Lock&) const = default;
  static constexpr auto fields() {
    return std::tuple(kit::server("holder", &Lock::holder),
                      kit::number("left", &Lock::left, ticks_max).called("ticks left"),
                      kit::number("epoch", &Lock::epoch, grants_max).called("lease"));
  }
};

/// An answer of the lock service on its way to a server. No answer is NoReply: epoch 0.
struct Reply {
  std::uint8_t epoch = 0;
  std::uint8_t left = 0;  // what the lease will be worth on arrival
  auto operator<=>(const Reply&) const = default;
  static constexpr auto fields() {
    return std::tuple(kit::number("reply_epoch", &Reply::epoch, grants_max).called("granted lease"),
                      kit::number("reply_left", &Reply::left, ticks_max).called("granted ticks"));
  }
};

/// What a server believes of its lease, in ticks of its own clock. NoLease: left 0.
struct Lease {
  std::uint8_t epoch = 0;
  std::uint8_t left = 0;
  std::uint8_t lag = 0;  // ticks that its clock has missed
  auto operator<=>(const Lease&) const = default;
  static constexpr auto fields() {
    return std::tuple(kit::number("lease_epoch", &Lease::epoch, grants_max).called("lease"),
                      kit::number("lease_left", &Lease::left, ticks_max).called("ticks left"),
                      kit::number("lease_lag", &Lease::lag, ticks_max).called("ticks missed"));
  }
};

/// A write on its way to the store.
struct Write {
  std::uint8_t n = 0;             // its number
  std::uint8_t from = no_server;  // none: not in flight
  std::uint8_t token = 0;         // its leader's epoch
  auto operator<=>(const Write&) const = default;
};

/// The history variables, which nothing but a property reads: part of the state only where one
/// does.
struct History {
  bool has_stale = false;
  bool has_misrepaired = false;
  bool has_alerted = false;
  /// What stands around the election is part of the state also where nothing of it ever acts.
  bool has_surroundings = false;
  bool operator==(const History&) const = default;
  /// Whether all the variables of the other are kept, what stands around aside.
  [[nodiscard]] bool includes(const History& other) const {
    return other.has_stale <= has_stale && other.has_misrepaired <= has_misrepaired &&
           other.has_alerted <= has_alerted;
  }
};

}  // namespace scrutineer::mitigations
