// The faults of a simulation with sockets. Each is a step that says what goes wrong from now on,
// and for how long. All other steps follow from these, so a script needs only them.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <string_view>

namespace scrutineer::simulation {

struct Trouble {
  /// `trouble_rows` has the same order.
  enum class Form : std::uint8_t {
    none,
    refused,
    lost_reply,
    slow_request,
    slow_reply,
    silent,
    silent_request,
    silent_reply,
    dead,
    rejected,
    reset,
    restart,
    pause,
    drift,
    waits,
    jump,  // No timer fires. The other nodes sleep longer than this one, by the delay.
    deletion,
    compaction,
    failover,
  };

  static constexpr std::chrono::hours for_good{24};  // Trouble of this length outlasts any run.

  Form form = Form::none;
  /// Trouble without a length strikes only what is in flight. A crash is down for this long.
  std::chrono::microseconds length{};
  /// Each call is slow by this much, or fails this late.
  std::chrono::microseconds delay{};

  bool operator==(const Trouble&) const = default;
};

struct TroubleRow {
  std::string_view name;  // Traces store it.
  /// A trace shows this, with the node. Trouble without a text shows only by its effects.
  std::string_view text = {};
  bool affects_requests = false, affects_replies = false;
  bool is_silence = false;  // Nothing passes until the trouble ends.
};

inline constexpr auto trouble_rows = std::to_array<TroubleRow>({
    {"none"},
    {"refused", "each call and dial of n{} fails", true},
    {"lost reply", "each reply to n{} is lost with its connection", false, true},
    {"slow request", "the requests of n{} are slow", true},
    {"slow reply", "the replies to n{} are slow", false, true},
    {"silent", "n{} is cut off", true, true, true},
    {"silent request", "nothing from n{} arrives", true, false, true},
    {"silent reply", "nothing reaches n{}", false, true, true},
    {"dead", "the open connections of n{} go silent", true, true, true},
    {"rejected", "the store rejects the calls of n{}", true},
    {"reset", "the connections of n{} break"},
    {"restart", "the store restarts, and is down"},
    {"pause", "n{} pauses"},
    {"drift", "the clock of n{} stands still"},
    {"waits"},  // The node begins late.
    {"jump", "no timer of any node fires"},
    {"deletion", "somebody else deletes the lease, or revokes its session"},
    {"compaction", "the store drops its history"},
    {"failover", "the store fails over to a replica that lacks the last grant"},
});

[[nodiscard]] constexpr const TroubleRow& row_of(Trouble::Form form) {
  return trouble_rows.at(static_cast<std::size_t>(form));
}
[[nodiscard]] constexpr bool is_from_outside(Trouble::Form form) {
  return form >= Trouble::Form::deletion;
}
[[nodiscard]] constexpr bool is_silence(Trouble::Form form) { return row_of(form).is_silence; }
[[nodiscard]] constexpr bool affects(Trouble::Form form, bool is_request) {
  return is_request ? row_of(form).affects_requests : row_of(form).affects_replies;
}

}  // namespace scrutineer::simulation
